using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>One replica of a standby has the primary's snapshot, but not the events before it.</summary>
public sealed class UncopiedEventsTests
{
    private const string Settings =
        $"{Alone}\n" + "akka.smr { site.retain-for = 0 s, group.raft { snapshot-after-entries = 20, trailing-entries = 5 } }";

    private static readonly PromotionOptions Forced = Confirmed with { AcceptInconsistentCut = true };

    [Fact]
    public void Promotion_keeps_the_events_that_the_only_replica_has_copied() => RunStopped(5, sites =>
    {
        var missing = StartCopying(sites);
        sites.Until(() => sites["w1"].Status(), status => status.MissingEvents < missing - 2);
        sites.Crash(East);
        sites.Start("w2");
        sites.AwaitRole(["w1", "w2"], SiteRole.Standby);

        Assert.Equal([Notes], sites.Await(sites.Site("w1").Promote(Forced)).GroupsLackingEvents);

        Assert.Equal(1, ((Recovery.Note)sites.Await(sites["w1"].ReadEvents(0))[0].Event).Number);
    }, Settings);

    [Fact]
    public void Promotion_waits_for_the_events_while_the_primary_answers() => RunStopped(5, sites =>
    {
        StartCopying(sites);
        sites.Start("w2");

        Assert.Empty(sites.Await(sites.Site("w1").Promote(Forced)).GroupsLackingEvents);

        sites.Until(() => sites["w1"].Status(), static status => status is { IsCountingEvents: false, MissingEvents: 0 });
    }, Settings);

    [Theory]
    [InlineData("restart")]
    [InlineData("empty second replica")]
    public void Standby_without_older_events_is_copying_and_its_promotion_warns(string change) => RunStopped(
        5,
        sites =>
        {
            StartCopying(sites);
            sites.Crash(East);
            sites.World.RunFor(TimeSpan.FromSeconds(2));

            if (change == "restart")
                sites.Crash("w1");
            sites.World["w1"].Disk.ReadLatency = Latency.Of(TimeSpan.FromSeconds(1));
            sites.Start(change == "restart" ? "w1" : "w2");
            sites.AwaitRole(["w1"], SiteRole.Standby);
            var answers = Enumerable.Range(0, 80).Select(_ =>
            {
                sites.World.RunFor(TimeSpan.FromMilliseconds(500));
                return sites.Site("w1").Status();
            });

            var loaded = sites.Await(Task.WhenAll(answers)).SelectMany(static status => status.Groups)
                .Where(static group => group.AppliedIndex > 0).Select(static group => group.IsCopying);
            Assert.Equal([true], loaded.Distinct());
            Assert.Contains("published events", string.Join(' ', sites.Await(sites.Site("w1").InspectPromotion()).Warnings));
            if (change == "restart")
                return;

            sites.World["w1"].Disk.ReadLatency = Latency.Of(TimeSpan.FromMilliseconds(1));
            Assert.Contains("published events", string.Join(' ', sites.Await(sites.Site("w1").Promote(Forced)).Warnings));
        },
        Settings);

    /// <summary>Returns the number of events that w1 lacks.</summary>
    private static long StartCopying(SiteWorld sites)
    {
        sites.Start(East);
        sites.Write("e1", 1, 70, padding: 30_000);
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(150)));
        sites.Start("w1");
        return sites.Until(() => sites["w1"].Status(), static status => status.MissingEvents > 0).MissingEvents;
    }
}
