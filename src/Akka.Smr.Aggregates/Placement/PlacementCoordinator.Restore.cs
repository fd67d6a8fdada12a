using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <content>Bootstraps a region from a backup.</content>
internal sealed partial class PlacementCoordinator
{
    private void DeclareRestore() => Command<ShardsResumed>(static (state, _) =>
        (state.Plan.IsSuspended ? Changed(state, state.Plan with { IsSuspended = false }) : state, true));

    /// <summary>Applies a heartbeat. If it bootstraps the region from a backup, the handovers that were open at the cut continue.</summary>
    private PlanState Register(PlanState state, NodeHeartbeat node)
    {
        var next = state.WithHeartbeat(node, Apply.ClusterTime);
        if (state.Plan.IsFounded || !next.Plan.IsFounded || node.Backup is not { } backup)
            return next;
        next = RestoredPlan.Restore(next, backup, Apply.UtcNow);
        foreach (var handover in next.Plan.Handovers)
            StartHandover(handover, next.Plan);
        return next;
    }
}
