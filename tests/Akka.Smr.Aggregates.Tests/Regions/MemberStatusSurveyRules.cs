using Akka.Smr.Model.Health;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests when a member may leave its shard. There are four voters, n1 is the leader, and n5 is a learner.</summary>
public sealed class MemberStatusSurveyRules
{
    [Fact]
    public void Member_may_leave_once_a_majority_of_the_remaining_voters_is_up_to_date()
    {
        Assert.True(With(UpToDate("n2"), UpToDate("n3")).CanRemove("n1"));
        Assert.True(With(UpToDate("n2")).CanRemove("n4"));
    }

    [Fact]
    public void Leaving_member_and_learners_do_not_count_toward_the_majority() =>
        Assert.False(With(UpToDate("n2"), UpToDate("n5")).CanRemove("n1"));

    [Fact]
    public void Member_that_may_lack_events_does_not_count_toward_the_majority()
    {
        var upToDate = UpToDate("n3");
        GroupStatus?[] doubtful = [null, upToDate with { MissingEvents = 1 }, upToDate with { IsCountingEvents = true },
            upToDate with { IsHealthy = false }, upToDate with { AppliedIndex = 49 }];

        Assert.All(doubtful, status => Assert.False(With(UpToDate("n2"), status).CanRemove("n1")));
    }

    [Fact]
    public void Learner_may_leave_as_soon_as_the_leader_has_reported()
    {
        Assert.True(With().CanRemove("n5"));
        Assert.False(new MemberStatusSurvey(5).CanRemove("n5"));
    }

    [Fact]
    public void Former_member_is_no_longer_needed_once_a_majority_has_all_events()
    {
        Assert.True(With(UpToDate("n2"), UpToDate("n3")).IsIndependentOf("n6"));
        Assert.False(With(UpToDate("n2"), UpToDate("n3")).IsIndependentOf("n5"));
        Assert.False(With(UpToDate("n2"), UpToDate("n3") with { MissingEvents = 1 }).IsIndependentOf("n6"));
        Assert.False(new MemberStatusSurvey(5).IsIndependentOf("n6"));
    }

    private static MemberStatusSurvey With(params GroupStatus?[] others)
    {
        var survey = new MemberStatusSurvey(5);
        survey.Add(
            UpToDate("n1") with
            {
                Role = "Leader",
                FirstLogIndex = 51,
                Members = [.. Enumerable.Range(1, 5).Select(n => new GroupMember($"n{n}", "", n < 5 ? "voter" : "learner"))]
            });
        Array.ForEach(others, survey.Add);
        return survey;
    }

    private static GroupStatus UpToDate(string node) =>
        new() { Group = "orders.1", Node = node, Role = "Follower", Members = [], IsHealthy = true, AppliedIndex = 50 };
}
