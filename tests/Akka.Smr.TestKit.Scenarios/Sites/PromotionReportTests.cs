using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The indexes that a promotion without a cut reports must separate the kept commands from the lost ones.</summary>
public sealed class PromotionReportTests
{
    private static readonly PromotionOptions WholeLogs = Confirmed with { AcceptInconsistentCut = true };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Repeated_call_reports_the_index_that_the_first_one_has_kept(bool restarts) => RunWithoutCut((sites, kept) =>
    {
        sites.Link.Partition();
        var lost = sites.Write("e1", 4, 1);
        sites.Crash(East);
        sites.AwaitCanceled(sites.Site("w1").Promote(WholeLogs, new StopAt("taking commands.")));

        // The second of these calls finds the promotion finished.
        foreach (var node in West[1..])
        {
            if (restarts)
            {
                sites.Crash(West);
                sites.Start(West);
                sites.World.RunFor(TimeSpan.FromSeconds(10));
            }

            Assert.InRange(Assert.Single(sites.Await(sites.Site(node).Promote(WholeLogs)).Groups).Index, kept, lost - 1);
        }
    });

    [Fact]
    public void Commands_of_a_replica_that_crashes_during_the_call_are_reported_as_lost() => RunWithoutCut((sites, kept) =>
    {
        sites.Crash("w1", "w2");
        var lost = sites.Write("e1", 4, 1);
        sites.World.RunFor(TimeSpan.FromSeconds(20));
        sites.Crash(East);
        sites.Start("w1", "w2");
        sites.AwaitRole(West, SiteRole.Standby);
        sites.Until(() => sites.Site("w1").InspectPromotion(), plan => plan is { Obstacle: null, Groups: [var one] } && one.Index >= lost);
        var step = new LastStep();
        var call = sites.Site("w1").Promote(WholeLogs, step);
        sites.World.RunUntil(() => step.Text.Contains("founding", StringComparison.Ordinal), Long);

        sites.Crash("w3");

        Assert.InRange(Assert.Single(sites.Await(call).Groups).Index, kept, lost - 1);
        Assert.Equal([1, 2, 3], sites.Read("w1"));
    });

    /// <summary>The standby lacks one of the primary's groups. The script gets the index of the last note, which it has copied.</summary>
    private static void RunWithoutCut(Action<SiteWorld, long> script) => RunStopped(9, sites =>
    {
        sites.Start(West);
        sites.Groups = [Notes, Copies];
        sites.Start(East);
        sites.Groups = [Notes];
        var index = sites.Write("e1", 1, 3);
        sites.World.RunFor(TimeSpan.FromSeconds(3));
        script(sites, index);
    });

    private sealed class LastStep : IProgress<string>
    {
        public string Text { get; private set; } = "";

        public void Report(string value) => Text = value;
    }
}
