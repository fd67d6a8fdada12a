using Akka.Smr.Coordination.Keys;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Scenarios.Sites.Leases;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.Leases.SimulatedSites;

namespace Akka.Smr.Coordination.Tests.Simulated;

/// <summary>The coordination store at a standby site, and after a promotion or a switch-over.</summary>
[Trait("Category", "Slow")]
public sealed class StandbyTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Tokens_after_a_promotion_exceed_those_that_the_standby_never_saw(int thirdSiteNodes) => Run(sites =>
    {
        var session = sites.Await(At(sites, "e1").OpenSession());
        sites.Await(At(sites, "e1").Keys.Put("owned", "1", session));
        var watch = At(sites, "w2").Keys.Watch(KeyRange.Prefix("watched")).GetAsyncEnumerator().MoveNextAsync().AsTask();
        sites.RunFor(2);
        sites.World.Network.Across(East, West).Partition();
        var lost = Enumerable.Range(0, 20).Max(number => sites.Await(At(sites, East[number % 3]).Lock($"l{number}").Acquire()).Token);
        sites.Crash(East);

        sites.Await(sites.Site("w1").Promote(new PromotionOptions { OtherSiteIsStopped = thirdSiteNodes == 0 }));

        Assert.NotNull(sites.Await(At(sites, "w3").Keys.Get("owned")));
        Assert.All(West, node => Assert.True(sites.Await(At(sites, node).Lock($"l{node[1]}").Acquire()).Token > lost));
        Assert.Throws<RevisionCompactedException>(() => sites.Await(watch));

        // Sessions expire without Resume.
        sites.RunFor(session.TimeToLive.TotalSeconds + 5);
        Assert.Null(sites.Await(At(sites, "w3").Keys.Get("owned")));
    }, thirdSiteNodes);

    [Fact]
    public void Standby_serves_watches_and_local_reads_and_rejects_the_rest_without_warnings() => Run(sites =>
    {
        var standby = At(sites, "w2");
        var changes = standby.Keys.Watch(KeyRange.Prefix("k")).GetAsyncEnumerator();
        for (var value = 1; value <= 3; value++)
        {
            var next = changes.MoveNextAsync().AsTask();
            sites.RunFor(0.5);
            var revision = sites.Await(At(sites, "e1").Keys.Put("k", $"{value}"));
            Assert.True(sites.Await(next));
            Assert.Equal(revision, changes.Current.Entry.ModRevision);
        }

        Assert.NotNull(sites.Await(standby.Keys.Get("k", new ReadOptions { Consistency = ReadConsistency.Local })));
        Task[] calls =
        [
            standby.OpenSession(), standby.Lock("l").Acquire(), standby.Keys.Put("k", "4"), standby.Keys.Get("k"),
            standby.Keys.Cached(KeyRange.Prefix("k")).Get("k").AsTask(),
        ];
        foreach (var call in calls)
            Assert.Equal(SmrRejection.NotPrimary, Assert.Throws<SmrRejectedException>(() => sites.Await(call)).Reason);
        sites.RunFor(10);
        Assert.Equal("", sites.WarningsOf(West));
    }, more: static _ => "akka.smr.coordination.history.max-revisions = 5000");

    [Fact]
    public void Switch_over_keeps_watches_and_passes_a_lock_on_only_after_its_holder_has_lost_it() => Run(sites =>
    {
        var held = sites.Await(At(sites, "e1").Lock("printer").Acquire());
        var changes = At(sites, "e2").Keys.Watch(KeyRange.Prefix("k")).GetAsyncEnumerator();
        var next = changes.MoveNextAsync().AsTask();
        sites.RunFor(1);

        sites.Await(sites.Site("w1").SwitchOver());

        var revision = sites.Await(At(sites, "w1").Keys.Put("k", "1"));
        Assert.True(sites.Await(next));
        Assert.Equal(revision, changes.Current.Entry.ModRevision);
        Assert.True(sites.Await(At(sites, "w2").Lock("printer").Acquire()).Token > held.Token);
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.Single(sites.Warnings, static line => line.Text.Contains("Session", StringComparison.Ordinal));

        sites.Await(sites.Site("e1").SwitchOver());
        Assert.True(sites.Await(At(sites, "e1").Lock("printer").Acquire()).Token > revision);
    });

    [Fact]
    public void Store_in_local_groups_serves_each_site_separately() => Run(sites =>
    {
        sites.Await(At(sites, "e1").Lock("singleton").Acquire());
        var held = sites.Await(At(sites, "w1").Lock("singleton").Acquire());

        // It needs no site lease either.
        sites.World.Network.Across(East, West, sites.Third).Partition();
        sites.RunFor(12);
        sites.Await(At(sites, "e1").Keys.Put("k", "1"));
        Assert.False(held.Lost.IsCancellationRequested);
    }, thirdSiteNodes: 1, static _ => "akka.smr.site.local-groups = [coordination]");

    private static Coordination At(SimulatedSites sites, string node) => Coordination.Get(sites.World[node].System);

    private static void Run(Action<SimulatedSites> script, int thirdSiteNodes = 0, Func<string, string>? more = null) =>
        SimulatedWorld.Run(1, world =>
        {
            var sites = new SimulatedSites(world, "coordination", static node => Coordination.Get(node.System), thirdSiteNodes, more);
            sites.RunFor(5);
            script(sites);
        });
}
