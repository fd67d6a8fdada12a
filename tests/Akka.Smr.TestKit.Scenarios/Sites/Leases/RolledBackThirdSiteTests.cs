using Akka.Smr.Protocol.Sites;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>The third site starts from a disk image in which east holds the lease.</summary>
[Trait("Category", "Slow")]
public sealed class RolledBackThirdSiteTests
{
    [Fact]
    public void Promotion_whose_claim_is_lost_during_its_wait_fails_and_can_be_repeated() => Run(static (it, rollBack) =>
    {
        it.CutOff(East);
        var promotion = it.Sites.Site("w1").Promote(new PromotionOptions());
        ThirdSite.Await(it.Sites, static state => state.Record?.Primary == "west");
        rollBack();

        var refused = Assert.Throws<SmrRejectedException>(() => it.Sites.Await(promotion));
        Assert.Contains("no longer has this promotion", refused.Message, StringComparison.Ordinal);
        Assert.Null(it.TryPromote());
    });

    [Fact]
    public void Old_primary_that_reaches_it_first_has_no_output_until_the_new_one_has_halted_it() => Run(static (it, rollBack) =>
    {
        var (sites, world) = (it.Sites, it.Sites.World);
        it.Ledger.Load("e1");
        PromoteUnnoticed(it);
        var promotedAt = world.Now;
        Array.ForEach(West, node => world[node].Pause());
        rollBack();
        world.Network.Across(East, sites.Third).Heal();
        sites.Until(() => East.Any(node =>
            SiteContext.Of(world[node].System).Lease!.Problem?.Contains("does not answer", StringComparison.Ordinal) != true));
        sites.RunFor(1);
        Array.ForEach(West, node => world[node].Resume());

        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        Assert.Empty(it.Ledger.KindsAfter(promotedAt, East));
        Assert.Contains("has lost data", sites.WarningsOf(West), StringComparison.Ordinal);
    });

    [Fact]
    public void Restarted_old_primary_that_knows_a_later_change_takes_no_lease() => Run(static (it, rollBack) =>
    {
        foreach (var node in new[] { "w1", "e1" })
        {
            it.Sites.Await(it.Sites.Site(node).SwitchOver());
            it.Sites.RunFor(5);
        }

        PromoteUnnoticed(it);
        rollBack();
        it.CutOff(West);
        it.Sites.World.Network.Across(East, it.Sites.Third).Heal();
        it.Deploy(East, "", seconds: 12);

        Assert.False(it.Ledger.Increment("e1").IsDone);
        Assert.Contains("lacks the last change", it.Problems("e1"), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [Trait("Category", "Long")]
    public void Primary_that_has_read_a_longer_log_takes_no_lease_until_the_standby_has_answered(int restarts) => Run((it, rollBack) =>
    {
        for (var version = 1; version <= 5; version++)
            it.Sites.Await(ThirdSite.Client(it.Sites).Execute<LeaseState>(new RetireLeaseTerms(version)));
        it.Sites.RunFor(3);
        it.Sites.Crash(West);
        rollBack();
        for (var restart = 0; restart < restarts; restart++)
            it.Deploy(East, "", seconds: 12);
        it.Sites.RunFor(12);
        Assert.False(it.Ledger.Increment("e1").IsDone);
        Assert.Contains("has lost data", it.Problems("e1"), StringComparison.Ordinal);

        it.Deploy(West, "", seconds: 6);
        it.Sites.Crash(West);
        it.Sites.RunFor(6);
        Assert.True(it.Ledger.Increment("e1").IsDone);
        Assert.Equal(5, ThirdSite.Read(it.Sites).RetiredVersion);
    });

    [Fact]
    public void Restarted_primary_that_has_met_it_wiped_takes_no_lease_from_its_old_volumes() => Run(static (it, rollBack) =>
    {
        it.Sites.Crash([.. West, .. East, "t1"]);
        it.Sites.World["t1"].Disk.Wipe();
        it.Sites.Start("t1");
        it.Deploy(East, "", seconds: 12);
        it.Sites.Crash(East);
        rollBack();
        it.Deploy(East, "", seconds: 20);

        Assert.False(it.Ledger.Increment("e1").IsDone);
        Assert.Contains("has lost data", it.Problems("e1"), StringComparison.Ordinal);
    });

    private static void PromoteUnnoticed(Deployment it)
    {
        it.CutOff(East);
        Assert.Null(it.TryPromote());
    }

    private static void Run(Action<Deployment, Action> script) => Deployment.Run(it =>
    {
        ThirdSite.Await(it.Sites, static state => state.IsSettled);
        it.Sites.RunFor(2);
        var image = new DiskImage(it.Sites.World["t1"]);
        script(it, () =>
        {
            it.Sites.World["t1"].Kill();
            image.Restore();
            it.Sites.Start("t1");
        });
    }, "akka.smr.site.lease.duration = 4 s");
}
