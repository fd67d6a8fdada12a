using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests the refusal of members whose version cannot run with this one, or cannot read the group's log.</summary>
[Hazard(60)]
[Trait("Category", "Slow")]
public sealed class OutdatedMemberTests : PeeredTest
{
    private const int Outdated = FeatureLevels.Previous - 1;
    private const string BothWays = "Either roll all nodes to 2.0.0 first, or stop all nodes and start them with 2.1.0.";

    [Fact]
    public void Node_that_has_skipped_a_release_reports_a_fault_and_is_silent_until_a_quorum_is_upgraded()
    {
        ExpectError(BothWays);
        var replica = StartBootstrapped();
        N2.SenderLevel = Outdated;
        N2.SendHeartbeat(1, round: 1);
        foreach (var peer in Peers)
            AnswerQuestion(peer, Outdated);

        var status = AwaitStatus(replica, static status => status.FaultKind == ReplicaFault.UnsupportedUpgrade);
        Assert.Contains("n2, n3 is older than 2.0.0", status.Fault, StringComparison.Ordinal);
        N2.Skip<BootstrapCompleted>();
        N2.Append(1, EntryId.Zero, 0, CommandEntry(1, 1, [0]));
        Assert.Equal(0, N2.ExpectSilence().LastLogIndex);

        AnswerQuestion(N3, FeatureLevels.Previous);
        status = AwaitStatus(replica, static status => status.IsHealthy);
        Assert.Contains("on n2 is older", status.VersionWarning, StringComparison.Ordinal);
    }

    [Fact]
    public void Leader_sends_nothing_to_an_outdated_member_until_it_is_upgraded()
    {
        ExpectError(BothWays);
        var (replica, _) = StartReadyLeader();
        N3.SenderLevel = Outdated;
        N3.AnswerHeartbeat(Outdated);
        N3.AwaitProcessed();

        N2.AwaitProcessed();
        N2.FishBody<Heartbeat>(static _ => true);
        N2.FishBody<Heartbeat>(static _ => true);
        var status = N3.ExpectSilence();
        Assert.True(status.IsHealthy);
        Assert.Contains(BothWays, status.VersionWarning, StringComparison.Ordinal);

        N3.Tell(Hello(N3, FeatureLevels.Previous));
        N3.Probe.FishForMessage(static message => message is Envelope { Body: Heartbeat, SenderLevel: FeatureLevels.Newest });
        Assert.Null(Status(replica).VersionWarning);
    }

    [Fact]
    public void Member_of_the_previous_release_that_holds_a_lower_level_is_admitted()
    {
        var (replica, _) = StartReadyLeader();
        N3.SenderLevel = FeatureLevels.Previous;

        N3.AnswerHeartbeat(Outdated);

        N3.AwaitProcessed();
        N3.FishBody<Heartbeat>(static _ => true);
        Assert.Null(Status(replica).VersionWarning);
    }

    [Fact]
    public void Acknowledgement_of_an_outdated_member_commits_nothing_even_before_its_first_heartbeat_response()
    {
        ExpectError(BothWays);
        var (replica, first) = StartLeader();
        var other = N3.FishBody<AppendEntries>(static _ => true);
        N2.SenderLevel = Outdated;
        N3.SenderLevel = FeatureLevels.Previous;

        N2.Acknowledge(2, first);
        N2.AwaitProcessed();
        Assert.Equal(0, Status(replica).CommitIndex);
        Assert.Contains("on n2 is older", Status(replica).VersionWarning, StringComparison.Ordinal);

        N3.Acknowledge(2, other);
        AwaitStatus(replica, static status => status.CommitIndex > 0);
    }

    [Theory]
    [InlineData(FeatureLevels.Previous, Outdated, BothWays)]
    [InlineData(11, 10, "n3 runs Akka.Smr 2.0.0, but the group is at feature level 11 (2.1.0). Upgrade n3 first.")]
    public void Node_that_cannot_read_the_log_is_not_added(int levelOfGroup, int levelOfNode, string error)
    {
        AllowError(BothWays);
        var (replica, _) = StartReadyLeader();
        foreach (var peer in Peers)
        {
            peer.AnswerHeartbeat(levelOfGroup);
            peer.AwaitProcessed();
        }

        replica.Tell(new ChangeMembership(MembershipStep.AddLearner, "n3", N3.NodeAddress), TestActor);
        AnswerQuestion(N3, levelOfNode);

        Assert.Contains(error, ExpectMsg<AdministrationDone>().Error, StringComparison.Ordinal);
    }

    private protected override GroupSettings Settings => base.Settings with { RequestTimeout = TimeSpan.FromMinutes(1) };

    private static BootstrapHello Hello(Peer peer, int level) => new(Name, peer.Member, false, GroupId) { SupportedVersion = level };

    private static void AnswerQuestion(Peer peer, int level)
    {
        peer.Probe.FishForMessage(static message => message is GetIdentity);
        peer.Tell(Hello(peer, level));
    }
}
