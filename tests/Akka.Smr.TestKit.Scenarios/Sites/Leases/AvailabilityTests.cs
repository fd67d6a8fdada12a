using System.Text.Json;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>The primary's service under a lease while the other sites fail, and the operator's calls.</summary>
[Trait("Category", "Slow")]
public sealed class AvailabilityTests
{
    private static readonly Func<string, string> ShortLease = static _ => "akka.smr.site.lease { duration = 3 s, max-drift = 100 ms }";

    [Fact]
    public void Primary_stops_only_without_both_other_sites_says_why_and_resumes() => Run(ledger =>
    {
        var (sites, world) = (ledger.Sites, ledger.Sites.World);
        ledger.Load("e1");
        sites.Crash(["t1", "w3"]);
        sites.RunFor(8);
        Assert.True(ledger.Increment("e2").IsDone);
        Assert.Contains(Problems(sites, "w1"), static text => text.Contains("The third site (akka.tcp://sim@t1", StringComparison.Ordinal));
        Assert.DoesNotContain(sites.Warnings, static line => line.Text.Contains("The site's lease", StringComparison.Ordinal));

        sites.Crash(["w2"]);
        sites.RunFor(3);
        var (stoppedAt, count) = (world.Now, ledger.Read("e2", ReadConsistency.Local));
        foreach (var result in new[] { ledger.Increment("e2"), ledger.Read("e2"), ledger.Read("e3", ReadConsistency.Lease) })
        {
            Assert.Equal((SmrOutcome.Rejected, SmrRejection.Unavailable), (result.Outcome, result.Rejection));
            Assert.StartsWith("The site's lease", result.Detail, StringComparison.Ordinal);
        }

        var bounded = ledger.Client("e2").Query<long>(new LeasedLedger.Get(), ReadBound.AtLeast(count.Index));
        Assert.True(count.IsDone);
        Assert.Equal(count.Value, sites.Await(bounded).Value);
        Assert.Contains(Problems(sites, "e1"), static text => text.Contains("The site's lease", StringComparison.Ordinal));
        Assert.Single(sites.Warnings, static line => line.Node == "e1" && line.Text.Contains("The site's lease", StringComparison.Ordinal));
        Assert.Empty(ledger.KindsAfter(stoppedAt, East));

        sites.Start("t1");
        sites.Until(() => ledger.KindsAfter(stoppedAt, East).Length == 5);

        // The messages and effects of the timers that fired meanwhile follow.
        var fired = (int)((world.Now - stoppedAt).TotalSeconds * 2) - 1;
        sites.RunFor(1);
        foreach (var kind in new[] { "message", "effect" })
            Assert.InRange(ledger.Outputs.Count(output => output.At > stoppedAt && output.Kind == kind), fired, fired + 10);
    });

    [Fact]
    public void Leader_that_reaches_only_its_own_site_serves_under_the_lease_of_another_node() => Run(ledger =>
    {
        var sites = ledger.Sites;
        var leader = sites.Await(ledger.Client("e1").Status()).Leader!;
        sites.World.Network.Across([leader], [.. West, .. sites.Third]).Partition();
        sites.RunFor(6);
        Assert.True(ledger.Increment(leader).IsDone);

        // The nodes do not keep each other's leases alive.
        sites.World.Network.Across(East, [.. West, .. sites.Third]).Partition();
        sites.RunFor(3);
        Assert.All(East, node => Assert.False(ledger.Read(node).IsDone));
    });

    [Fact]
    public void Promotion_without_the_third_site_needs_the_confirmation_and_then_serves_alone() => Run(ledger =>
    {
        var sites = ledger.Sites;
        Assert.Equal(TimeSpan.FromSeconds(3), sites.Await(sites.Site("w1").InspectPromotion()).LeaseWait);
        sites.Crash([.. East, "t1"]);

        Assert.Null(sites.Await(sites.Site("w1").InspectPromotion()).LeaseWait);
        var refused = Assert.Throws<SmrRejectedException>(() => sites.Await(sites.Site("w1").Promote(new PromotionOptions())));
        Assert.Contains("The third site", refused.Message, StringComparison.Ordinal);
        Assert.Equal(SiteRole.Standby, sites.Site("w1").Role);

        sites.Promote();
        sites.RunFor(5);
        Assert.True(ledger.Increment("w2").IsDone);

        // With a standby it needs the lease again.
        Array.ForEach(East, sites.Start);
        sites.AwaitRoles(SiteRole.Halted, SiteRole.Primary);
        sites.Await(sites.Site("e1").Rejoin(discardLostCommands: true));
        sites.AwaitRoles(SiteRole.Standby, SiteRole.Primary);
        Assert.True(ledger.Increment("w2").IsDone);
        sites.Crash(East);
        sites.RunFor(3);
        Assert.Equal(SmrRejection.Unavailable, ledger.Increment("w2").Rejection);
    });

