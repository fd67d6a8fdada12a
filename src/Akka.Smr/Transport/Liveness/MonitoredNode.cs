using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Transport.Liveness;

/// <summary>A quiesced replica that relies on a remote node.</summary>
/// <param name="Replica">The replica.</param>
/// <param name="LeaderTerm">The term in which the node leads the group; null if the node has a follower.</param>
/// <param name="Timeout">The silence after which the node counts as lost.</param>
internal readonly record struct NodeWatcher(IActorRef Replica, long? LeaderTerm, TimeSpan Timeout);

/// <summary>A remote node with members of quiesced groups, and the local replicas that rely on it.</summary>
/// <param name="livenessActor">The node's liveness actor.</param>
/// <param name="maxListBytes">The room for groups in a probe. If they need more, successive probes list them page by page.</param>
internal sealed class MonitoredNode(IActorRef livenessActor, int maxListBytes)
{
    // The tags, the lengths and the term. A group's name is ASCII.
    private const int BytesPerGroup = 16;

    private readonly SortedDictionary<string, NodeWatcher> _groups = new(StringComparer.Ordinal);
    private long _acknowledgedListId;

    // The names at which the current page and the next one start. Both are empty while all groups fit.
    private string _pageStart = "";
    private string _nextPageStart = "";

    // The id with which the node acknowledges the last page that was sent. That is zero for an empty page.
    private long _pageReplyId;

    // No watcher has a shorter timeout.
    private TimeSpan _shortestTimeout = TimeSpan.MaxValue;

    /// <summary>The time of the node's last reply, to a probe or to a group that has just quiesced.</summary>
    public TimeSpan LastReplyAt { get; set; }

    /// <summary>The id of the current list of groups.</summary>
    public long ListId { get; private set; }

    public bool IsEmpty => _groups.Count == 0;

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

    /// <summary>Sends a probe. It takes the given id if it lists another page.</summary>
    public void Probe(IActorRef sender, long listId)
    {
        if (_nextPageStart != _pageStart && _acknowledgedListId == _pageReplyId)
        {
            _pageStart = _nextPageStart;
            ListId = listId;
        }

        livenessActor.Tell(new LivenessProbe(ListId, _acknowledgedListId == ListId ? [] : ListPage()), sender);
    }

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

    /// <summary>Returns the groups of the current page that the node leads, and notes where the next page starts.</summary>
    private List<GroupTerm> ListPage()
    {
        List<GroupTerm> page = [];
        var bytes = 0;
        _nextPageStart = "";
        foreach (var (group, watcher) in _groups)
        {
            if (watcher.LeaderTerm is not { } term || string.CompareOrdinal(group, _pageStart) < 0)
                continue;
            bytes += group.Length + BytesPerGroup;
            if (bytes > maxListBytes)
            {
                _nextPageStart = group;
                break;
            }

            page.Add(new GroupTerm(group, term));
        }

        _pageReplyId = page.Count > 0 ? ListId : 0;
        return page;
    }
}
