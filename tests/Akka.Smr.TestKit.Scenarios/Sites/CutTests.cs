using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>The cuts that a standby applies are consistent across groups, and cost the primary little.</summary>
public sealed class CutTests
{
    /// <summary>
    /// The node that takes the cut is close to one leader and far from the other. A writer that is close to both fits several commands
    /// between the arrivals of a request at the two leaders.
    /// </summary>
    [Fact]
    public void Cut_never_includes_a_command_without_the_one_that_was_acknowledged_before_it_in_another_group() => Run(
        1,
        sites =>
        {
            Lead(sites, Notes, "e1");
            Lead(sites, Copies, "e2");
            sites.World.Network.Between("e1", "e2").Delay(Latency.Of(TimeSpan.FromMilliseconds(20)));
            sites.AwaitCaughtUp("w1");
            var (number, cuts) = (0, new HashSet<(int Notes, int Copies)>());

            for (var round = 0; round < 6; round++)
            {
                for (var end = sites.World.Now + TimeSpan.FromMilliseconds(400); sites.World.Now < end; number++)
                    sites.Write("e3", number, 1, group: number % 2 == 0 ? Notes : Copies);
                sites.Link.Partition();
                sites.World.RunFor(TimeSpan.FromMilliseconds(500));
                cuts.Add((sites.Read("w1", ReadConsistency.Local).Length, sites.Read("w1", ReadConsistency.Local, Copies).Length));
                sites.Link.Heal();
                sites.AwaitCaughtUp("w1");
            }

            Assert.Equal(6, cuts.Count);
            Assert.All(cuts, static cut => Assert.InRange(cut.Notes - cut.Copies, 0, 1));
        },
        "",
        Notes,
        Copies);

    [Fact]
    public void Group_without_a_leader_stops_the_cuts_but_pauses_no_other_group() => Run(
        2,
        sites =>
        {
            Lead(sites, Notes, "e1");
            sites.AwaitCaughtUp("w1");
            foreach (var node in East[1..])
                Smr.Get(sites.World[node].System).Running(Copies).StopReplica([]);
            sites.World.RunFor(TimeSpan.FromSeconds(3));

            var slowest = TimeSpan.Zero;
            for (var (number, end) = (0, sites.World.Now + TimeSpan.FromSeconds(3)); sites.World.Now < end; number++)
            {
                var start = sites.World.Now;
                Assert.True(sites.Await(sites["e1"].Execute<int>(new Note(number))).IsDone);
                slowest = sites.World.Now - start > slowest ? sites.World.Now - start : slowest;
                sites.World.RunFor(TimeSpan.FromMilliseconds(20));
            }

            Assert.True(slowest < sites.Site("e1").Settings.MaxPause / 2, $"In virtual time, a write took {slowest}.");
            sites.AwaitStatus("w1", static status => status.Problems.Any(
                static problem => problem.Contains("no leader has answered for copies", StringComparison.Ordinal)));
            Assert.Empty(sites.Read("w1", ReadConsistency.Local));
        },
        "",
        Notes,
        Copies);

    private static void Lead(SiteWorld sites, string group, string node)
    {
        sites.Read(node, group: group);
        sites.Until(() => sites[node, group].TransferLeadership(node), static result => result.IsDone);
    }
}
