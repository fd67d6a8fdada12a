using Akka.Smr.Hosting.Sites;
using Xunit;

namespace Akka.Smr.Hosting.Tests;

/// <summary>Tests how the health check, the dashboard and the tool judge the state of two sites.</summary>
public sealed class SitesViewTests
{
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(SiteRole.Primary, SiteRole.Standby, "healthy", null)]
    [InlineData(null, SiteRole.Standby, "unavailable", "No node of the primary site, east, answers")]
    [InlineData(SiteRole.Primary, SiteRole.Starting, "degraded", "Still starting at site west: w1, w2")]
    [InlineData(SiteRole.Promoting, null, "unavailable", null)]
    [InlineData(SiteRole.TakingOver, SiteRole.HandingOver, "unavailable", null)]
    public void Health_and_first_problem_follow_from_the_roles(SiteRole? east, SiteRole? west, string health, string? problem)
    {
        var view = SitesView.Of(Status(east, west), MaxLag);

        Assert.Equal(health, view.Health);
        Assert.Equal(problem is null, view.Problems.Count == 0);
        Assert.Contains(problem ?? "", view.Problems.Count > 0 ? view.Problems[0] : "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10.0, null)]
    [InlineData(10.5, "The standby lags by 10.5 s. The limit is 10 s.")]
    [InlineData(null, "The standby's lag is unknown, because it has not caught up since it started.")]
    public void Lag_of_one_group_above_the_limit_or_unknown_is_a_problem(double? seconds, string? problem)
    {
        var status = Status(SiteRole.Primary, SiteRole.Standby);
        var slow = new StandbyGroupStatus { Group = "slow", Lag = seconds is { } lag ? TimeSpan.FromSeconds(lag) : null };

        Assert.Equal(problem, SitesView.Of(status with { Groups = [.. status.Groups, slow] }, MaxLag).Problems.SingleOrDefault());
    }

    [Fact]
    public void One_silent_node_a_missing_cut_and_a_problem_of_the_standby_each_degrade_the_sites()
    {
        var good = Status(SiteRole.Primary, SiteRole.Standby);
        SiteStatus[] statuses =
        [
            good with { Nodes = [good.Nodes[0] with { Role = null }, .. good.Nodes.Skip(1)] },
            good with { CutAt = null },
            good with { Problems = ["The standby does not run the group billing."] },
        ];

        Assert.All(statuses, static status => Assert.Equal("degraded", SitesView.Of(status, MaxLag).Health));
    }

    private static SiteStatus Status(SiteRole? east, SiteRole? west) => new()
    {
        Site = "west",
        Role = west ?? SiteRole.Standby,
        Primary = "east",
        CutAt = DateTimeOffset.UnixEpoch,
        Nodes = [new("west", "w1", "a:1", west), new("west", "w2", "a:2", west), new("east", "e1", "a:3", east)],
        Groups = [new StandbyGroupStatus { Group = "accounts", Lag = TimeSpan.FromSeconds(1) }],
    };
}
