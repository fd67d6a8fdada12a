using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Node.Rollouts;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Withholds the first readiness of a new node while a voter that has left the cluster in order is not replaced. A rollout that adds a node
/// and then stops an old one would otherwise go on until the region has lost its majority. With <c>follow-cluster</c>, the
/// plugin's stricter rules apply instead, and this class supplies the plan to them. Thread-safe.
/// </summary>
internal sealed class FirstReadiness(RegionGroups groups, RegionMetrics local)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromMilliseconds(500);

    private volatile bool _hasPassed;

    /// <summary>Returns the reason why a node that is otherwise ready must wait. After it has returned null once, it always does.</summary>
    public async Task<string?> FindObstacle(CancellationToken cancellationToken)
    {
        var applies = groups.Settings is { ExpectNodes: > 0, Group.FollowCluster: false } && local.HostsReplicas;
        if (_hasPassed || !applies || local.WasMemberAtStart)
            return null;
        var obstacle = await FindDeparted(cancellationToken).ConfigureAwait(false);
        if (obstacle is null)
            _hasPassed = true;
        return obstacle;
    }

    /// <summary>Returns the groups that need all their voters; null until this node has a plan.</summary>
    public PlannedVoters? ListVoters()
    {
        var plan = local.Plan;
        var used = plan.Groups.Where(static group => !group.IsUnused).Select(group => (
            groups.NameOf(group.Number),
            plan.TargetSizeOf(group),
            (IReadOnlyList<string>)[.. plan.Nodes.Where(node => group.Needs(node.Name)).Select(static node => node.Address)]));
        return plan.IsFounded ? new PlannedVoters([.. used], local.WasMemberAtStart) : null;
    }

    private async Task<string?> FindDeparted(CancellationToken cancellationToken)
    {
        var plan = local.Plan;
        var region = groups.Settings.Name;
        var up = groups.Node.UpNodesWith("").ToHashSet();
        var missing = plan.Nodes.Where(node => !up.Contains(node.Address) && plan.Groups.Any(group => group.Members.Contains(node.Name)))
            .ToList();
        if (missing.Count == 0 || !groups.Site.TakesCommands)
            return null;
        if (await groups.Node.FindDepartedVoters(SurveyTimeout, cancellationToken).ConfigureAwait(false) is not { } departed)
            return $"{missing[0].Name}, a member of {region}, is not up in the cluster, and no other member has answered yet.";
        return missing.Find(node => departed.Contains(node.Address)) is { } left
            ? $"This new node is not ready while {left.Name}, which has left the cluster, is still a member of {region}. Stopping "
                + $"another node could lose the majority. Start {left.Name} again with its storage, or move its replicas with "
                + $"RegionClient.Drain or smr region drain {region} {left.Name}. Otherwise the region replaces it after replace-after. "
                + "With follow-cluster = on, a node that leaves hands over its replicas itself."
            : null;
    }
}
