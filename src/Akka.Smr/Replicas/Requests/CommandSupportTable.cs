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
/// <item>All members are asked about the first command of each signature, and the leader briefly waits for each that may be reachable. At
/// the start of a term, that is every member except a leader that was lost.</item>
/// <item>The leader waits longer for the confirmation of a quorum, because the group would be unavailable if the others stopped.</item>
/// <item>If a silent member returns with a version that cannot run a committed command, it stops there, which is no worse than being down.
/// An objection that it has made therefore holds only for the time of a restart.</item>
/// <item>Once a signature was admitted, no objection counts in this term, so a member that joins or returns with an older version cannot
/// block commands that all others use.</item>
/// <item>A member would ignore a property that it lacks; see <see cref="StateMachines.Fidelity.KeptMembers"/>. So it is asked until it has
/// all, also after an admission. While it is known to lack one, commands that fill that property are rejected.</item>
/// </list>
/// </summary>
internal sealed class CommandSupportTable(TimeSpan replyTimeout)
{
    // Hostile messages can name any number of constructed types. Clearing the table only causes members to be asked again.
    private const int MaxSignatures = 1024;

    // After this many limits without a new command, the next one waits for a quorum again.
    private const int LimitsInPause = 10;

    private readonly Dictionary<Type, List<CommandSignature>> _byType = [];
    private readonly Dictionary<long, CommandSignature> _byNumber = [];
    private long _lastNumber;
    private TimeSpan _firstRepliesDue;
    private TimeSpan? _lacksQuorumSince;
    private TimeSpan _quorumCheckedAt;
    private Identity _lostLeader;

    /// <summary>Returns true at the start of a term, while a member that has not replied yet may still be reachable.</summary>
    public bool AwaitsFirstReplies(TimeSpan now) => now < _firstRepliesDue;

    /// <summary>
    /// Records whether the pending new commands lack a quorum's confirmation, and returns true if they should wait for it. All signatures
    /// share one limit, because a member that loads a large state stores entries long before it can confirm any.
    /// </summary>
    public bool UpdateQuorumWait(bool isLacking, TimeSpan now, TimeSpan limit)
    {
        if (!isLacking)
            _lacksQuorumSince = null;
        else if (_lacksQuorumSince is null || now - _quorumCheckedAt >= LimitsInPause * limit)
            _lacksQuorumSince = now;
        _quorumCheckedAt = now;
        return now - _lacksQuorumSince < limit;
    }

    /// <summary>Clears the table. An election that begins with a pre-vote is no transfer, so the last leader was lost.</summary>
    public void OnRoleChanged(RoleKind role, Identity lastLeader, TimeSpan now)
    {
        if (role is RoleKind.Follower or RoleKind.PreCandidate)
            _lostLeader = role == RoleKind.PreCandidate ? lastLeader : Identity.None;
        (_firstRepliesDue, _lacksQuorumSince) = (now + replyTimeout, null);
        Clear();
    }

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
        (signature.Objection, signature.LacksConfirmation) = (null, false);
        signature.Missing.Clear();
        foreach (var member in leader.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity == leader.Self || member.IsWitness)
                continue;
            var answer = signature.AnswerOf(member.Identity);
            var isSilent = leader.VersionReadBy(member.Identity) == 0 && (!AwaitsFirstReplies(now) || member.Identity == _lostLeader);
            isReady &= !answer.UpdateWait(isSilent, now, replyTimeout);
            if (!(isSilent && signature.IsAdmitted) && answer.TryStartQuestion(now, replyTimeout))
                toAsk.Add(member.Identity);
            signature.LacksConfirmation |= answer.Objection is not "";
            if (answer.Objection is { Length: > 0 } objection && !signature.IsAdmitted)
                signature.Objection = $"{Describe(member.Id, isSilent)} can't run it: {objection}";
            foreach (var missing in answer.Missing)
                signature.Missing.Add((missing, Describe(member.Id, isSilent)));
        }

        return isReady;

        string? Describe(MemberId member, bool isSilent) => isSilent ? $"The unreachable member {nameOf(member)}" : nameOf(member);
    }

    /// <summary>Records a member's answer. Returns true if it is a new objection.</summary>
    public bool Record(CommandSupportResponse answer)
    {
        if (!_byNumber.TryGetValue(answer.Number, out var signature))
            return false;
        var memberAnswer = signature.AnswerOf(answer.From);
        var isNew = !signature.IsAdmitted && answer.Objection.Length > 0 && memberAnswer.Objection is not { Length: > 0 };
        memberAnswer.Record(answer);
        return isNew;
    }

    /// <summary>Marks a member's answers as outdated after its connection was lost, because it may return with another version.</summary>
    public void MarkOutdated(Identity member, TimeSpan now)
    {
        foreach (var signature in _byNumber.Values)
            signature.AnswerOf(member).MarkOutdated(now);
    }

    /// <summary>Clears the table, for a new term or because it is full.</summary>
    public void Clear()
    {
        _byType.Clear();
        _byNumber.Clear();
    }
}
