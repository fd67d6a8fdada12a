using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>The records of bootstraps in a plan that an earlier version has created, or will read.</summary>
[Hazard(102)]
public sealed class BootstrapRecordRules
{
    private static readonly RegionPlan Old = InitialPlacement.Of(
        new RegionPlan { Replicas = 1, Nodes = [new RegionNode("n1", "a", "")], Groups = [new RegionGroup(0, ["n1"])] }, shards: 4);

    [Fact]
    public void Upgrade_records_the_shards_that_were_measured_or_have_handed_over_slices()
    {
        var merged = Old with { FoundedWith = 4, Slices = [.. Old.Slices.Select(static shard => shard == 2 ? 1 : shard)] };
        var growth = new GrowthState(new GrowthSettings());
        growth = growth with { Loads = growth.Loads.Add(3, new ShardLoad(3, 256, 0, 0, 0)) };

        var plan = BootstrapRecords.Begin(new PlanState(merged, null) { Growth = growth }, DateTimeOffset.UnixEpoch).Plan;

        Assert.Equal([true, true, true, false], plan.Groups.Skip(1).Select(static shard => shard.IsBootstrapped));
        Assert.Equal((true, null), (plan.RecordsBootstraps, plan.BootstrapId));
    }

    [Fact]
    public void Plan_without_records_holds_back_no_shard_and_is_not_changed_by_the_command()
    {
        var state = new PlanState(Old, null);

        Assert.DoesNotContain(Old.Groups, static shard => BootstrapRecords.AwaitsRecord(Old, shard));
        Assert.Same(state, BootstrapRecords.Record(state, new RecordBootstraps([1]), DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void Backup_of_a_plan_has_no_records()
    {
        var recorded = Old with
        {
            RecordsBootstraps = true,
            BootstrapId = "1",
            Groups = [.. Old.Groups.Select(static group => group with { IsBootstrapped = true })],
        };

        Assert.Equal(RestoredPlan.Save(Old), RestoredPlan.Save(recorded));
        Assert.False(PackedPlan.Read(RestoredPlan.Save(recorded)).RecordsBootstraps);
    }
}
