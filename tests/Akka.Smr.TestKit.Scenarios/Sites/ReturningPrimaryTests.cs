using Akka.Actor;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Sites;
using Akka.Smr.TestKit.Scenarios.Recovery;
using Xunit;
using static Akka.Smr.TestKit.Scenarios.Sites.SiteWorld;

namespace Akka.Smr.TestKit.Scenarios.Sites;

/// <summary>An old primary starts, and hears from a node that has missed the promotion before it hears from the others.</summary>
public sealed class ReturningPrimaryTests
{
    // The timeout, after which a running node of its site is enough for a primary, outlasts the partition and the reconnection.
    [Theory]
    [InlineData("w3", false)]
    [InlineData("e3", false)]
    [InlineData("w3", true)]
    public void Node_that_has_missed_the_promotion_does_not_confirm_the_old_primary(string stale, bool sendsRequest) => Run(1, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        var promoted = West.Except([stale]).ToList();
        sites.Crash([.. East.Except([stale])]);
        sites.World.Network.Across([stale], promoted).Partition();
        sites.Await(sites.Site("w1").Promote(Confirmed));

        var late = sites.World.Network.Across(["e1", "e2"], promoted).Partition();
        sites.Start("e1", "e2");
        var write = sites["e1"].Execute<int>(new Note(2));
        sites.World.RunFor(TimeSpan.FromSeconds(1));
        if (sendsRequest)
        {
            SiteActor.At(sites.World[stale].System, SimulatedGroup.AddressOf("e1"))
                .Tell(new SiteRequest(1, SiteStep.Update, SiteRecord.Initial("east")), ActorRefs.NoSender);
        }

        sites.World.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(SiteRole.Starting, sites.Site("e1").Role);
        late.Heal();

        sites.AwaitRole(["e1", "e2"], SiteRole.Halted);
        Assert.False(sites.Await(write).IsDone);
    }, "akka.smr.site.timeout = 5 s");

    [Fact]
    public void Slow_read_of_the_stored_role_does_not_use_up_the_wait_for_the_other_site() => Run(3, sites =>
    {
        sites.Write("e1", 1, 1);
        sites.AwaitNotes(West, [1]);
        sites.Crash(East);
        sites.Await(sites.Site("w1").Promote(Confirmed));
        sites.Link.Delay(Latency.Of(TimeSpan.FromMilliseconds(150))).Partition();
        sites.Start("e1");
        sites.World["e1"].Disk.Stall();
        sites.World.RunFor(TimeSpan.FromSeconds(2.9));

        sites.World["e1"].Disk.Resume();
        sites.Link.Heal();

        sites.World.RunUntil(() => sites.Site("e1").Role != SiteRole.Starting, Long);
        Assert.Equal(SiteRole.Halted, sites.Site("e1").Role);
    });
}
