using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Tests.Support;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Tests that an outgoing message waits until the record that it depends on is durable, and that other messages do not wait.
/// </summary>
[Trait("Category", "Slow")]
public sealed class PersistBeforeSendTests : PeeredTest
{
    [Fact]
    [Hazard(1)]
    public void Vote_is_granted_only_after_it_is_durable()
    {
        StartBootstrapped();
        var writes = HangWrites();

        N2.Send(5, new RequestVote(EntryId.Zero, Force: true));
        writes.ExpectMsg<JournalReached>();
        Assert.Equal(5, N2.ExpectSilence().Term);

        ReleaseWrites();
        Assert.True(N2.ExpectBody<RequestVoteResponse>().Granted);
    }

    [Fact]
    [Hazard(1)]
    public void Votes_are_requested_only_after_the_own_vote_is_durable()
    {
        StartFollower();
        var writes = HangWrites();

        N2.Send(1, new TimeoutNow());
        writes.ExpectMsg<JournalReached>();
        Assert.Equal("Candidate", N2.ExpectSilence().Role);
        N3.ExpectSilence();

        ReleaseWrites();
        N2.ExpectBody<RequestVote>();
        N3.ExpectBody<RequestVote>();
    }

    [Fact]
    [Hazard(14)]
    [Hazard("15a")]
    [Hazard(56)]
    public void Entries_are_acknowledged_when_durable_and_heartbeats_immediately()
    {
        StartFollower();
        var writes = HangWrites();

        N2.Append(1, EntryId.Zero, 0, Pays(1, 1));
        writes.ExpectMsg<JournalReached>();
        N2.SendHeartbeat(1, round: 2);
        Assert.Equal(2, N2.ExpectBody<HeartbeatResponse>().Round);
        N2.SendHeartbeat(1, round: 3);
        Assert.Equal(3, N2.ExpectBody<HeartbeatResponse>().Round);
        N2.ExpectSilence();

        ReleaseWrites();
        Assert.Equal(1, N2.ExpectBody<AppendResponse>().Index.Value);
    }

    [Fact]
    [Hazard(14)]
    public void Leader_replicates_before_its_own_write_and_applies_and_replies_after_it()
    {
        var (replica, _) = StartReadyLeader();
        N3.Acknowledge(2, AppendOf(N3, 1));
        N3.Acknowledge(2, AppendOf(N3, 2));
        var writes = HangWrites();

        var proxy = Send(replica, new Pay(3));
        writes.ExpectMsg<JournalReached>();
        foreach (var peer in Peers)
            peer.Acknowledge(2, AppendOf(peer, 3));
        Assert.Equal(2, AwaitStatus(replica, status => status.CommitIndex == 3).AppliedIndex);
        Assert.False(proxy.HasMessages);

        ReleaseWrites();
        Assert.Equal(new Total(3), Value<Total>(ReplyTo(proxy)));
    }

    [Fact]
    [Hazard(14)]
    public void Single_member_leader_replies_after_its_write_is_durable()
    {
        var replica = StartSingleMember();
        var writes = HangWrites();

        var proxy = Send(replica, new Pay(3));
        writes.ExpectMsg<JournalReached>();
        var status = Status(replica);

        // An empty receipt precedes the first command.
        Assert.Equal((4, 2), (status.LastLogIndex, status.CommitIndex));
        Assert.False(proxy.HasMessages);

        ReleaseWrites();
        Assert.Equal(new Total(3), Value<Total>(ReplyTo(proxy)));
    }

    [Fact]
    [Hazard(34)]
    public void Bootstrap_is_announced_only_after_it_is_durable()
    {
        var replica = StartReplica(InitiatorSettings);
        AwaitStatus(replica, status => status.Role == "Founding");
        var writes = HangWrites();
        foreach (var peer in Peers)
        {
            peer.ConnectTo(Address.Parse(OwnAddress), GroupId);
            peer.Skip<BootstrapHello>();
            peer.Tell(new BootstrapHello(Name, peer.Member, MayBootstrap: true, Group: default));
        }

        writes.ExpectMsg<JournalReached>(TimeSpan.FromSeconds(20));
        foreach (var peer in Peers)
        {
            peer.Tell(new BootstrapHello(Name, peer.Member, MayBootstrap: true, Group: default));
            peer.ExpectSilence();
        }

        ReleaseWrites();
        AwaitAssert(() =>
        {
            N2.Tell(new BootstrapHello(Name, N2.Member, MayBootstrap: true, Group: default));
            Assert.Equal(3, N2.Probe.ExpectMsg<BootstrapCompleted>(TimeSpan.FromMilliseconds(200)).Founding.Configuration.Members.Length);
        });
    }

    private static AppendEntries AppendOf(Peer peer, long index) =>
        peer.FishBody<AppendEntries>(append => append.Entries.Length > 0 && append.Entries.Span[^1].Index.Value == index);

    private Entry[] Pays(long from, int count) =>
        [.. Enumerable.Range(0, count).Select(i => CommandEntry(from + i, 1, UserPayload.Encode(Sys.Serialization, new Pay(1))))];
}
