using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <content>Moves the plan to the site that has become the primary. That happens during a recovery, so nothing else moves.</content>
internal sealed partial class PlacementCoordinator
{
    private void DeclareSites() => Command<AdoptSite>((state, command) => (state.Plan.IsRecovering ? Adopt(state, command) : state, true));

    private PlanState Adopt(PlanState state, AdoptSite command)
    {
        var (plan, now) = (state.Plan, Apply.ClusterTime);
        var groups = plan.Groups.Where(group => !command.UnusedShards.Contains(group.Number)).ToList();
        var nodes = plan.Nodes.Where(node => !command.Nodes.Contains(node.Name) || groups.Exists(group => group.Needs(node.Name))).ToList();

        // Data that this site has outside the members is a standby's copy, so it may be erased.
        if (nodes.Count < plan.Nodes.Count)
            groups = groups.ConvertAll(static group => group with { MembersSinceRecovery = [] });
        return state with
        {
            Plan = plan with
            {
                Version = Math.Max(plan.Version + 1, state.Recovery!.MinVersion),
                IsRecovering = plan.IsFounded,
                Groups = groups,
                Handovers = [.. plan.Handovers.Where(handover => !command.UnusedShards.Contains(handover.To))],

                // A standby sends no heartbeats, so its nodes would count as gone.
                Nodes = [.. nodes.Select(node => node with { HeardAt = now })],
            },
        };
    }
}
