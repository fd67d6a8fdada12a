using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Transport.Liveness;
using Xunit;

namespace Akka.Smr.Tests.Liveness;

/// <summary>
/// Tests the notifications that quiesced replicas get about their leaders. The node's liveness actor probes itself in place of a second
/// node.
/// </summary>
public sealed class NodeLivenessActorTests : ActorSystemTest
{
    private static readonly TimeSpan Election = TimeSpan.FromSeconds(1);
    private static readonly SmrSettings Quick =
        new() { PulseInterval = TimeSpan.FromMilliseconds(10), PulseTimeout = TimeSpan.FromMilliseconds(30) };
    private static readonly SmrSettings LongTimeout = Quick with { PulseTimeout = TimeSpan.FromMinutes(1) };

    public NodeLivenessActorTests()
        : base(
            ConfigurationFactory.ParseString("akka.actor.serialize-messages = on")
                .WithFallback(SmrSettings.Reference))
    {
    }

    private Address Own => ((ExtendedActorSystem)Sys).Provider.DefaultAddress;

    [Fact]
    [Hazard(74)]
    public void Live_node_reports_that_it_no_longer_leads_a_group()
    {
        var liveness = StartLiveness(LongTimeout);
        liveness.Tell(new LeadershipGained("bank", 7), TestActor);
        liveness.Tell(new WatchQuiescedLeader("bank", 7, Own, Election), TestActor);
        liveness.Tell(new WatchQuiescedLeader("shop", 3, Own, Election), TestActor);

        // The node leads "bank" but has never led "shop".
        Assert.Equal(3, ExpectMsg<QuiescedLeaderLost>().Term);
        liveness.Tell(new UnwatchNodes("shop"), TestActor);
        liveness.Tell(new LeadershipEnded("bank"), TestActor);
        Assert.Equal(7, FishForMessage<QuiescedLeaderLost>(gone => gone.Term != 3).Term);
    }

    [Fact]
    [Hazard(74)]
    public void Leadership_in_another_term_counts_as_lost()
    {
        var liveness = StartLiveness(LongTimeout);
        liveness.Tell(new WatchQuiescedLeader("bank", 7, Own, Election), TestActor);
        liveness.Tell(new LeadershipGained("bank", 8), TestActor);

        Assert.Equal(7, ExpectMsg<QuiescedLeaderLost>().Term);
    }

    [Fact]
    public void Leader_on_an_unresponsive_node_is_reported_as_gone()
    {
        StartLiveness(Quick).Tell(new WatchQuiescedLeader("bank", 7, Address.Parse("akka://elsewhere"), Election), TestActor);

        Assert.Equal(7, ExpectMsg<QuiescedLeaderLost>().Term);
    }

    [Fact]
    public void Probe_with_an_unknown_list_id_is_answered_with_a_request_for_the_list()
    {
        var liveness = StartLiveness(LongTimeout);
        liveness.Tell(new LeadershipGained("bank", 7), TestActor);

        liveness.Tell(new LivenessProbe(12, []), TestActor);
        Assert.Equal(0, ExpectMsg<LivenessProbeResponse>().ListId);
        liveness.Tell(new LivenessProbe(12, [new GroupTerm("bank", 7), new GroupTerm("shop", 1)]), TestActor);
        Assert.Equal(["shop"], ExpectMsg<LivenessProbeResponse>().Gone);
        liveness.Tell(new LivenessProbe(12, []), TestActor);
        Assert.Equal((12, 1), ExpectMsg<LivenessProbeResponse>() is var answer ? (answer.ListId, answer.Gone.Count) : default);
        liveness.Tell(new LivenessProbe(13, []), TestActor);
        Assert.Equal(0, ExpectMsg<LivenessProbeResponse>().ListId);
    }

    private IActorRef StartLiveness(SmrSettings settings) =>
        ((ExtendedActorSystem)Sys).SystemActorOf(NodeLivenessActor.Props(settings), GroupPaths.NodeLiveness);
}
