using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests reads with a bound. A replica that is fresh enough answers locally, and any other catches up first.</summary>
[Trait("Category", "Slow")]
public sealed class BoundedReadTests : PeeredTest
{
    private static readonly ReadBound Recent = ReadBound.NoOlderThan(TimeSpan.FromHours(1));

    [Fact]
    public void Read_of_an_applied_index_needs_no_leader()
    {
        var replica = StartFollower();
        Commit(3, 4);
        AwaitStatus(replica, status => status.AppliedIndex == 2);
        N3.Send(2, new RequestVote(new EntryId(new LogIndex(9), new Term(1)), true));
        AwaitStatus(replica, status => status is { Term: 2, Leader: null });
        Assert.Equal(ReplyKind.Refused, ReplyTo(Ask(replica, bound: null)).Kind);

        var reply = ReplyTo(Ask(replica, ReadBound.AtLeast(2)));

        Assert.Equal((new Total(7), 2), (Value<Total>(reply), reply.At.Index.Value));
    }

    [Fact]
    public void Read_waits_only_until_its_own_index_is_applied()
    {
        var replica = StartFollower();
        var (one, two) = (Ask(replica, ReadBound.AtLeast(1)), Ask(replica, ReadBound.AtLeast(2)));

        // The replica asks the leader, in order to learn the commit index immediately.
        var question = N2.ExpectBody<ReadIndexRequest>();
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, new LogIndex(5)));
        N2.Append(1, EntryId.Zero, 1, CommandEntry(1, 1, Paid(3)), CommandEntry(2, 1, Paid(4)));
        Assert.Equal(new Total(3), Value<Total>(ReplyTo(one)));
        Assert.False(two.HasMessages);

        N2.SendHeartbeat(1, round: 2, commit: 2);
        Assert.Equal(new Total(7), Value<Total>(ReplyTo(two)));
    }

    [Fact]
    public void Read_satisfied_before_the_read_index_response_is_answered_once()
    {
        var replica = StartFollower();
        var reading = Ask(replica, ReadBound.AtLeast(2));
        var question = N2.ExpectBody<ReadIndexRequest>();
        Commit(3, 4);
        Assert.Equal(new Total(7), Value<Total>(ReplyTo(reading)));

        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, new LogIndex(2)));
        Assert.Equal(new Total(7), Value<Total>(ReplyTo(Ask(replica, ReadBound.AtLeast(2)))));
        Assert.False(reading.HasMessages);
    }

    [Fact]
    public void Index_beyond_the_log_of_the_leader_is_answered_with_the_current_state()
    {
        var replica = StartFollower();
        Commit(3, 4);
        AwaitStatus(replica, status => status.AppliedIndex == 2);
        var reading = Ask(replica, ReadBound.AtLeast(99));
        N2.FishBody<AppendResponse>(_ => true);
        var question = N2.FishBody<ReadIndexRequest>(_ => true);
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, new LogIndex(2)));

        Assert.Equal(2, ReplyTo(reading).At.Index.Value);
    }

    [Fact]
    public void Immediate_read_of_a_stale_replica_replies_TooOld()
    {
        var replica = StartFollower();
        Assert.Equal(ReplyKind.TooOld, ReplyTo(Ask(replica, ReadBound.AtLeast(1), isForNow: true)).Kind);
        Assert.Equal(ReplyKind.TooOld, ReplyTo(Ask(replica, Recent, isForNow: true)).Kind);
        Assert.Equal("Follower", N2.ExpectSilence().Role);
    }

    [Fact]
    [Hazard(73)]
    public void Only_a_read_index_request_of_the_replica_itself_proves_freshness()
    {
        var replica = StartFollower();
        Commit(3, 4);
        AwaitStatus(replica, status => status.AppliedIndex == 2);

        // Heartbeats do not prove freshness, because the leader may have been deposed.
        N2.SendHeartbeat(1, round: 2, commit: 2);
        N2.SendHeartbeat(1, round: 3, commit: 2);
        var reading = Ask(replica, Recent);
        var question = N2.FishBody<ReadIndexRequest>(_ => true);
        Assert.False(reading.HasMessages);
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, new LogIndex(2)));
        Assert.Equal(new Total(7), Value<Total>(ReplyTo(reading)));

        // From now on the replica answers locally, until the age bound is exceeded.
        Assert.Equal(new Total(7), Value<Total>(ReplyTo(Ask(replica, Recent, isForNow: true))));
        Assert.Equal(ReplyKind.TooOld, ReplyTo(Ask(replica, ReadBound.NoOlderThan(TimeSpan.FromTicks(1)), isForNow: true)).Kind);
    }

    [Fact]
    [Hazard(73)]
    public void Lease_read_does_not_prove_freshness()
    {
        var replica = StartFollower();
        var reading = CreateTestProbe();
        replica.Tell(new QueryBatch(ReadConsistency.Lease, [Query(new GetTotal())]), reading.Ref);
        var question = N2.ExpectBody<ReadIndexRequest>();
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, LogIndex.Zero));
        Assert.Equal(new Total(0), Value<Total>(ReplyTo(reading)));

        Assert.Equal(ReplyKind.TooOld, ReplyTo(Ask(replica, Recent, isForNow: true)).Kind);
    }

    private TestProbe Ask(IActorRef replica, ReadBound? bound, bool isForNow = false)
    {
        var probe = CreateTestProbe();
        replica.Tell(
            new QueryBatch(ReadConsistency.Linearizable, [Query(new GetTotal()) with { Bound = bound }]) { AnswerImmediately = isForNow },
            probe.Ref);
        return probe;
    }

    /// <summary>Replicates and commits payments from the start of the log.</summary>
    private void Commit(params long[] amounts) =>
        N2.Append(1, EntryId.Zero, amounts.Length, [.. amounts.Select((amount, i) => CommandEntry(i + 1, 1, Paid(amount)))]);

    private byte[] Paid(long amount) => UserPayload.Encode(Sys.Serialization, new Pay(amount));
}
