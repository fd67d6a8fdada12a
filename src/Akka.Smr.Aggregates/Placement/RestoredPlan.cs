using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Carries a plan through a backup. The backup keeps the shards, their slices and the open handovers. A restore places those shards on
/// whichever nodes bootstrap the new region.
/// </summary>
internal static class RestoredPlan
{
    // Readers may have positions in shards that the old region created after the backup, so new shards are numbered well above those.
    private const int ShardNumberStep = 1000;

    /// <summary>Returns the shards that can have data. The group of any other shard may never have been bootstrapped.</summary>
    public static IEnumerable<RegionGroup> ShardsOf(RegionPlan plan) =>
        plan.Shards.Where(group => !group.IsUnused || plan.IsHandingOver(group.Number));

    /// <summary>Encodes the part of a plan that a backup keeps.</summary>
    public static byte[] Save(RegionPlan plan) => PackedPlan.PageOf(
        plan with
        {
            Nodes = [],
            RecordsBootstraps = false,
            BootstrapId = null,
            NodesWithOtherPlan = [],
            FoundedWith = plan.InitialShards,
            Groups = [.. ShardsOf(plan).Select(static group => new RegionGroup(group.Number, []) { IsUnused = group.IsUnused })],
        },
        new ReadPlan(0, int.MaxValue)).Bytes;

    /// <summary>Replaces the shards of a region that has just been bootstrapped with those of a backup.</summary>
    public static PlanState Restore(PlanState state, BackupSeed backup, DateTimeOffset now, ShardNumbers numbers)
    {
        var saved = PackedPlan.Read(backup.Plan);
        var lastShard = numbers.LastOf(saved, saved.AbandonedShards.Append(saved.LastNumber).Max());
        var nextStep = ((lastShard + (ShardNumberStep / 2)) / ShardNumberStep * ShardNumberStep) + ShardNumberStep;
        var utcMicroseconds = (long)(now - DateTimeOffset.UnixEpoch).TotalMicroseconds;
        var fresh = state.Plan with { Groups = [state.Plan.Find(0)!] };
        var placed = InitialPlacement.Place(fresh, saved.Groups.Select(static group => group.Number), fresh.Nodes)
            .Zip(saved.Groups, static (group, old) => group with { IsUnused = old.IsUnused, IsRestored = true });
        return state with
        {
            Plan = saved with
            {
                // A proxy that keeps running may hold a plan from after the backup, and adopts only a higher version.
                Version = Math.Max(Math.Max(saved.Version, fresh.Version) + 1, utcMicroseconds),
                Replicas = fresh.Replicas,
                Nodes = fresh.Nodes,
                RecordsBootstraps = fresh.RecordsBootstraps,
                BootstrapId = fresh.BootstrapId,
                NodesWithOtherPlan = fresh.NodesWithOtherPlan,
                Groups = [.. fresh.Groups, .. placed],
                RestoredFrom = backup.Id,
                IsSuspended = true,
                AwaitsErasures = fresh.AwaitsErasures,
                SavedSubscribers = [],
            },
            Subscribers = saved.SavedSubscribers,

            // Shards refuse the numbers of closed handovers. Each handover raises the plan's version, so no number exceeds that.
            Growth = (state.Growth ?? new GrowthState(new GrowthSettings())) with
            {
                LastHandover = saved.Version,
                LastShard = numbers.LastSkipped(lastShard, utcMicroseconds, withoutClock: nextStep),
            },
        };
    }
}
