using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>One replica of a standby has the primary's snapshot, but not the events before it.</summary>
public sealed class UncopiedEventsTests
{
    [Theory]
    [InlineData("restart")]
    [InlineData("empty second replica")]
    public void Standby_without_older_events_is_copying_and_its_promotion_warns(string change) => RunStopped(
        5,
        sites =>
        {
            sites.Start(East);
            sites.Write("e1", 1, 70, padding: 30_000);
            sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(150)));
            sites.Start("w1");
            sites.Until(() => sites["w1"].Status(), static status => status.MissingEvents > 0);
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
            var options = new PromotionOptions { OtherSiteIsStopped = true, AcceptInconsistentCut = true };
            Assert.Contains("published events", string.Join(' ', sites.Await(sites.Site("w1").Promote(options)).Warnings));
        },
        $"{Alone}\n" + "akka.smr { site.retain-for = 0 s, group.raft { snapshot-after-entries = 20, trailing-entries = 5 } }");
}
