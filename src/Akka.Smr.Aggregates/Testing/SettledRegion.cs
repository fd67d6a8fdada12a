using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Testing;

/// <summary>The conditions that a region meets once its splits, merges, moves and recoveries have ended.</summary>
internal static class SettledRegion
{
    /// <summary>Describes the work that a plan has in progress; null if there is none.</summary>
    public static string? FindUnrest(string region, RegionPlan plan) => plan.IsMoving || plan.IsRecovering || plan.IsSuspended
        ? $"{region} is not at rest: {string.Join(", ", plan.Handovers)} {plan}"
        : null;

    /// <summary>Returns a description unless a shard serves exactly the slices that the plan gives it.</summary>
    public static string? FindWrongSlices(string region, RegionPlan plan, int shard, Holdings held) =>
        held.IsUnconfirmed || plan.Slices.Where((owner, slice) => (owner == shard) != (held.Owners[slice] == shard)).Any()
            ? $"{region}.{shard} serves other slices than the plan names."
            : null;
}
