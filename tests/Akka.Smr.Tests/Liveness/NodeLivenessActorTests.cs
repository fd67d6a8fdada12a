using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Transport.Liveness;
using Akka.TestKit.TestActors;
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

    [Fact]
    public void Groups_that_exceed_a_frame_are_listed_page_by_page_and_repeatedly()
    {
        var probed = CreateTestProbe();
        ((ExtendedActorSystem)Sys).SystemActorOf(ForwardActor.Props(probed.Ref), GroupPaths.NodeLiveness);
        var liveness = Sys.ActorOf(NodeLivenessActor.Props(LongTimeout));
        string[] groups = [.. Enumerable.Range(0, 2000).Select(static number => $"{number:D64}")];
        foreach (var group in groups)
            liveness.Tell(new WatchQuiescedLeader(group, 7, Own, Election), TestActor);

        for (var pass = 0; pass < 2; pass++)
        {
            var unlisted = groups.ToHashSet();
            for (var probes = 0; probes < 1000 && unlisted.Count > 0; probes++)
            {
                var probe = probed.ExpectMsg<LivenessProbe>();
                Assert.InRange(LivenessCodec.Write(probe).Length, 0, FrameBudget.DefaultFrameBytes - FrameBudget.EnvelopeBytes);
                unlisted.ExceptWith(probe.Groups.Select(static listed => listed.Group));
                probed.Reply(new LivenessProbeResponse(probe.ListId, []));
            }

            Assert.Empty(unlisted);
        }
    }

    private IActorRef StartLiveness(SmrSettings settings) =>
        ((ExtendedActorSystem)Sys).SystemActorOf(NodeLivenessActor.Props(settings), GroupPaths.NodeLiveness);
}
