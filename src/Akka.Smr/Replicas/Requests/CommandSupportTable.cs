using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// Records which commands the other members have told this leader that they can run. A command enters the log if no member objects. These
/// rules balance that check against availability:
/// <list type="bullet">
/// <item>A reachable member is asked about the first command of each signature, and the leader waits for its answer.</item>
/// <item>An objection outlasts a restart of its member. It expires if the member stays silent, and a quorum can run the command.</item>
/// <item>The leader does not wait for a silent member that has not objected, so a member that is down blocks nothing. If it returns with a
/// version that cannot run a committed command, it stops there, which is no worse than being down.</item>
/// <item>A signature that was admitted once is not checked again in this term, so a member that joins or returns with an older version
/// cannot block commands that all others use.</item>
/// <item>While a member lacks one of the <see cref="StateMachines.Fidelity.KeptMembers"/> of a signature, it is asked repeatedly, and only
/// the commands that leave that member unset are admitted. That never expires, because the member would not stop at such a command.</item>
/// </list>
/// </summary>
internal sealed class CommandSupportTable(TimeSpan replyTimeout)
{
    // Hostile messages can name any number of constructed types. Clearing the table only causes members to be asked again.
    private const int MaxSignatures = 1024;

    private static readonly TimeSpan ObjectionLifetime = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Type, List<CommandSignature>> _byType = [];
    private readonly Dictionary<long, CommandSignature> _byNumber = [];
    private long _lastNumber;

    /// <summary>Returns the signature of a command that was deserialized from this payload.</summary>
    public CommandSignature SignatureOf(Type type, ReadOnlySpan<byte> payload, ulong variant = 0)
    {
        payload = KeyedPayload.HasKey(payload) ? payload[KeyedPayload.HeadBytes..] : payload;
        if (_byType.TryGetValue(type, out var signatures))
        {
            foreach (var known in signatures)
            {
                if (known.Variant == variant && payload.StartsWith(known.Head))
                    return known;
            }
        }

        if (_byNumber.Count >= MaxSignatures)
        {
            Clear();
            signatures = null;
        }

        var signature = new CommandSignature(++_lastNumber, UserPayload.HeadOf(payload).ToArray(), variant);
        if (signatures is null)
            _byType[type] = signatures = [];
        signatures.Insert(variant == 0 ? 0 : signatures.Count, signature);
        _byNumber.Add(signature.Number, signature);
        return signature;
    }

    /// <summary>
    /// Evaluates the answers of the active configuration's members and sets <see cref="CommandSignature.Objection"/>. Returns true if no
    /// answer is awaited. Adds the members that should be asked to <paramref name="toAsk"/>.
    /// </summary>
    public bool Evaluate(CommandSignature signature, RaftReplica leader, TimeSpan now, Func<MemberId, string?> nameOf, List<Identity> toAsk)
    {
        var isReady = true;
        signature.Objection = null;
        signature.Missing.Clear();
        foreach (var member in leader.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity == leader.Self || member.IsWitness)
                continue;
            var memberAnswer = signature.AnswerOf(member.Identity);
            var isSilent = leader.VersionReadBy(member.Identity) == 0;
            if (isSilent)
                memberAnswer.MarkOutdated();
            else if (memberAnswer.IsToBeAsked(now, replyTimeout))
                toAsk.Add(member.Identity);
            isReady &= !memberAnswer.IsAwaited(now);
            var name = isSilent ? $"The unreachable member {nameOf(member.Id)}" : nameOf(member.Id);
            if (memberAnswer.Objection is { Length: > 0 } objection
                && !(isSilent && now >= memberAnswer.AnsweredAt + ObjectionLifetime && signature.IsConfirmedByQuorum(leader)))
                signature.Objection = $"{name} can't run it: {objection}";
            foreach (var missing in memberAnswer.Missing)
                signature.Missing.Add((missing, name));
        }

        return isReady;
    }

    /// <summary>Records a member's answer. Returns true if it is a new objection.</summary>
    public bool Record(CommandSupportResponse answer, TimeSpan now)
    {
        if (!_byNumber.TryGetValue(answer.Number, out var signature))
            return false;
        var memberAnswer = signature.AnswerOf(answer.From);
        var isNew = answer.Objection.Length > 0 && memberAnswer.Objection is not { Length: > 0 };
        memberAnswer.Record(answer, now);
        return isNew;
    }

    /// <summary>Marks a member's answers as outdated after its connection was lost, because it may return with another version.</summary>
    public void MarkOutdated(Identity member)
    {
        foreach (var signature in _byNumber.Values)
            signature.AnswerOf(member).MarkOutdated();
    }

    /// <summary>Clears the table, for a new term or because it is full.</summary>
    public void Clear()
    {
        _byType.Clear();
        _byNumber.Clear();
    }
}
