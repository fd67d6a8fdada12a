using Akka.Actor;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Polls a node's replicas until each is healthy and has applied the log that it had when it first knew a leader.</summary>
internal sealed class ReadinessProbe(SimulatedNode node, NodeOperator @operator)
{
    private readonly SortedDictionary<string, Replica> _replicas = new(StringComparer.Ordinal);
    private IReadOnlyList<string>? _groups;

    public bool IsReady => _groups is not null && _groups.All(group => _replicas[group].IsReady);

    /// <summary>Describes a replica that cannot run the node's code; null if there is none.</summary>
    public string? Fault { get; private set; }

    /// <summary>The last status of each replica that has answered.</summary>
    public IEnumerable<GroupStatus> Statuses => (_groups ?? []).Select(group => _replicas[group].Status).OfType<GroupStatus>();

    public void Poll()
    {
        _groups = @operator.GroupsOn(node) ?? _groups;
        foreach (var group in _groups ?? [])
        {
            if (!_replicas.TryGetValue(group, out var replica))
                _replicas.Add(group, replica = new Replica(node, group));
            replica.Poll();
            if (replica.Status is { FaultKind: ReplicaFault.Diverged or ReplicaFault.MachineFailed } status)
                Fault = $"the replica on {node.Name} has stopped ({status.FaultKind}): {status.Fault}";
        }
    }

    private sealed class Replica(SimulatedNode node, string group)
    {
        private (ActorSystem System, Task<StatusReport> Report)? _asked;
        private long _target = long.MaxValue;

        public bool IsReady { get; private set; }

        public GroupStatus? Status { get; private set; }

        public void Poll()
        {
            if (_asked is { Report.IsCompletedSuccessfully: true } answered)
                Evaluate(answered.Report.Result.Status);
            var isAwaited = _asked is { Report.IsCompleted: false } open && open.System == node.System;
            if (!isAwaited && NodeOperator.ReplicaOn(node, group) is { } replica)
                _asked = (node.System, replica.Ask<StatusReport>(GetStatus.Instance, Timeout.InfiniteTimeSpan));
        }

        private void Evaluate(GroupStatus status)
        {
            Status = status;
            if (status is not { IsHealthy: true, Leader: not null })
                return;
            _target = Math.Min(_target, status.LastLogIndex);
            IsReady |= status.AppliedIndex >= _target;
        }
    }
}
