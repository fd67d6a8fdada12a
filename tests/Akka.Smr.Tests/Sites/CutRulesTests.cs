using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Sites;
using Xunit;

namespace Akka.Smr.Tests.Sites;

public sealed class CutRulesTests
{
    private static readonly GroupId Group = new(new Guid("00112233-4455-6677-8899-aabbccddeeff"), 0);
    private static readonly CutPosition Position = new("a", "a", Group, 10, 1);
    private static readonly ReplicaProgress Has = new("a", "a") { Group = Group, Expected = 3, Floor = 5, Stored = 10 };
    private static readonly ReplicaProgress Lags = Has with { Stored = 9 };

    [Theory]
    [InlineData(11, false)]
    [InlineData(12, true)]
    public void Cut_is_stored_only_with_its_last_receipt(long stored, bool isStored) =>
        Assert.Equal(isStored, CutRules.IsStored(Position with { LastReceipt = 12 }, [Has with { Stored = stored }]));

    [Fact]
    public void Union_has_the_later_position_of_each_group_and_the_groups_of_the_later_cut()
    {
        var earlier = new SiteCut(1, 1, 0, [Position with { Index = 12 }, Named("b", 3), Named("gone", 1)]);
        var later = new SiteCut(1, 2, 0, [Position, Named("b", 4), Named("new", 1)]);

        Assert.All(
            new[] { SiteCut.Union(earlier, later), SiteCut.Union(later, earlier) },
            static union => Assert.Equal(["a 12", "b 4", "new 1"], union!.Groups.Select(static one => $"{one.Name} {one.Index}")));
    }

    [Fact]
    public void Position_counts_as_stored_once_it_survives_the_loss_of_a_minority()
    {
        Assert.False(CutRules.IsStored(Position, [Has, Lags, Lags]));
        Assert.False(CutRules.IsStored(Position, [Has, Lags]));
        Assert.True(CutRules.IsStored(Position, [Has, Has, Lags]));
    }

    [Fact]
    public void Replicas_that_are_down_or_keep_the_previous_cut_are_not_waited_for()
    {
        Assert.True(CutRules.IsStored(Position, [Has]));
        Assert.True(CutRules.IsStored(Position, [Has, Lags with { IsHolding = true }, Lags with { IsHolding = true }]));
        Assert.False(CutRules.IsStored(Position, [Lags with { IsHolding = true }]));
        Assert.False(CutRules.IsStored(Position, []));
    }

    [Fact]
    public void Witness_later_state_and_other_epoch_do_not_provide_a_position() => Assert.All(
        new[] { Has with { IsWitness = true }, Has with { Floor = 11, Stored = 11 }, Has with { Group = Group with { Epoch = 1000 } } },
        static replica => Assert.False(CutRules.IsStored(Position, [replica])));

    [Theory]
    [InlineData(2, 8, 7, true)]
    [InlineData(3, 11, 9, true)]
    [InlineData(2, 8, 0, true)]
    [InlineData(2, 8, 9, false)]
    [InlineData(1, 1, 9, false)]
    [InlineData(3, 10, 9, false)]
    public void Position_is_stored_only_by_a_replica_with_the_same_election_at_its_index(long term, long start, long hash, bool isStored)
    {
        var replica = Has with { Stored = 12, Term = term, TermStart = start, TermHash = (ulong)hash };

        Assert.Equal(isStored, CutRules.IsStored(Position with { Term = 2, TermHash = 7 }, [replica]));
    }

    [Fact]
    public void Records_merge_to_the_same_result_in_any_order()
    {
        var begun = new SiteRecord(5, "west", SiteChange.Promotion);
        SiteRecord[] records =
            [SiteRecord.Initial("east"), begun, begun with { IsComplete = true }, begun with { IsRejoined = true, DiscardEpoch = 7 }];

        var merged = records.Aggregate(static (all, one) => all.Merge(one));

        Assert.Equal(begun with { IsComplete = true, IsRejoined = true, DiscardEpoch = 7 }, merged);
        Assert.Equal(merged, Enumerable.Reverse(records).Aggregate(static (all, one) => all.Merge(one)));
    }

    [Fact]
    public void Request_with_two_cuts_of_a_thousand_shards_fits_in_a_frame()
    {
        var random = new Random(1);
        var cut = new SiteCut(1, 1, 1, [.. Enumerable.Range(0, 1025).Select(shard =>
            new CutPosition($"orders.{shard}", "orders", new GroupId(RandomGuid(), 0), random.Next(), random.Next(100))
            {
                Addresses = [.. Enumerable.Range(0, 3).Select(_ => $"akka.tcp://shop@shop-{random.Next(20)}.shop.east.example:4051")],
                TermHash = (ulong)random.NextInt64() << 1,
            })]);
        var next = cut with { Groups = [.. cut.Groups.Select(one => one with { Index = one.Index + random.Next(1000) })] };

        var bytes = SiteCodec.Write(new SiteRequest(1, SiteStep.Update, SiteRecord.Initial("east")) { Cut = cut, NextCut = next });

        Assert.InRange(bytes.Length, 1, 120_000);
        Assert.Equal(next.Groups[^1].Index, SiteCodec.Read<SiteRequest>(bytes).NextCut!.Groups[^1].Index);

        Guid RandomGuid() => new(random.GetItems<byte>([.. Enumerable.Range(0, 256).Select(static value => (byte)value)], 16));
    }

    private static CutPosition Named(string name, long index) => Position with { Name = name, Index = index };
}
