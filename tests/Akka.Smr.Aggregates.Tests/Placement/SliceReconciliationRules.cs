using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Finds the owner of slice 0 after a recovery. Shard 9 is intact, and has all other slices.</summary>
public sealed class SliceReconciliationRules
{
    [Fact]
    public void Copy_is_stale_if_the_slice_went_through_an_intact_shard_to_one_that_has_lost_it() => AssertResult(
        (1, SliceDoubt.Stale, 3), planned: 1, null, Recovered(1, owner: 1), Intact(2, owner: 3, received: 1, gave: 2), Recovered(3, 0));

    [Fact]
    public void Copy_is_stale_if_the_plan_has_the_slice_in_a_shard_that_has_lost_it() =>
        AssertResult((1, SliceDoubt.Stale, 2), planned: 2, null, Recovered(1, owner: 1), Recovered(2, owner: 0));

    [Fact]
    public void Copy_is_stale_if_a_recovered_source_was_giving_it_to_a_shard_without_survivors() =>
        AssertResult((1, SliceDoubt.Stale, 2), planned: 1, new RegionHandover(1, 1, 2, [0]), Recovered(1, owner: 1));

    [Fact]
    public void Open_batch_to_a_shard_without_survivors_is_stale()
    {
        var (shard, held) = Intact(1, owner: 0);
        AssertResult((1, SliceDoubt.Stale, 2), planned: 1, null, (shard, held with { OutgoingTo = 2, OutgoingSlices = [0] }));
    }

    [Fact]
    public void Slice_that_has_left_a_shard_without_survivors_is_not_in_doubt() =>
        AssertResult((2, null, 0), planned: 1, new RegionHandover(1, 1, 2, [0]), Recovered(2, owner: 2, received: 1));

    [Fact]
    public void Earlier_shard_that_has_split_again_puts_no_slice_in_doubt() =>
        AssertResult((2, null, 0), planned: 2, null, Intact(1, owner: 2, gave: 5), Recovered(2, owner: 2, received: 1));

    [Fact]
    public void Slice_of_a_shard_without_survivors_starts_empty_in_another() =>
        AssertResult((1, SliceDoubt.Lost, 2), planned: 1, null, Intact(1, owner: 2, gave: 1));

    private static (int, Holdings) Intact(int shard, int owner, long received = 0, long gave = 0) => (shard, new Holdings(
        new HandoverPosition(new TransferBatchId(received, 1), gave, null),
        [owner, .. Enumerable.Repeat(9, Slices.Count - 1)], 0, [], false));

    private static (int, Holdings) Recovered(int shard, int owner, long received = 0) =>
        (shard, Intact(shard, owner, received).Item2 with { IsUnconfirmed = true });

    private static void AssertResult(
        (int Owner, SliceDoubt? Doubt, int LostBy) expected, int planned, RegionHandover? handover, params (int, Holdings)[] shards)
    {
        var plan = new RegionPlan
        {
            Slices = [planned, .. Enumerable.Repeat(9, Slices.Count - 1)],
            Handovers = handover is null ? [] : [handover],
        };

        var slices = new SliceReconciliation(plan, shards.Append(Intact(9, owner: 0)).ToDictionary());

        var doubt = slices.Doubts is [> 0 and var found, ..] ? (SliceDoubt?)(found - 1) : null;
        Assert.Equal(expected, (slices.Owners[0], doubt, slices.Losses.Keys.SingleOrDefault()));
    }
}
