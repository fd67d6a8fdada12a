using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Transport.Liveness;

/// <summary>A remote node that leads quiesced groups, with the local replicas that rely on it.</summary>
internal sealed class MonitoredNode(IActorRef livenessActor, TimeSpan now)
{
    private readonly SortedDictionary<string, (long Term, IActorRef Replica)> _groups = new(StringComparer.Ordinal);
    private long _acknowledgedListId;

    /// <summary>The time of the node's last reply, or the time at which monitoring began.</summary>
    public TimeSpan LastReplyAt { get; set; } = now;

    /// <summary>The id of the current list of groups.</summary>
    public long ListId { get; private set; }

    public bool IsEmpty => _groups.Count == 0;

    public void Add(WatchQuiescedLeader watch, IActorRef replica, long listId)
    {
        _groups[watch.Group] = (watch.Term, replica);
        ListId = listId;
    }

    /// <summary>Returns true if the group was in the list.</summary>
    public bool Remove(string group, long listId)
    {
        if (!_groups.Remove(group))
            return false;
        ListId = listId;
        return true;
    }

    public void Probe(IActorRef sender) =>
        livenessActor.Tell(
            new LivenessProbe(ListId, _acknowledgedListId == ListId
                ? []
                : [.. _groups.Select(group => new GroupTerm(group.Key, group.Value.Term))]), sender);

    /// <summary>Records a reply to a probe.</summary>
    public void OnResponse(LivenessProbeResponse answer, TimeSpan at)
    {
        LastReplyAt = at;
        _acknowledgedListId = answer.ListId;
    }

    /// <summary>Notifies a replica that its leader is lost.</summary>
    public void NotifyLeaderLost(string group, IActorRef sender)
    {
        if (_groups.TryGetValue(group, out var watcher))
            watcher.Replica.Tell(new QuiescedLeaderLost(watcher.Term), sender);
    }

    /// <summary>Notifies all replicas that their leader is lost.</summary>
    public void NotifyAllLeadersLost(IActorRef sender)
    {
        foreach (var group in _groups.Keys)
            NotifyLeaderLost(group, sender);
    }
}
