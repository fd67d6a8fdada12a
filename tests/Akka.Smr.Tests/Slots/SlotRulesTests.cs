using Akka.Smr.Storage.Slots;
using Xunit;

namespace Akka.Smr.Tests.Slots;

/// <summary>Tests which slot a node claims, and when a slot expires.</summary>
public sealed class SlotRulesTests
{
    private static readonly Claimant Node = new("g", "here", Process: 7, "host:1");
    private static readonly Claimant Named = Node with { Name = "n2", IsNamed = true };

    [Fact]
    public void Vacant_slot_is_preferred_to_an_unused_one_and_keeps_its_member() => Assert.Equal(
        new SlotChoice(2, new SlotClaim(6, "n2", "here", 7)), Choose(Node, Held(1), Held(2) with { IsExpired = true }, Unused(3)));

    [Fact]
    public void Node_is_a_spare_if_all_slots_are_held() => Assert.Equal(default, Choose(Node, Held(1), Held(2)));

    [Fact]
    [Hazard(60)]
    public void No_slot_is_claimed_while_an_outdated_node_may_hold_one()
    {
        var vacant = Held(1) with { IsReleased = true };
        var outdated = Held(2) with { Renewals = 3 };

        Assert.Equal(default, Choose(Node, vacant, outdated));
        Assert.Equal(
            new SlotChoice { Obstacle = FeatureLevels.DescribeOutdated("there-2") },
            Choose(Node, vacant, outdated with { IsActive = true }));
        Assert.Equal(1, Choose(Node, vacant, outdated with { IsExpired = true }).Slot);
        Assert.Equal(1, Choose(Node, vacant, outdated with { Cluster = new ClusterNote([], 0) }).Slot);
        Assert.Equal(2, Choose(Node with { Address = "there-2" }, vacant, outdated).Slot);
    }

    [Fact]
    public void Named_node_waits_for_the_slot_of_its_name() =>
        Assert.Equal(default, Choose(Named, Held(1) with { IsReleased = true }, Held(2), Unused(3)));

    [Fact]
    public void Named_node_without_a_slot_of_its_name_takes_a_vacant_one() =>
        Assert.Equal("n1", Choose(Named, Held(1) with { IsReleased = true }).Claim?.Member);

    [Fact]
    public void New_member_name_differs_from_those_of_other_slots() =>
        Assert.Equal("g-3", Choose(Node, new SlotView(1, new SlotClaim(1, "g-2", "there", 1)), Unused(2)).Claim?.Member);

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Restarted_node_takes_the_slot_of_its_address_at_once_unless_it_has_lost_one(bool hasLost, int slot) =>
        Assert.Equal(slot, Choose(Node with { HasLostSlot = hasLost }, new SlotView(1, new SlotClaim(5, "n1", "here", 1))).Slot);

    [Fact]
    public void Claim_whose_write_had_an_unknown_outcome_is_used() =>
        Assert.True(Choose(Node, Held(1), new SlotView(2, new SlotClaim(1, "g-2", "here", 7))).IsStored);

    [Fact]
    public void Unused_slots_are_kept_for_the_members_from_before_the_opt_in()
    {
        SlotView[] slots = [Held(1), Unused(2)];

        Assert.Contains("kept for n2,", SlotRules.Choose(Node, slots, ["n1", "n2"], 0).Obstacle, StringComparison.Ordinal);
        Assert.Equal("n2", SlotRules.Choose(Named, slots, ["n1", "n2"], 0).Claim?.Member);
        Assert.Equal("host:1", SlotRules.Choose(Node, slots, ["n1", "host:1"], 0).Claim?.Member);
        Assert.Equal("g-2", SlotRules.Choose(Node, [.. slots, Unused(3)], ["n1", "n2"], 0).Claim?.Member);
    }

    [Fact]
    public void Slot_expires_only_after_it_was_seen_unrenewed_for_the_whole_timeout()
    {
        var expiry = new SlotExpiry();
        var renewed = Held(1) with { Renewals = 1 };

        Assert.False(expiry.Observe(Held(1), SlotExpiry.Timeout).IsExpired);
        Assert.False(expiry.Observe(renewed, 2 * SlotExpiry.Timeout).IsExpired);
        Assert.True(expiry.Observe(renewed, 3 * SlotExpiry.Timeout).IsExpired);
        expiry.Reset();
        Assert.False(expiry.Observe(renewed, 4 * SlotExpiry.Timeout).IsExpired);
    }

    [Fact]
    public void Holder_is_known_to_use_this_database_only_once_it_was_seen_to_write()
    {
        var expiry = new SlotExpiry();
        SlotView[] views = [Held(1), Held(2), Held(3), Held(1), Held(2) with { Renewals = 1 }, Held(3) with { IsReleased = true }];
        foreach (var view in views)
            expiry.Observe(view, TimeSpan.Zero);

        Assert.Equal(["there-2", "there-3"], expiry.SeenWriters);
    }

    [Fact]
    public void Idle_spares_read_the_slots_only_a_few_times_a_second_in_all() => Assert.InRange(
        Enumerable.Range(0, 100).Sum(static newer => 1 / SpareRules.SurveyInterval(slots: 3, newer, isSettled: true).TotalSeconds), 1, 6);

    [Theory]
    [InlineData(1, 0, 0, false)]
    [InlineData(1, 1, 0, true)]
    [InlineData(2, 1, 0, false)]
    [InlineData(1, 1, 3, false)]
    public void Vacant_slot_is_left_to_newer_spares_for_a_moment(int vacant, int newer, int seconds, bool isLeft) =>
        Assert.Equal(isLeft, SpareRules.LeavesToEarlier(vacant, newer, TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(1, 0, 0, false)]
    [InlineData(1, 1, 7, true)]
    [InlineData(2, 1, 0, false)]
    [InlineData(1, 1, 8, false)]
    public void Failed_process_claims_only_a_slot_that_no_other_spare_takes(int vacant, int others, int seconds, bool isLeft) =>
        Assert.Equal(isLeft, SpareRules.LeavesToAll(vacant, others, TimeSpan.FromSeconds(seconds)));

    private static SlotChoice Choose(Claimant node, params SlotView[] slots) => SlotRules.Choose(node, slots, [], 0);

    private static SlotView Held(int slot) => new(slot, new SlotClaim(5, $"n{slot}", $"there-{slot}", slot));

    private static SlotView Unused(int slot) => new(slot, null);
}
