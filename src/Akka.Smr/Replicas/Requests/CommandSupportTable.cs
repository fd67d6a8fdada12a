using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas;

/// <summary>
/// What the state machines of the other members can run, as they have told this leader. A command enters the log when nobody objects, and
/// this is where that rule and availability meet:
/// <list type="bullet">
/// <item>Who is heard is asked about the first command of each form, and is waited for.</item>
/// <item>Who objects is counted until it says otherwise, be it up or down: its update is under way, or it is to be removed.</item>
/// <item>Who is silent and has not objected is not waited for: a member that is down holds up nothing. If it comes back with a version that
/// does not know what was committed meanwhile, it stops there, which loses no more than its being down did.</item>
/// <item>What has been let in once is not judged again in this term: nobody holds up, by joining or coming back with an older version, what
/// all others use.</item>
/// <item>A member of a version that knows no such question never objects, and commands are not vetted as long as there is one.</item>
/// </list>
/// </summary>
internal sealed class CommandSupportTable(TimeSpan patience)
{
    // Hostile messages can construct types without end. Who is forgotten here is only asked again.
    private const int MaxForms = 1024;

    private readonly Dictionary<Type, List<CommandSignature>> _byType = [];
    private readonly Dictionary<long, CommandSignature> _byNumber = [];
    private long _lastNumber;

    /// <summary>The form of a command that was read from these bytes.</summary>
    public CommandSignature FormOf(Type type, ReadOnlySpan<byte> payload)
    {
        if (_byType.TryGetValue(type, out var forms))
        {
            foreach (var known in forms)
            {
                if (payload.StartsWith(known.Head))
                    return known;
            }
        }

        if (_byNumber.Count >= MaxForms)
        {
            Clear();
            forms = null;
        }

        var form = new CommandSignature(++_lastNumber, UserPayload.HeadOf(payload).ToArray());
        if (forms is null)
            _byType[type] = forms = [];
        forms.Add(form);
        _byNumber.Add(form.Number, form);
        return form;
    }

    /// <summary>
    /// Judges a form by what the members of the configuration in force have said, into <see cref="CommandSignature.Objection"/>. Returns whether
    /// there is no need to wait for anybody; whoever is to be asked is added to <paramref name="toAsk"/>.
    /// </summary>
    public bool Judge(CommandSignature form, RaftReplica leader, TimeSpan now, Func<MemberId, string?> nameOf, List<Identity> toAsk)
    {
        var isReady = true;
        form.Objection = null;
        foreach (var member in leader.Configuration is { } configuration ? configuration.Members : [])
        {
            if (member.Identity == leader.Self || member.IsWitness)
                continue;
            var word = form.WordOf(member.Identity);
            if (leader.VersionReadBy(member.Identity) < EntryCodec.VettedVersion)
                word.Doubt();
            else if (word.IsToBeAsked(now, patience))
                toAsk.Add(member.Identity);
            isReady &= !word.IsAwaited(now);
            if (word.Objection is { Length: > 0 } objection)
                form.Objection = $"{nameOf(member.Id)} can't run it: {objection}";
        }

        return isReady;
    }

    /// <summary>A member has tried a command. Returns whether it objects and has not done so before.</summary>
    public bool Hear(CommandSupportResponse answer)
    {
        if (!_byNumber.TryGetValue(answer.Number, out var form))
            return false;
        var word = form.WordOf(answer.From);
        var isNew = answer.Objection.Length > 0 && word.Objection is not { Length: > 0 };
        word.Say(answer.Objection);
        return isNew;
    }

    /// <summary>The connection of a member is gone: it may come back with another version.</summary>
    public void Doubt(Identity member)
    {
        foreach (var form in _byNumber.Values)
            form.WordOf(member).Doubt();
    }

    /// <summary>Forgets everything, for another term or for want of room.</summary>
    public void Clear()
    {
        _byType.Clear();
        _byNumber.Clear();
    }
}
