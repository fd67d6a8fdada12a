using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Transport.Liveness;

/// <summary>A remote node that leads quiesced groups, with the local replicas that rely on it.</summary>
internal sealed class MonitoredNode(IActorRef vigil, TimeSpan now)
{
    private readonly SortedDictionary<string, (long Term, IActorRef Replica)> _groups = new(StringComparer.Ordinal);
    private long _known;

    /// <summary>The time of the node's last reply, or the time at which monitoring began.</summary>
    public TimeSpan HeardAt { get; set; } = now;

    /// <summary>The id of the current list of groups.</summary>
    public long List { get; private set; }

    public bool IsEmpty => _groups.Count == 0;

    public void Add(WatchQuiescedLeader vigilant, IActorRef replica, long list)
    {
        _groups[vigilant.Group] = (vigilant.Term, replica);
        List = list;
    }

    /// <summary>Returns true if the group was in the list.</summary>
    public bool Remove(string group, long list)
    {
        if (!_groups.Remove(group))
            return false;
        List = list;
        return true;
    }

    public void Ask(IActorRef asker) =>
        vigil.Tell(new LivenessProbe(List, _known == List ? [] : [.. _groups.Select(group => new GroupTerm(group.Key, group.Value.Term))]), asker);

    /// <summary>Records a reply to a probe.</summary>
    public void Hear(PulseAnswer answer, TimeSpan at)
    {
        HeardAt = at;
        _known = answer.List;
    }

    /// <summary>Notifies a replica that its leader is lost.</summary>
    public void Rouse(string group, IActorRef sender)
    {
        if (_groups.TryGetValue(group, out var asleep))
            asleep.Replica.Tell(new LeaderIsGone(asleep.Term), sender);
    }

    /// <summary>Notifies all replicas that their leader is lost.</summary>
    public void RouseAll(IActorRef sender)
    {
        foreach (var group in _groups.Keys)
            Rouse(group, sender);
    }
}
