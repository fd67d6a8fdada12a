using Xunit;
using static Akka.Smr.TestKit.Tests.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Tests.Sites;

/// <summary>Mistakes of operators, and faults at unlucky moments.</summary>
public sealed class SiteMistakeTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    [InlineData(450)]
    [InlineData(550)]
    [InlineData(650)]
    public void Old_primary_can_be_promoted_if_the_standby_is_lost_during_a_switch_over(int milliseconds) => Run(1, sites =>
    {
        sites.Write("e1", 1, 2);
        sites.AwaitNotes(West, [1, 2]);
        _ = sites.Site("w1").SwitchOver();
        sites.AwaitRole(East, SiteRole.HandingOver);
        sites.World.RunFor(TimeSpan.FromMilliseconds(milliseconds));
        sites.Crash(West);
        sites.World.RunFor(TimeSpan.FromSeconds(5));

        sites.Await(sites.Site("e1").Promote(Confirmed with { AcceptInconsistentCut = true }));

        sites.Write("e2", 3, 1);
        sites.Start(West);
        sites.AwaitRole(West, SiteRole.Halted);
        sites.Await(sites.Site("w1").Rejoin(discardLostCommands: true));
        sites.AwaitNotes(West, [1, 2, 3]);
        sites.World.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(East, sites.Await(sites["e1"].Status()).Members.Select(static member => member.Name).Order());
        sites.Write("e2", 4, 1);
    });
}
