using System.Text;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Storage.Slots;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests the rules that keep the slots of a group in one Akka cluster.</summary>
public sealed class ClusterRulesTests
{
    private static readonly SlotView Unused = new(1, null);
    private static readonly SlotView Own = new(1, new SlotClaim(5, "g-1", "holder", 1)) { Cluster = new(["a", "b"], Spares: 0) };
    private static readonly SlotView Unwatched = Own with { IsForeign = true };
    private static readonly SlotView Rival = Unwatched with { IsActive = true };
    private static readonly SlotView Vacant = Own with { IsReleased = true };

    [Theory]
    [InlineData("holder", false)]
    [InlineData("b", false)]
    [InlineData("c", true)]
    public void Slot_is_foreign_unless_its_holder_or_a_listed_node_is_in_the_cluster(string member, bool isForeign) =>
        Assert.Equal(isForeign, ClusterRules.IsForeign(Own, Unused, new HashSet<string> { member }));

    [Fact]
    public void Holder_that_the_cluster_has_removed_is_not_foreign_but_its_successor_may_be()
    {
        HashSet<string> cluster = ["c"];

        Assert.False(ClusterRules.IsForeign(Own, Own, cluster));
        Assert.True(ClusterRules.IsForeign(Own, Rival, cluster));
        Assert.True(ClusterRules.IsForeign(Own with { Claim = new SlotClaim(6, "g-1", "other", 2) }, Own, cluster));
    }

    [Fact]
    public void Exactly_one_of_two_clusters_is_outranked_in_every_division()
    {
        SlotView[] kinds = [Unused, Own, Rival];
        var divisions = from a in kinds from b in kinds from c in kinds from d in kinds select new[] { a, b, c, d };

        Assert.All(
            divisions.Where(static slots => slots.Any(static slot => slot != Unused)),
            static slots => Assert.NotEqual(ClusterRules.IsOutranked(slots), ClusterRules.IsOutranked([.. slots.Select(Mirror)])));

        static SlotView Mirror(SlotView slot) => slot == Own ? Rival : slot == Rival ? Own : slot;
    }

    [Fact]
    public void Cluster_with_more_slots_keeps_claiming_and_the_other_does_not()
    {
        Assert.True(MayClaim(Vacant, Rival, Own, Own));
        Assert.False(MayClaim(Vacant, Own, Rival, Rival));
        Assert.False(MayClaim(Unused, Rival));
    }

    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void New_cluster_waits_only_briefly_for_a_holder_that_it_has_never_seen_renew(int seconds, bool mayClaim) =>
        Assert.Equal(mayClaim, MayClaim(Vacant, Unwatched with { UnchangedFor = TimeSpan.FromSeconds(seconds) }));

    [Fact]
    public void Cluster_that_holds_a_slot_does_not_wait_for_a_crashed_holder_of_version_1_4() =>
        Assert.True(MayClaim(Vacant, Unwatched with { Cluster = null }, Own));

    [Fact]
    public void Holder_that_has_joined_no_cluster_keeps_no_cluster_from_claiming() =>
        Assert.True(MayClaim(Vacant, Rival with { Cluster = new([], 0) }));

    [Theory]
    [InlineData(true, 1, 2, false)]
    [InlineData(true, 1, 3, true)]
    [InlineData(true, 0, 0, true)]
    [InlineData(false, 1, 19, false)]
    [InlineData(false, 1, 20, true)]
    [InlineData(false, 0, 15, true)]
    public void Vacant_slot_is_reserved_for_the_spares_of_its_cluster(bool isReleased, int spares, int seconds, bool mayClaim)
    {
        var slot = Rival with { IsReleased = isReleased, IsExpired = !isReleased, Cluster = new(["a"], spares) };

        Assert.Equal(mayClaim, MayClaim(slot with { UnchangedFor = TimeSpan.FromSeconds(seconds) }));
    }

    [Theory]
    [InlineData("holder", false, true)]
    [InlineData("holder", true, false)]
    [InlineData("other", false, false)]
    public void Named_node_returns_to_the_slot_of_its_address_before_it_has_joined(string address, bool isUp, bool mayClaim)
    {
        var choice = new SlotChoice(1, new SlotClaim(6, "g-1", address, 2));

        Assert.Equal(mayClaim, ClusterRules.Restrict(choice, [Vacant, Rival], isUp) == choice);
    }

    [Fact]
    public void Renewal_has_the_lines_of_version_1_4_first_and_one_of_that_version_lists_nothing()
    {
        var renewal = SlotRecords.Renewal(7, new ClusterNote(["a", "b"], 2));
        var earlier = SlotRecords.WithRenewal(Unused, new SnapshotPiece("renewal 1\n7"u8.ToArray()));

        Assert.Equal("renewal 1\n7\noldest a b\nspares 2", Encoding.UTF8.GetString(renewal.Bytes.Span));
        Assert.Equal(["a", "b"], SlotRecords.WithRenewal(Unused, renewal).Cluster!.Oldest);
        Assert.Equal(2, SlotRecords.WithRenewal(Unused, renewal).Cluster!.Spares);
        Assert.Empty(SlotRecords.WithRenewal(Unused, SlotRecords.Release(new ClusterNote([], 0))).Cluster!.Oldest);
        Assert.Equal(Unused with { Renewals = 7 }, earlier);
    }

    /// <summary>The node wants the first slot.</summary>
    private static bool MayClaim(params SlotView[] slots) =>
        ClusterRules.Restrict(new SlotChoice(1, new SlotClaim(6, "g-1", "here", 2)), slots, isUp: true).Claim is not null;
}
