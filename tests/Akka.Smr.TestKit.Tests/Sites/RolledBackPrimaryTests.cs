using Akka.Smr.Raft.Tests;
using Akka.Smr.TestKit.Tests.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

/// <summary>The primary starts from old copies of its volumes while the standby is down.</summary>
[Hazard(101)]
public sealed class RolledBackPrimaryTests
{
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Standby_keeps_its_data_if_the_primary_has_compacted_past_it_and_can_be_promoted(bool reusesTerm) => Run(
        1,
        sites =>
        {
            sites.Write("e1", 1, 1);
            sites.World.RunFor(Settling);
            var images = East.Select(node => new DiskImage(sites.World[node])).ToList();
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

    private static void Restart(SiteWorld sites)
    {
        sites.Crash(East);
        sites.Start(East);
    }
}
