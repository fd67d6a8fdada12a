using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.Deployment;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>The operator's step after two of the three sites are lost.</summary>
[Trait("Category", "Slow")]
public sealed class LostSitesTests : IDisposable
{
    private readonly string _backup = Path.GetTempFileName();

    public void Dispose() => File.Delete(_backup);

    [Fact]
    public void Empty_site_that_the_third_site_halts_restores_after_the_step_that_its_status_names() => Run(it =>
    {
        var sites = it.Sites;
        sites.Crash(East);
        Assert.Null(it.TryPromote());
        using var backup = new MemoryStream();
        sites.Await(it.Ledger.Client("w1").Backup(backup));
        File.WriteAllBytes(_backup, backup.ToArray());
        var count = it.Ledger.Read("w1").Value;
        sites.Crash(West);
        it.Deploy(East, $"akka.smr.groups.ledger.restore-from = \"{_backup.Replace('\\', '/')}\"", wiped: true);
        sites.Until(() => East.All(node => sites.Site(node).Role == SiteRole.Halted));
        Assert.Contains("bootstrap-alone = on, and call SiteClient.Promote", it.Problems("e1"), StringComparison.Ordinal);
        Assert.NotNull(sites.Await(sites.Site("e1").InspectPromotion()).Obstacle);

        it.Deploy(East, "akka.smr.site.bootstrap-alone = on");
        Assert.Throws<SmrRejectedException>(() => sites.Promote("e1"));
        sites.Await(sites.Site("e1").Promote(new PromotionOptions { OtherSiteIsStopped = true, AcceptInconsistentCut = true }));
        it.Ledger.Serve("e2");
        Assert.Equal(count + 1, it.Ledger.Read("e1").Value);

        it.Deploy(West, "", wiped: true);
        AssertRejoinRestoresTheLease(it);
    });

    [Fact]
    public void Primary_that_has_lost_both_other_sites_serves_after_the_step_that_its_status_names() => Run(static it =>
    {
        var sites = it.Sites;
        sites.Crash([.. West, "t1"]);
        it.Deploy(East, LeaseAt("t2"));
        Assert.False(it.Ledger.Increment("e1").IsDone);
        Assert.Contains("If both are lost, call SiteClient.Promote", it.Problems("e1"), StringComparison.Ordinal);
        Assert.Contains("keeps all its data", it.TryPromote("e1"), StringComparison.Ordinal);

        sites.Promote("e1");
        Assert.Equal(2, it.Ledger.Increment("e2").Value);

        it.Deploy(West, LeaseAt("t2"));
        AssertRejoinRestoresTheLease(it);
    });

    private static void AssertRejoinRestoresTheLease(Deployment it)
    {
        it.Sites.AwaitRoles(SiteRole.Primary, SiteRole.Halted);
        it.Sites.Await(it.Sites.Site("w1").Rejoin(discardLostCommands: true));
        var count = it.Ledger.Increment("e1").Value;
        it.Sites.RunFor(6);
        Assert.Equal("", it.Problems());
        it.CutOff(East);
        Assert.Null(it.TryPromote());
        Assert.Equal(count + 1, it.Ledger.Read("w1").Value);
    }
}
