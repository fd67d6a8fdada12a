using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests long polls on the applied index, which complete only when the index advances or the wait expires.</summary>
public sealed class AppliedIndexWaitersTests : PeeredTest
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    [Fact]
    public void Caught_up_poll_waits_for_the_next_applied_entry()
    {
        var replica = StartFollower();
        Commit(3, 4);
        AwaitStatus(replica, status => status.AppliedIndex == 2);
        var (behind, caughtUp) = (Ask(replica, after: 1, Long), Ask(replica, after: 2, Long));

        Assert.Equal(2, behind.ExpectMsg<IndexKnown>().Index);
        Assert.False(caughtUp.HasMessages);

        N2.Append(1, new EntryId(new LogIndex(2), new Term(1)), 3, CommandEntry(3, 1, Paid(5)));
        Assert.Equal(3, caughtUp.ExpectMsg<IndexKnown>().Index);
    }

    [Fact]
    public void Expired_poll_returns_the_current_index()
    {
        var replica = StartFollower();
        Commit(3);
        AwaitStatus(replica, status => status.AppliedIndex == 1);
        Assert.Equal(1, Ask(replica, after: 1, TimeSpan.FromMilliseconds(50)).ExpectMsg<IndexKnown>().Index);
        Assert.Equal(1, Ask(replica, after: 1, TimeSpan.Zero).ExpectMsg<IndexKnown>().Index);
    }

    [Fact]
    public void Replica_without_a_leader_declines_a_poll_immediately()
    {
        var replica = StartFollower();
        N3.Send(2, new RequestVote(new EntryId(new LogIndex(9), new Term(1)), true));
        AwaitStatus(replica, status => status is { Term: 2, Leader: null });
        Assert.True(Ask(replica, after: 0, Long).ExpectMsg<IndexKnown>().IsUnavailable);
    }

    private TestProbe Ask(IActorRef replica, long after, TimeSpan wait)
    {
        var probe = CreateTestProbe();
        replica.Tell(new AwaitIndex(7, after, wait), probe.Ref);
        return probe;
    }

    private void Commit(params long[] amounts) =>
        N2.Append(1, EntryId.Zero, amounts.Length, [.. amounts.Select((amount, i) => CommandEntry(i + 1, 1, Paid(amount)))]);

    private byte[] Paid(long amount) => UserPayload.Encode(Sys.Serialization, new Pay(amount));
}
