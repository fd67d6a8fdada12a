using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The primary starts from old copies of its volumes while the standby is down.</summary>
[Hazard(101)]
public sealed class RolledBackPrimaryTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Standby_keeps_its_data_if_the_primary_has_compacted_past_it_and_can_be_promoted(bool reusesTerm) => Run(
        1,
        sites =>
        {
            sites.Write("e1", 1, 1);
            sites.World.RunFor(Settling);
            var images = TakeImages(sites);
            if (reusesTerm)
                Restart(sites);
            sites.Write("e1", 2, 2);
            sites.AwaitNotes(West, [1, 2, 3]);
            sites.Crash([.. East, .. West]);

            images.ForEach(static image => image.Restore());
            sites.Start(East);
            sites.Write("e1", 10, 20);
            Restart(sites);
            sites.Write("e1", 30, 1);
            sites.World.RunFor(Settling);
            Assert.All(East, node => Assert.True(sites.Await(sites[node].TakeSnapshot()).IsDone));
            sites.Start(West);

            sites.AwaitStatus("w1", static status => status.Problems.Any(
                static problem => problem.Contains("has gone back to an earlier state", StringComparison.Ordinal)));
            sites.World.RunFor(TimeSpan.FromSeconds(20));
            sites.AwaitNotes(West, [1, 2, 3]);

            sites.Crash(East);
            sites.Await(sites.Site("w1").Promote(Confirmed));
            Assert.Equal([1, 2, 3], sites.Read("w2"));
        },
        "akka.smr.group.raft.trailing-entries = 0");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replica_that_has_missed_the_lost_commands_does_not_follow_and_a_promotion_keeps_them(bool reusesTerm) => Run(2, sites =>
    {
        ForkWithoutW1(sites, reusesTerm);
        sites.Link.Partition();
        sites.Start(West);
        sites.World.RunFor(Settling);

        sites.Link.Heal();
        sites.World.RunFor(TimeSpan.FromSeconds(20));

        Assert.Equal([1], sites.Read("w1", ReadConsistency.Local));
        sites.Crash(East);
        sites.Await(sites.Site("w3").Promote(Confirmed));
        Assert.Equal([1, 2, 3], sites.Read("w1"));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Promotion_is_refused_until_the_operator_has_chosen_between_two_histories(bool reusesTerm) => Run(3, sites =>
    {
        ForkWithoutW1(sites, reusesTerm);
        sites.Start("w1");
        sites.AwaitNotes(["w1"], [1, .. Enumerable.Range(10, 8)]);
        sites.Start("w2", "w3");
        sites.World.RunFor(Settling);
        sites.Crash(East);

        Assert.Contains("two histories", sites.Rejection(sites.Site("w3").Promote(Confirmed)), StringComparison.Ordinal);
        Assert.Equal(SiteRole.Standby, sites.Site("w3").Role);

        sites.Crash("w1");
        sites.Await(sites.Site("w3").Promote(Confirmed with { AcceptInconsistentCut = true }));
        Assert.Equal([1, 2, 3], sites.Read("w2"));
    });

    [Fact]
    public void Rejoin_is_refused_and_names_the_nodes_that_have_the_lost_commands() => Run(3, sites =>
    {
        ForkWithoutW1(sites, reusesTerm: false);
        sites.Start("w2", "w3");
        sites.AwaitStatus("w2", static status => status.Problems.Count(
            static problem => problem.Contains("The primary has another entry", StringComparison.Ordinal)) == 2);

        var refusal = sites.Rejection(sites.Site("w2").Rejoin(discardLostCommands: true));

        Assert.Contains("stop w2, w3, wipe their storage", refusal, StringComparison.Ordinal);
    });

    /// <summary>Leaves the standby down. w2 and w3 have the lost numbers 2 and 3, and w1 only what both histories share.</summary>
    private static void ForkWithoutW1(SiteWorld sites, bool reusesTerm)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.World.RunFor(Settling);
        sites.Crash("w1");
        var images = TakeImages(sites);
        if (reusesTerm)
            Restart(sites);
        sites.Write("e1", 2, 2);
        sites.AwaitNotes(["w2", "w3"], [1, 2, 3]);
        sites.World.RunFor(Settling);
        sites.Crash([.. East, "w2", "w3"]);

        images.ForEach(static image => image.Restore());
        sites.Start(East);
        sites.Write("e1", 10, 8);
    }

    /// <summary>The images are from an outage of the link, so a primary starts from them without its standby.</summary>
    private static List<DiskImage> TakeImages(SiteWorld sites)
    {
        sites.Link.Partition();
        sites.AwaitStoredSilence(East);
        var images = East.Select(node => new DiskImage(sites.World[node])).ToList();
        sites.Link.Heal();
        return images;
    }

    private static void Restart(SiteWorld sites)
    {
        sites.Crash(East);
        sites.Start(East);
    }
}
