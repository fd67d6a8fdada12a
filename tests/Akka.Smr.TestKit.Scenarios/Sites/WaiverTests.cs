using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>Old members miss the rejoin of their site, and return when it is the primary again.</summary>
public sealed class WaiverTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Old_majority_keeps_the_commands_that_it_acknowledges_after_its_site_is_promoted(bool restarts) => Run(1, sites =>
    {
        RejoinWithout(sites, "e1", "e2");
        sites.Groups = [];
        sites.Start("e1");
        sites.AwaitRole(["e1"], SiteRole.Standby);
        sites.Await(sites.Site("e3").Promote(Confirmed));
        sites.Groups = [Notes];
        var link = sites.World.Network.Across(["e1", "e2"], ["e3"]).Partition();
        sites.Crash("e1");
        sites.Start("e1", "e2");
        sites.Write("e2", 9, 1);
        if (restarts)
        {
            sites.Crash("e1", "e2");
            sites.Start("e1", "e2");
        }

        link.Heal();
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.All(["e1", "e2"], node => Assert.False(Add(sites, node).IsDone));
        Assert.Contains("lacks its entries", sites.Await(sites["e2"].Status()).Fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Old_member_that_has_had_no_leader_since_the_rejoin_joins_without_a_further_call() => Run(2, sites =>
    {
        RejoinWithout(sites, "e1");
        sites.Await(sites.Site("e3").Promote(Confirmed));
        sites.Start("e1");
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        Assert.Null(Add(sites, "e1").Detail);

        sites.AwaitNotes(["e1"], [1, 3]);
    });

    /// <summary>Promotes west, which loses note 2, and lets the other nodes of east follow it.</summary>
    private static void RejoinWithout(SiteWorld sites, params string[] down)
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes([.. East, .. West], [1]);
        sites.Link.Partition();
        sites.Write("e1", 2, 1);
        sites.AwaitNotes(East, [1, 2]);
        sites.Crash(East);
        sites.Link.Heal();
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Write("w1", 3, 1);
        var up = East.Except(down).ToArray();
        sites.Start(up);
        sites.AwaitRole(up, SiteRole.Halted);
        sites.Await(sites.Site("e3").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(up, [1, 3]);
    }

    private static SmrResult<bool> Add(SiteWorld sites, string node) =>
        sites.Await(sites["e3"].AddMember(node, SimulatedGroup.AddressOf(node)));
}
