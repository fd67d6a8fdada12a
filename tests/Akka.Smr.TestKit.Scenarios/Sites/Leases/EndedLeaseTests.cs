using Akka.Smr.Model.Health;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>A primary that is cut off, and does not know that its standby has been promoted.</summary>
public sealed class EndedLeaseTests
{
    [Fact]
    public void Group_without_the_lease_is_unavailable() => Run(static ledger =>
    {
        Assert.Equal(HealthLevel.Healthy, Judge(ledger, "w1").Level);
        var verdict = Judge(ledger, "e1");
        Assert.Equal(HealthLevel.Unavailable, verdict.Level);
        Assert.Contains("lease", verdict.Advice, StringComparison.Ordinal);
    });

    [Fact]
    public void Backup_without_the_lease_is_not_confirmed() => Run(static ledger =>
    {
        var sites = ledger.Sites;
        Assert.False(sites.Await(ledger.Client("e1").Backup(Stream.Null)).Groups[0].IsConfirmed);
        var rejected = Assert.Throws<SmrRejectedException>(() => sites.Await(Smr.Get(sites.World["e1"].System).Backup(Stream.Null)));
        Assert.Contains("lease", rejected.Message, StringComparison.Ordinal);
    });

    [Fact]
    public void Wiped_third_site_that_only_the_old_primary_reaches_grants_it_no_lease() => Run(static ledger =>
    {
        var sites = ledger.Sites;
        sites.Crash(sites.Third);
        sites.World["t1"].Disk.Wipe();
        sites.World.Network.Across(West, sites.Third).Partition();
        sites.World.Network.Across(East, sites.Third).Heal();

        // A running node would notice that the third site's log has become shorter.
        sites.Crash(East);
        Array.ForEach([.. East, "t1"], sites.Start);
        sites.RunFor(30);

        Assert.True(ledger.Increment("w1").IsDone);
        Assert.False(ledger.Increment("e1").IsDone);
        Assert.Contains("has no record", sites.WarningsOf(East), StringComparison.Ordinal);
    });

    private static GroupVerdict Judge(LeasedLedger ledger, string node)
    {
        var members = ledger.Sites.Await(ledger.Client(node).Status()).Members;
        return HealthRules.Judge(new(members, [.. members.Select(member => ledger.Sites.Await(ledger.Client(node).StatusOf(member)))]));
    }

    private static void Run(Action<LeasedLedger> script) => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: 1, static _ => "akka.smr.site.lease { duration = 3 s, max-drift = 100 ms }");
        var sites = ledger.Sites;
        ThirdSite.Await(sites, static state => state.IsSettled);
        world.Network.Across(East, [.. West, .. sites.Third]).Partition();
        sites.Await(sites.Site("w1").Promote(new PromotionOptions()));
        ledger.Serve("w1");
        sites.RunFor(3);
        script(ledger);
    });
}
