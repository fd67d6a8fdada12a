using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.Membership;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that losing the connection to the leader starts a pre-vote, and that losing any other connection has no effect.</summary>
[Trait("Category", "Slow")]
public sealed class LeaderFailureDetectorTests : PeeredTest
{
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(60);

    [Fact]
    [Hazard(53)]
    public void Lost_leader_connection_starts_a_pre_vote_before_the_election_timeout()
    {
        StartFollower(Settings with { FaultHintJitter = Jitter });

        Disconnect(N2.NodeAddress);

        Assert.Equal(0, N3.ExpectBody<PreVote>().Last.Index.Value);
    }

    [Fact]
    [Hazard(53)]
    public void Heartbeat_sent_before_the_connection_was_lost_does_not_prevent_the_pre_vote()
    {
        StartFollower(Settings with { FaultHintJitter = Jitter });

        Disconnect(N2.NodeAddress);
        N2.SendHeartbeat(1, round: 2);

        Assert.Equal(0, N3.ExpectBody<PreVote>().Last.Index.Value);
    }

    [Fact]
    [Hazard(53)]
    public void Repeated_connection_loss_still_starts_a_pre_vote()
    {
        // With this heartbeat interval, no other check runs before the test times out.
        var settings =
            Settings with { FaultHintJitter = Jitter, Raft = Settings.Raft with { HeartbeatInterval = TimeSpan.FromSeconds(25) } };
        StartFollower(settings);

        Disconnect(N2.NodeAddress);
        N2.SendHeartbeat(1, round: 2);
        N2.ExpectBody<HeartbeatResponse>();
        Disconnect(N2.NodeAddress);

        Assert.Equal(0, N3.ExpectBody<PreVote>().Last.Index.Value);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Hazard(7)]
    public void Leader_is_kept_if_a_message_from_it_arrives_after_the_loss(bool isHeard)
    {
        var replica = StartFollower();

        replica.Tell(new LeaderFailureDetector.HintDue(N2.Member.Id, LostAt: isHeard ? TimeSpan.Zero : TimeSpan.MaxValue, IsLast: true));

        Assert.Equal(!isHeard, WouldVoteForAnother());
    }

    [Fact]
    [Hazard(7)]
    public void Loss_of_other_connections_is_ignored()
    {
        var replica = StartFollower(Settings with { FaultHintJitter = TimeSpan.Zero });
        Disconnect(N3.NodeAddress);
        Disconnect("akka.tcp://elsewhere@127.0.0.1:1");
        CreateTestProbe().ExpectNoMsg(Jitter);
        Assert.False(WouldVoteForAnother());
        Assert.Equal("Follower", Status(replica).Role);
    }

    [Fact]
    [Hazard(53)]
    public void Hint_that_fires_while_leading_does_not_block_a_later_hint()
    {
        var replica = StartFollower(Settings with { FaultHintJitter = Jitter });
        Disconnect(N2.NodeAddress);
        N2.Send(1, new TimeoutNow());
        N2.Skip<PreVote>();
        N2.ExpectBody<RequestVote>();
        N2.Send(2, new RequestVoteResponse(true));
        AwaitStatus(replica, status => status.Role == "Leader");

        // The hint fires while the replica is the leader.
        CreateTestProbe().ExpectNoMsg(2 * Jitter);
        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));
        AwaitStatus(replica, status => status is { Role: "Follower", Term: 3 });

        Disconnect(N2.NodeAddress);

        N3.FishBody<PreVote>(asked => asked.Last.Index.Value == 1);
    }

    /// <summary>Requests a pre-vote. A replica that considers its leader alive refuses it.</summary>
    private bool WouldVoteForAnother()
    {
        N3.Skip<PreVote>();
        N3.Send(2, new PreVote(new EntryId(new LogIndex(9), new Term(1))));
        return N3.ExpectBody<PreVoteResponse>().Granted;
    }

    private void Disconnect(string address) =>
        Sys.EventStream.Publish(new DisassociatedEvent(Address.Parse(OwnAddress), Address.Parse(address), true));
}
