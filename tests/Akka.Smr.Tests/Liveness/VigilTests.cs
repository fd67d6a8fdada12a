using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Liveness;
using Xunit;

namespace Akka.Smr.Tests.Liveness;

/// <summary>
/// Tests the notifications that quiesced replicas get about their leaders. The node's liveness actor probes itself in place of a second
/// node.
/// </summary>
public sealed class VigilTests : Akka.TestKit.Xunit2.TestKit
{
    private static readonly SmrSettings Quick = new() { PulseInterval = TimeSpan.FromMilliseconds(10), PulseTimeout = TimeSpan.FromMilliseconds(30) };
    private static readonly SmrSettings Patient = Quick with { PulseTimeout = TimeSpan.FromMinutes(1) };

    public VigilTests()
        : base(ConfigurationFactory.ParseString("akka.test.single-expect-default = 30 s\nakka.actor.serialize-messages = on").WithFallback(SmrSettings.Reference))
    {
    }

    private Address Own => ((ExtendedActorSystem)Sys).Provider.DefaultAddress;

    [Fact]
    [Hazard(74)]
    public void A_node_that_lives_and_leads_a_group_no_more_says_so()
    {
        var vigil = Begin(Patient);
        vigil.Tell(new Leads("bank", 7), TestActor);
        vigil.Tell(new WatchQuiescedLeader("bank", 7, Own), TestActor);
        vigil.Tell(new WatchQuiescedLeader("shop", 3, Own), TestActor);

        // The node leads "bank" but has never led "shop".
        Assert.Equal(3, ExpectMsg<LeaderIsGone>().Term);
        vigil.Tell(new UnwatchQuiescedLeader("shop"), TestActor);
        vigil.Tell(new LeadsNoMore("bank"), TestActor);
        Assert.Equal(7, FishForMessage<LeaderIsGone>(gone => gone.Term != 3).Term);
    }

    [Fact]
    [Hazard(74)]
    public void To_lead_in_another_term_is_not_to_lead_in_this_one()
    {
        var vigil = Begin(Patient);
        vigil.Tell(new WatchQuiescedLeader("bank", 7, Own), TestActor);
        vigil.Tell(new Leads("bank", 8), TestActor);

        Assert.Equal(7, ExpectMsg<LeaderIsGone>().Term);
    }

    [Fact]
    public void A_node_that_does_not_answer_is_held_for_lost()
    {
        Begin(Quick).Tell(new WatchQuiescedLeader("bank", 7, Address.Parse("akka://elsewhere")), TestActor);

        Assert.Equal(7, ExpectMsg<LeaderIsGone>().Term);
    }

    [Fact]
    public void Who_asks_with_a_list_that_is_not_known_is_asked_for_it()
    {
        var vigil = Begin(Patient);
        vigil.Tell(new Leads("bank", 7), TestActor);

        vigil.Tell(new LivenessProbe(12, []), TestActor);
        Assert.Equal(0, ExpectMsg<PulseAnswer>().List);
        vigil.Tell(new LivenessProbe(12, [new GroupTerm("bank", 7), new GroupTerm("shop", 1)]), TestActor);
        Assert.Equal(["shop"], ExpectMsg<PulseAnswer>().Gone);
        vigil.Tell(new LivenessProbe(12, []), TestActor);
        Assert.Equal((12, 1), ExpectMsg<PulseAnswer>() is var answer ? (answer.List, answer.Gone.Count) : default);
        vigil.Tell(new LivenessProbe(13, []), TestActor);
        Assert.Equal(0, ExpectMsg<PulseAnswer>().List);
    }

    private IActorRef Begin(SmrSettings settings) => ((ExtendedActorSystem)Sys).SystemActorOf(NodeLivenessActor.Props(settings), GroupPaths.Vigil);
}
