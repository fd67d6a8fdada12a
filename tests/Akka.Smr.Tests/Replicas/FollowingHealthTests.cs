using Akka.Smr.Model.Health;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the verdict on a group that follows the cluster; see <see cref="FollowingGroups"/>.</summary>
public sealed class FollowingHealthTests
{
    [Theory]
    [InlineData("ok ok ok", FollowMode.Moves, "healthy")]
    [InlineData("ok ok leaving", FollowMode.Moves, "healthy")]
    [InlineData("ok ok leaving learner", FollowMode.Moves, "healthy")]
    [InlineData("ok ok", FollowMode.Moves, "degraded The group is down to 2 of 3 copies.")]
    [InlineData("ok", FollowMode.Moves, "degraded The group is down to 1 of 3 copies.")]
    [InlineData("ok ok learner", FollowMode.Moves, "degraded The group is down to 2 of 3 copies.")]
    [InlineData("ok ok down learner", FollowMode.Moves, "degraded n3 does not answer.")]
    [InlineData("plain plain", FollowMode.Moves, "healthy")]
    [InlineData("ok ok leaving", FollowMode.Slots, "healthy")]
    [InlineData("ok ok vacant", FollowMode.Slots, "degraded n3 has no node.")]
    [InlineData("ok ok down", FollowMode.Slots, "degraded n3 does not answer.")]
    public void Group_is_degraded_while_it_lacks_copies_and_not_by_a_move(string group, FollowMode mode, string expected) =>
        Assert.Equal(expected, Judge(FollowingGroups.Statuses(group, mode)));

    [Fact]
    public void Shard_is_not_compared_with_the_number_of_its_regions_nodes()
    {
        var region = new FollowStatus(FollowMode.Moves, 5) { IsOfRegion = true };

        Assert.Equal("healthy", Judge(FollowingGroups.Statuses("ok ok ok").ConvertAll(status => status with { Following = region })));
    }

    private static string Judge(List<GroupStatus> statuses)
    {
        var verdict = HealthRules.Judge(new GroupObservation(statuses[0].Members, statuses));
        return string.Join(' ', verdict.Problems.Select(static problem => problem.Text).Prepend(verdict.Health));
    }
}
