using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Sites.Leases;
using Xunit;

namespace Akka.Smr.Tests;

/// <summary>The rules of the site lease.</summary>
public class SiteLeaseTests
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(10);
    private static readonly SiteRecord Switched = new(2, "west", SiteChange.SwitchOver) { IsComplete = true };
    private static readonly LeaseState HeldByEast = Claim(new LeaseState(), SiteRecord.Initial("east")) with { IsSettled = true };

    [Theory]
    [InlineData(4, 4, 6)]
    [InlineData(11, -3600, 0)]
    [InlineData(1, 11, 0)]
    public void Lease_ends_when_either_clock_has_passed_it(int monotonic, int wallClock, int left)
    {
        var end = LeaseEnd.After(default, Duration);

        Assert.Equal(left, LeaseEnd.Left(end, new Instant(TimeSpan.FromSeconds(monotonic), wallClock * TimeSpan.TicksPerSecond)).Seconds);
    }

    [Fact]
    public void Only_a_completed_switch_over_from_a_settled_holder_needs_no_wait()
    {
        Assert.True(Claim(HeldByEast, Switched).IsSettled);
        Assert.False(Claim(HeldByEast, Switched with { Change = SiteChange.Promotion }).IsSettled);
        Assert.False(Claim(HeldByEast, Switched with { IsComplete = false }).IsSettled);
        Assert.False(Claim(new LeaseState(), Switched).IsSettled);
    }

    [Fact]
    public void Claim_of_an_earlier_term_changes_nothing()
    {
        var state = Claim(HeldByEast, Switched);

        Assert.Same(state, Claim(state, SiteRecord.Initial("east")));
    }

    [Fact]
    public void Promoted_holder_counts_as_leased_only_once_it_has_a_standby()
    {
        var promoted = Switched with { Change = SiteChange.Promotion };
        var (alone, next) = (Claim(HeldByEast, promoted), new SiteRecord(3, "east", SiteChange.Promotion));

        Assert.False(Claim(alone, next).WasPreviousLeased);
        Assert.True(Claim(Claim(alone, promoted with { IsRejoined = true }), next).WasPreviousLeased);
    }

    [Fact]
    public void Holder_of_another_deployment_is_a_conflict()
    {
        var (settings, own) = (new SiteSettings { Name = "east", OtherName = "west" }, SiteRecord.Initial("east"));

        Assert.Null(LeaseFence.Conflict(settings, "lease", own, Claim(HeldByEast, Switched)));
        Assert.NotNull(LeaseFence.Conflict(settings, "lease", own, Claim(HeldByEast, Switched with { Primary = "north" })));
        Assert.NotNull(LeaseFence.Conflict(settings, "lease", SiteRecord.Initial("west"), HeldByEast));
    }

    private static LeaseState Claim(LeaseState state, SiteRecord record) =>
        SiteLeaseMachine.Claim(state, new ClaimLease(record, Duration), Guid.Empty);
}
