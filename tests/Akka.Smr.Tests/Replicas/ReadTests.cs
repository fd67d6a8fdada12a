using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Values.Payloads;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a linearizable read is served once its read index is confirmed and applied, and a local read immediately.</summary>
[Trait("Category", "Slow")]
public sealed class ReadTests : PeeredTest
{
    [Fact]
    [Hazard(24)]
    public void Leader_serves_no_read_until_it_has_committed_in_its_term_and_confirmed_its_leadership()
    {
        var (replica, first) = StartLeader();
        var reading = Ask(replica);
        Assert.Equal("Leader", Status(replica).Role);
        Assert.False(reading.HasMessages);

        N2.Acknowledge(2, first);
        var beat = N2.FishBody<Heartbeat>(beat => beat.Commit.Value == 1);
        N2.Send(2, new HeartbeatResponse(beat.Session, beat.Round, new LogIndex(1), 0, 7));

        Assert.Equal(new Total(0), Value<Total>(ReplyTo(reading)));
    }

    [Fact]
    [Hazard(25)]
    public void Follower_serves_a_read_after_applying_the_read_index_from_its_leader()
    {
        var replica = StartFollower();
        var reading = Ask(replica);
        var question = N2.ExpectBody<ReadIndexRequest>();
        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, true, new LogIndex(2)));

        N2.Append(1, EntryId.Zero, 1, CommandEntry(1, 1, Paid(3)), CommandEntry(2, 1, Paid(4)));
        N2.ExpectBody<AppendResponse>();
        AwaitStatus(replica, status => status.AppliedIndex == 1);
        Assert.Equal(new Total(3), Value<Total>(Read(replica, new GetTotal(), ReadConsistency.Local)));
        Assert.False(reading.HasMessages);

        N2.SendHeartbeat(1, round: 2, commit: 2);
        var served = ReplyTo(reading);
        Assert.Equal(new Total(7), Value<Total>(served));
        Assert.Equal(2, served.At.Index.Value);
    }

    [Fact]
    [Hazard(26)]
    public void Leader_with_a_lease_serves_reads_without_a_heartbeat_round()
    {
        var terms = new LeaseTerms(TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(1));
        var (replica, session) = StartReadyLeader();
        Assert.Null(Status(replica).Lease);
        var asker = CreateTestProbe();
        replica.Tell(new ChangeLease(terms), asker.Ref);
        var change = N2.FishBody<AppendEntries>(append => append.Entries.Length > 0);
        Assert.Equal(terms, Status(replica).Lease);
        N2.Acknowledge(2, change);
        Assert.True(asker.ExpectMsg<AdministrationDone>(TimeSpan.FromSeconds(20)).Succeeded);

        // The round that confirms the first read also grants the lease.
        var first = Ask(replica, ReadConsistency.Lease);
        Assert.False(first.HasMessages);
        for (var rounds = 0; !first.HasMessages; rounds++)
        {
            Assert.True(rounds < 1000, "The confirmed read was not answered.");
            var beat = N2.FishBody<Heartbeat>(beat => beat is { Commit.Value: 3, Round: > 0 });
            N2.Send(2, new HeartbeatResponse(session, beat.Round, new LogIndex(3), terms.Duration.Ticks, 7));
        }

        // No heartbeat round is answered from here on.
        Assert.Equal(new Total(0), Value<Total>(ReplyTo(Ask(replica, ReadConsistency.Lease))));
        Assert.False(Ask(replica).HasMessages);
    }

    [Fact]
    public void A_read_that_the_leader_can_not_confirm_is_refused()
    {
        var replica = StartFollower();
        var reading = Ask(replica);
        var question = N2.ExpectBody<ReadIndexRequest>();

        N2.Send(1, new ReadIndexResponse(question.Incarnation, question.Context, false, LogIndex.Zero));

        Assert.Equal(ReplyKind.Refused, ReplyTo(reading).Kind);
    }

    [Fact]
    [Hazard(51)]
    public void Oversized_reply_reaches_a_proxy_on_the_same_node_whole()
    {
        var replica = StartSingleMember();
        var reply = Execute(replica, new Print(10_000));
        Assert.Equal(10_000, Value<Paper>(reply).Text.Length);
        Assert.Equal(4, reply.At.Index.Value); // After the no-op, the feature level and the receipt that starts receipts.
    }

    private TestProbe Ask(Akka.Actor.IActorRef replica, ReadConsistency consistency = ReadConsistency.Linearizable)
    {
        var probe = CreateTestProbe();
        replica.Tell(new QueryBatch(consistency, [Query(new GetTotal())]), probe.Ref);
        return probe;
    }

    private byte[] Paid(long amount) => UserPayload.Encode(Sys.Serialization, new Pay(amount));
}
