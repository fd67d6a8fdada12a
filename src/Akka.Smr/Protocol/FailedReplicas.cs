using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol;

/// <summary>
/// The faults that suggest a broken release, in the groups that follow the cluster. Each outlasts its replica, because the process would
/// otherwise be ready again as a spare, and its rollout would stop the next good node. Thread-safe.
/// </summary>
internal sealed class FailedReplicas : IExtension
{
    private readonly ConcurrentDictionary<string, (RestoreTarget Part, ReplicaFault Fault)> _faults = new(StringComparer.Ordinal);

    public bool IsEmpty => _faults.IsEmpty;

    public static FailedReplicas Of(ActorSystem system) => PerSystem.Get(system, static _ => new FailedReplicas());

    /// <summary>Records a divergence. Only an operator's repair clears it, because a snapshot merely hides the cause.</summary>
    public void OnDiverged(GroupSettings group)
    {
        if (group.FollowCluster)
            _faults[group.Name] = (RestoreTarget.Of(group), ReplicaFault.Diverged);
    }

    /// <summary>Records that the node leaves a slot because a state machine keeps failing. The replica's next start clears that.</summary>
    public void OnSlotAbandoned(GroupSettings group) => _faults.TryAdd(group.Name, (RestoreTarget.Of(group), ReplicaFault.MachineFailed));

    public void OnStarted(GroupSettings group) =>
        _faults.TryRemove(KeyValuePair.Create(group.Name, (RestoreTarget.Of(group), ReplicaFault.MachineFailed)));

    public void OnRepaired(GroupSettings group) => _faults.TryRemove(group.Name, out _);

    /// <summary>Returns the reason why this node is not ready; null if no replica has failed.</summary>
    /// <param name="part">A group or region; null for all.</param>
    public string? Describe(RestoreTarget? part = null) => _faults.Where(one => part is null || one.Value.Part == part)
        .OrderBy(static one => one.Key, StringComparer.Ordinal).Select(static one => TextOf(one.Key, one.Value.Part, one.Value.Fault))
        .FirstOrDefault();

    private static string TextOf(string group, RestoreTarget part, ReplicaFault fault) =>
        (fault == ReplicaFault.Diverged ? $"The replica of {group} has diverged" : $"A state machine of {part.Name} has failed")
        + " in this process, whose log has the cause. The node stays unready, so that a rollout stops no further node. Undo the release, "
        + "or restart the node.";
}
