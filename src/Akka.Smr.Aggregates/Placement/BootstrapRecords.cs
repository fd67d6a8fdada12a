using System.Globalization;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>The rules by which a plan tells a new shard or region from one whose members have all lost their storage.</summary>
internal static class BootstrapRecords
{
    /// <summary>Returns true if a plan shows that a shard has been bootstrapped, or has other members than at first.</summary>
    public static bool HasExisted(RegionPlan plan, RegionGroup shard) =>
        shard.IsBootstrapped || shard.HasMoved || (!plan.RecordsBootstraps && HasHandedOver(plan, shard));

    /// <summary>Returns true if a shard must get no command and no slice yet.</summary>
    public static bool AwaitsRecord(RegionPlan plan, RegionGroup shard) => plan.RecordsBootstraps && !HasExisted(plan, shard);

    /// <summary>Turns the records on. A region of an earlier version gets them at once for the shards that have left a trace.</summary>
    public static PlanState Begin(PlanState state, DateTimeOffset now)
    {
        var plan = state.Plan;
        if (plan.RecordsBootstraps)
            return state;
        var known = plan.Shards
            .Where(shard => state.Growth?.Loads.ContainsKey(shard.Number) == true || HasHandedOver(plan, shard));
        return state with
        {
            Plan = WithRecords(plan, [.. known.Select(static shard => shard.Number)]) with
            {
                RecordsBootstraps = true,

                // A recovery may lose this entry. It must not change the bootstrap id of a plan that nodes already have.
                BootstrapId = plan.IsFounded ? null : now.UtcTicks.ToString(CultureInfo.InvariantCulture),
            },
        };
    }

    public static PlanState Record(PlanState state, RecordBootstraps command, DateTimeOffset now) =>
        !state.Plan.IsFounded ? Begin(state, now)
        : state.Plan.Groups.Any(shard => command.Shards.Contains(shard.Number) && AwaitsRecord(state.Plan, shard))
            ? state with { Plan = WithRecords(state.Plan, command.Shards) }
            : state;

    /// <summary>Returns true if a node runs the shards of another plan, which shows that group 0 was bootstrapped again.</summary>
    public static bool HasOtherPlan(RegionPlan plan, NodeHeartbeat node) =>
        node.BootstrapId is { } id && id != (plan.BootstrapId ?? "");

    /// <summary>Adds a node to <see cref="RegionPlan.NodesWithOtherPlan"/>, or removes it.</summary>
    public static PlanState WithOtherPlanAt(PlanState state, string node, bool hasOtherPlan)
    {
        var (plan, nodes) = (state.Plan, state.Plan.NodesWithOtherPlan);
        return nodes.Contains(node) == hasOtherPlan ? state : state with
        {
            Plan = plan with
            {
                Version = plan.Version + 1,
                NodesWithOtherPlan = hasOtherPlan ? [.. nodes, node] : [.. nodes.Where(other => other != node)],
            },
        };
    }

    /// <summary>
    /// Explains why a region whose group 0 was bootstrapped again serves nothing, with the remedy; null for any other. A restore replaces
    /// the earlier region on purpose, so it stops only the nodes that have the earlier plan.
    /// </summary>
    public static string? LossIn(RegionPlan plan, string region) => plan.NodesWithOtherPlan.Count == 0 || plan.RestoredFrom is not null
        ? null
        : $"The region \"{region}\" serves nothing, because group 0 was bootstrapped again while these nodes had an earlier plan: "
            + $"{string.Join(", ", plan.NodesWithOtherPlan)}. The new shards lack the earlier data. Those nodes may have its last copy, so "
            + "copy their storage first. Stop and wipe all nodes, and restore a backup. To keep the new shards instead, stop and wipe "
            + "those nodes, and drain each with \"smr region drain\" or RegionClient.Drain.";

    /// <summary>Explains why a node that has the shards of an earlier region takes no part in the restored one, with the remedy.</summary>
    public static string DescribeOutdatedNode(string region) =>
        $"This node takes no part in the region \"{region}\", because it has data from before the region was restored from a backup. Copy "
        + "its storage if you need that data. Then start it with empty storage.";

    private static RegionPlan WithRecords(RegionPlan plan, IReadOnlyList<int> shards) => plan with
    {
        Version = plan.Version + 1,
        Groups = [.. plan.Groups.Select(group => shards.Contains(group.Number) ? group with { IsBootstrapped = true } : group)],
    };

    /// <summary>A shard has other slices than its initial ones only if it has answered in a handover, or if it is restored.</summary>
    private static bool HasHandedOver(RegionPlan plan, RegionGroup shard) =>
        plan.FoundedWith > 0 && shard is { IsUnused: false, IsRestored: false }
        && (shard.Number > plan.FoundedWith || plan.Slices.Index().Any(
            slice => (slice.Item == shard.Number) != (Slices.InitialShardOf(slice.Index, plan.FoundedWith) == shard.Number)));
}
