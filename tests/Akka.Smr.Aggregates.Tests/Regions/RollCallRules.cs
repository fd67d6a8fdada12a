using Akka.Smr.Aggregates.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests when a member may leave its shard. There are four voters, n1 is the leader, and n5 is a learner.</summary>
public sealed class RollCallRules
{
    [Fact]
    public void A_majority_of_those_who_stay_is_enough_whoever_else_is_silent()
    {
        Assert.True(With(Whole("n2"), Whole("n3")).CanSpare("n1"));
        Assert.True(With(Whole("n2")).CanSpare("n4"));
    }

    [Fact]
    public void Neither_who_goes_nor_a_learner_is_part_of_that_majority() => Assert.False(With(Whole("n2"), Whole("n5")).CanSpare("n1"));

    [Fact]
    public void Who_may_lack_events_is_no_part_of_it()
    {
        var whole = Whole("n3");
        GroupStatus?[] doubtful = [null, whole with { MissingEvents = 1 }, whole with { IsCountingEvents = true }, whole with { IsHealthy = false }, whole with { AppliedIndex = 49 }];

        Assert.All(doubtful, status => Assert.False(With(Whole("n2"), status).CanSpare("n1")));
    }

    [Fact]
    public void Who_does_not_vote_goes_on_the_leaders_word()
    {
        Assert.True(With().CanSpare("n5"));
        Assert.False(new MemberStatusSurvey(5).CanSpare("n5"));
    }

    [Fact]
    public void A_group_has_done_without_a_node_that_is_no_member_once_a_majority_has_all_events()
    {
        Assert.True(With(Whole("n2"), Whole("n3")).HasDoneWithout("n6"));
        Assert.False(With(Whole("n2"), Whole("n3")).HasDoneWithout("n5"));
        Assert.False(With(Whole("n2"), Whole("n3") with { MissingEvents = 1 }).HasDoneWithout("n6"));
        Assert.False(new MemberStatusSurvey(5).HasDoneWithout("n6"));
    }

    private static MemberStatusSurvey With(params GroupStatus?[] others)
    {
        var roll = new MemberStatusSurvey(5);
        roll.Hear(Whole("n1") with { Role = "Leader", FirstLogIndex = 51, Members = [.. Enumerable.Range(1, 5).Select(n => new GroupMember($"n{n}", "", n < 5 ? "voter" : "learner"))] });
        Array.ForEach(others, roll.Hear);
        return roll;
    }

    private static GroupStatus Whole(string node) => new() { Group = "orders.1", Node = node, Role = "Follower", Members = [], IsHealthy = true, AppliedIndex = 50 };
}
