using Akka.Actor;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.SiteSteps;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>A region whose primary site returns with empty storage.</summary>
[Trait("Category", "Slow")]
[Hazard(102)]
public sealed class WipedSiteRegionTests
{
    [Fact]
    public void Wiped_new_primary_starts_no_empty_region_and_the_halted_site_can_take_over() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world).StartAll();
        BookAll(sites, "e1", 1);
        sites.UntilFollowed(West);
        sites.CrashSite(East);
        sites.Promote(West);
        sites.StartSite(East);
        sites.Until("east halts", () => "", () => sites.NodesOf(East).All(node => sites.On(node).Site.Role == SiteRole.Halted));
        var backup = Assert.Throws<SmrRejectedException>(() => world.RunUntil(sites.On("e1").Region(Orders).Backup(Stream.Null), Long));
        Assert.Equal(SmrRejection.NotPrimary, backup.Reason);

        sites.CrashSite(West);
        sites.NodesOf(West).ToList().ForEach(node => sites.Start(node, wiped: true));
        world.RunFor(TimeSpan.FromSeconds(10));

        var refused = Assert.IsType<Status.Failure>(sites.Ask("w1", Orders, Ids[0], new Book(9, 0)));
        Assert.Contains("does not bootstrap region:orders again", refused.Cause.Message, StringComparison.Ordinal);
        sites.CrashSite(West);
        sites.Operate(East, static site => site.Promote(Confirmed with { AcceptInconsistentCut = true }));
        BookAll(sites, "e2", 2);
        sites.StartSite(West);
        sites.Until("west halts", () => "", () => sites.NodesOf(West).All(node => sites.On(node).Site.Role == SiteRole.Halted));
        sites.Operate(West, static site => site.Rejoin(discardLostCommands: true));
        AssertLocalReads(sites, West, [1, 2]);
    });

    [Fact]
    public void Halted_site_without_data_restores_a_region_after_its_promotion() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 1, more: "replicas = 1").StartAll();
        sites.CrashSite(East);
        sites.Promote(West);
        BookAll(sites, "w1", 1);
        using var backup = new MemoryStream();
        world.RunUntil(sites.On("w1").Region(Orders).Backup(backup), Long);
        var file = Path.GetTempFileName().Replace('\\', '/');
        try
        {
            File.WriteAllBytes(file, backup.ToArray());
            world["e1"].Reconfigure($"akka.smr {{ site.bootstrap-alone = on, region.restore-from = \"{file}\" }}");
            sites.Start("e1", wiped: true);
            sites.Until("east halts", () => "", () => sites.On("e1").Site.Role == SiteRole.Halted);
            sites.CrashSite(West);

            sites.Operate(East, static site => site.Promote(Confirmed with { AcceptInconsistentCut = true }));

            BookAll(sites, "e1", 2);
            sites.Operate(East, static site => site.Resume());
            AssertLocalReads(sites, East, [1, 2]);
        }
        finally
        {
            File.Delete(file);
        }
    });
}
