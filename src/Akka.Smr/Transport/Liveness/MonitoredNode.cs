using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Transport.Liveness;

/// <summary>A quiesced replica that relies on a remote node.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="LeaderTerm">The term in which the node leads the group; null if the node has a follower.</param>
/// <param name="Timeout">The silence after which the node counts as lost.</param>
internal readonly record struct NodeWatcher(IActorRef Replica, long? LeaderTerm, TimeSpan Timeout);

/// <summary>A remote node with members of quiesced groups, and the local replicas that rely on it.</summary>
internal sealed class MonitoredNode(IActorRef livenessActor)
{
    private readonly SortedDictionary<string, NodeWatcher> _groups = new(StringComparer.Ordinal);
    private long _acknowledgedListId;

    // No watcher has a shorter timeout.
    private TimeSpan _shortestTimeout = TimeSpan.MaxValue;

    /// <summary>The time of the node's last reply, to a probe or to a group that has just quiesced.</summary>
    public TimeSpan LastReplyAt { get; set; }

    /// <summary>The id of the current list of groups.</summary>
    public long ListId { get; private set; }

    public bool IsEmpty => _groups.Count == 0;

    private IEnumerable<GroupTerm> LedGroups => _groups.Where(static group => group.Value.LeaderTerm is not null)
        .Select(static group => new GroupTerm(group.Key, group.Value.LeaderTerm!.Value));

    public void Add(string group, NodeWatcher watcher, long listId)
    {
        _groups[group] = watcher;
        ListId = listId;
        if (watcher.Timeout < _shortestTimeout)
            _shortestTimeout = watcher.Timeout;
    }

    public void Remove(string group, long listId)
    {
        if (_groups.Remove(group))
            ListId = listId;
    }

    public void Probe(IActorRef sender) =>
        livenessActor.Tell(new LivenessProbe(ListId, _acknowledgedListId == ListId ? [] : [.. LedGroups]), sender);

    /// <summary>Records a reply to a probe.</summary>
    public void OnResponse(LivenessProbeResponse answer, TimeSpan at)
    {
        LastReplyAt = at;
        _acknowledgedListId = answer.ListId;
    }

    /// <summary>Returns the groups for which the node has been silent too long.</summary>
    public string[] FindTimedOut(TimeSpan now) => now - LastReplyAt < _shortestTimeout
        ? []
        : [.. _groups.Where(group => now - LastReplyAt >= group.Value.Timeout).Select(static group => group.Key)];

    /// <summary>Notifies a replica that the member on this node is lost.</summary>
    public void NotifyLost(string group, IActorRef sender)
    {
        if (_groups.TryGetValue(group, out var watcher))
            watcher.Replica.Tell(watcher.LeaderTerm is { } term ? new QuiescedLeaderLost(term) : new QuiescedFollowerLost(), sender);
    }
}