    [Fact]
    public void Promotion_needs_the_confirmation_if_the_primary_has_no_lease_in_its_settings() => SimulatedWorld.Run(1, world =>
    {
        var sites = new LeasedLedger(world, 1, static node => East.Contains(node) ? "akka.smr.site.lease.members = []" : "").Sites;
        Assert.Contains(Problems(sites, "w1"), static text => text.Contains("is not set on e1, e2, e3", StringComparison.Ordinal));
        world.Network.Across(East, West).Partition();

        var refused = Assert.Throws<SmrRejectedException>(() => sites.Await(sites.Site("w1").Promote(new PromotionOptions())));

        Assert.Contains("have not agreed on a lease", refused.Message, StringComparison.Ordinal);
        Assert.Equal(SiteRole.Standby, sites.Site("w1").Role);
    });

    [Fact]
    public void Interrupted_promotion_waits_again_for_the_longer_lease_of_the_primary() => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, 1, static node => $"akka.smr.site.lease.duration = {(East.Contains(node) ? 20 : 4)} s");
        var sites = ledger.Sites;
        sites.Crash(East);
        _ = sites.Site("w1").Promote(new PromotionOptions());
        ThirdSite.Await(sites, static state => state.Record?.Primary == "west");
        world["w1"].Crash();
        sites.Start("w1");

        Assert.Equal(TimeSpan.FromSeconds(20), sites.Await(sites.Site("w2").InspectPromotion()).LeaseWait);
        sites.Await(sites.Site("w2").Promote(new PromotionOptions()));
        ledger.Serve("w1");
    });

    [Fact]
    public void Switch_over_and_back_passes_the_lease_on_without_a_wait_and_renewals_write_nothing() => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, 1, static _ => "akka.smr.site.lease.duration = 20 s");
        var sites = ledger.Sites;
        ThirdSite.Await(sites, static state => state.IsSettled);
        foreach (var (from, to) in new[] { (East, West), (West, East) })
        {
            sites.Await(sites.Site(to[0]).SwitchOver());
            Assert.True(ledger.Increment(to[1]).IsDone);
            sites.RunFor(2);
            Assert.True(ThirdSite.Read(sites) is { IsSettled: true } state && state.Record!.Primary[0] == to[0][0]);

            // The third site alone now renews it.
            var index = sites.Await(ThirdSite.Client(sites).Status()).CommitIndex;
            sites.Crash(from);
            sites.RunFor(22);
            Assert.True(ledger.Increment(to[2]).IsDone);
            Assert.InRange(sites.Await(ThirdSite.Client(sites).Status()).CommitIndex, index, index + 1);
            Array.ForEach(from, sites.Start);
            sites.RunFor(5);
        }

        Assert.DoesNotContain(sites.Warnings, static line => line.Text.Contains("The site's lease", StringComparison.Ordinal));
    });

    [Fact]
    public void Third_site_stores_only_the_members_that_version_1_1_knows() => Run(static ledger =>
    {
        var sites = ledger.Sites;
        sites.Crash(East);

        sites.Await(sites.Site("w1").Promote(new PromotionOptions()));

        ThirdSite.Await(sites, static state => state.Record is { Primary: "west", IsFinished: true });
        Assert.Subset(
            new HashSet<string> { "Term", "Primary", "Change", "FirstTerm", "IsComplete", "IsFinished", "IsRejoined", "DiscardEpoch" },
            JsonSerializer.SerializeToElement(ThirdSite.Read(sites).Record).EnumerateObject().Select(static one => one.Name).ToHashSet());
    });

    [Fact]
    public void Switch_over_works_while_the_third_site_is_down() => Run(ledger =>
    {
        ledger.Sites.Crash(["t1"]);
        ledger.Sites.RunFor(4);
        ledger.Sites.Await(ledger.Sites.Site("w1").SwitchOver());
        ledger.Sites.RunFor(4);
        Assert.True(ledger.Increment("w2").IsDone);
    });

    [Fact]
    public void Node_that_is_in_no_site_and_not_in_the_members_of_the_lease_does_not_start() => SimulatedWorld.Run(1, static world =>
    {
        var node = world.AddNode("t2", Configuration.ConfigurationFactory.ParseString(
            """akka.smr.site.lease.members = ["t1=akka.tcp://sim@t1:2552"]""").WithFallback(SimulatedGroup.NodeSettings));

        var failure = Assert.Throws<Configuration.ConfigurationException>(() => Smr.Get(node.Start()));

        Assert.Contains("lease.members does not list this node, akka.tcp://sim@t2:2552", failure.Message, StringComparison.Ordinal);
    });

    private static IReadOnlyList<string> Problems(SimulatedSites sites, string node) => sites.Await(sites.Site(node).Status()).Problems;

    private static void Run(Action<LeasedLedger> script) => SimulatedWorld.Run(1, world =>
    {
        var ledger = new LeasedLedger(world, thirdSiteNodes: 1, ShortLease);
        ThirdSite.Await(ledger.Sites, static state => state.IsSettled);
        script(ledger);
    });
}
