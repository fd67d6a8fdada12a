using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Transport.Liveness;

/// <summary>A node whose replicas lead groups that sleep, and who relies on it here.</summary>
internal sealed class MonitoredNode(IActorRef vigil, TimeSpan now)
{
    private readonly SortedDictionary<string, (long Term, IActorRef Replica)> _groups = new(StringComparer.Ordinal);
    private long _known;

    /// <summary>When it answered last, or could have begun to.</summary>
    public TimeSpan HeardAt { get; set; } = now;

    /// <summary>Names the groups as they are now.</summary>
    public long List { get; private set; }

    public bool IsEmpty => _groups.Count == 0;

    public void Add(WatchQuiescedLeader vigilant, IActorRef replica, long list)
    {
        _groups[vigilant.Group] = (vigilant.Term, replica);
        List = list;
    }

    /// <summary>Returns whether the group was there.</summary>
    public bool Remove(string group, long list)
    {
        if (!_groups.Remove(group))
            return false;
        List = list;
        return true;
    }

    public void Ask(IActorRef asker) =>
        vigil.Tell(new LivenessProbe(List, _known == List ? [] : [.. _groups.Select(group => new GroupTerm(group.Key, group.Value.Term))]), asker);

    /// <summary>It has answered.</summary>
    public void Hear(PulseAnswer answer, TimeSpan at)
    {
        HeardAt = at;
        _known = answer.List;
    }

    /// <summary>Tells a replica that its leader is gone.</summary>
    public void Rouse(string group, IActorRef sender)
    {
        if (_groups.TryGetValue(group, out var asleep))
            asleep.Replica.Tell(new LeaderIsGone(asleep.Term), sender);
    }

    /// <summary>Tells all of them.</summary>
    public void RouseAll(IActorRef sender)
    {
        foreach (var group in _groups.Keys)
            Rouse(group, sender);
    }
}
