using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests leader notifications. The local proxy gets all of them, and any other proxy gets one after a refusal.</summary>
[Trait("Category", "Slow")]
public sealed class LeaderNotificationTests : PeeredTest
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    [Fact]
    [Hazard(22)]
    public void Refused_proxy_is_notified_of_the_next_leader_only()
    {
        var replica = StartBootstrapped();
        var proxy = Send(replica, new Pay(1));
        Assert.Equal(ReplyKind.Refused, ReplyTo(proxy).Kind);

        N2.SendHeartbeat(1, round: 1);
        Assert.Equal(new LeaderKnown(Name, 1, N2.NodeAddress, "n2"), ExpectLeaderKnown(proxy));

        N3.SendHeartbeat(2, round: 1);
        AwaitStatus(replica, status => status.Leader == "n3");
        Assert.False(proxy.HasMessages);
    }

    [Fact]
    public void Local_proxy_is_notified_of_every_leader()
    {
        var replica = StartBootstrapped();
        var proxy = CreateTestProbe();
        replica.Tell(WatchLeaders.Instance, proxy.Ref);

        N2.SendHeartbeat(1, round: 1);
        Assert.Equal(new LeaderKnown(Name, 1, N2.NodeAddress, "n2"), ExpectLeaderKnown(proxy));
        N3.SendHeartbeat(2, round: 1);
        Assert.Equal(new LeaderKnown(Name, 2, N3.NodeAddress, "n3"), ExpectLeaderKnown(proxy));
    }

    [Fact]
    public void Local_proxy_can_subscribe_at_any_time()
    {
        var replica = StartReplica(SingleMember);
        var (early, late) = (CreateTestProbe(), CreateTestProbe());
        replica.Tell(WatchLeaders.Instance, early.Ref);
        var notification = ExpectLeaderKnown(early);
        Assert.Equal((OwnAddress, "n1"), (notification.Leader, notification.LeaderName));

        replica.Tell(WatchLeaders.Instance, late.Ref);
        Assert.Equal(notification, ExpectLeaderKnown(late));
    }

    [Fact]
    [Hazard(22)]
    public void Leaving_leader_notifies_refused_proxies_of_its_successor_before_it_is_ready_to_leave()
    {
        var (replica, _) = StartReadyLeader();
        var node = CreateTestProbe();
        replica.Tell(PrepareToLeave.Instance, node.Ref);
        N2.FishBody<TimeoutNow>(_ => true);
        var proxy = Send(replica, new Pay(1));
        Assert.Equal(RefusalReason.Transferring, ReplyTo(proxy).Reason);

        N2.Send(3, new RequestVote(new EntryId(new LogIndex(2), new Term(2)), Force: true));
        Assert.True(N2.FishBody<RequestVoteResponse>(_ => true).Granted);
        Assert.False(node.HasMessages);

        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));
        Assert.Equal(new LeaderKnown(Name, 3, N2.NodeAddress, "n2"), ExpectLeaderKnown(proxy));
        node.ExpectMsg<ReadyToLeave>(WaitTimeout);
    }

    [Fact]
    [Hazard(21)]
    public void Proxy_whose_command_was_lost_is_notified_of_the_next_leader()
    {
        var (replica, _) = StartReadyLeader();
        var proxy = Send(replica, new Pay(1));
        AwaitStatus(replica, status => status.LastLogIndex == 3);

        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));
        Assert.Equal(ReplyKind.Unknown, ReplyTo(proxy).Kind);
        Assert.Equal(new LeaderKnown(Name, 3, N2.NodeAddress, "n2"), ExpectLeaderKnown(proxy));
    }

    private static LeaderKnown ExpectLeaderKnown(TestProbe proxy) => proxy.ExpectMsg<LeaderKnown>(WaitTimeout);
}
