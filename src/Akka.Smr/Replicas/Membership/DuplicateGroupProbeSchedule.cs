using Akka.Actor;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Schedules the probes that ask cluster nodes whether they host another group with this group's name. A new node is probed immediately,
/// then with exponential backoff. A node that reported the same group is probed at the maximum interval.
/// </summary>
internal sealed class DuplicateGroupProbeSchedule(TimeSpan initialInterval, TimeSpan maxInterval)
{
    /// <summary>The maximum number of nodes to probe. Other nodes still send their own probes, which are handled.</summary>
    public const int MaxNodes = 256;

    private List<Node> _nodes = [];

    /// <summary>The time of the next probe; null if there is no node to probe.</summary>
    public TimeSpan? NextDue => _nodes.Count > 0 ? _nodes.Min(node => node.ProbeAt) : null;

    /// <summary>Sets the nodes to probe. Nodes that are already known keep their schedule.</summary>
    public void SetNodes(IEnumerable<Address> addresses, TimeSpan now) =>
        _nodes = [.. addresses.Take(MaxNodes).Select(
            address => Find(address) ?? new Node(address) { ProbeAt = now, Interval = initialInterval })];

    /// <summary>Returns the nodes that are due. Until a node replies, its interval doubles with each probe.</summary>
    public IReadOnlyList<Address> TakeDue(TimeSpan now)
    {
        var due = _nodes.FindAll(node => node.ProbeAt <= now);
        foreach (var node in due)
        {
            node.ProbeAt = now + node.Interval;
            node.Interval = Backoff.Doubled(node.Interval, 1, maxInterval);
        }

        return due.ConvertAll(node => node.Address);
    }

    /// <summary>Records that a node reported the same group.</summary>
    public void OnSameGroup(Address address, TimeSpan now)
    {
        if (Find(address) is { } node)
            (node.ProbeAt, node.Interval) = (now + maxInterval, maxInterval);
    }

    private Node? Find(Address address) => _nodes.Find(node => node.Address.Equals(address));

    private sealed class Node(Address address)
    {
        public Address Address => address;

        public TimeSpan ProbeAt { get; set; }

        public TimeSpan Interval { get; set; }
    }
}
