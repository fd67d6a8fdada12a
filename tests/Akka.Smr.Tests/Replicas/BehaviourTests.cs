using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Tests.Support;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>Tests that a replica answers every request in every state, and that a refused request has no effect.</summary>
[Hazard(9)]
[Hazard(22)]
[Trait("Category", "Slow")]
public sealed class BehaviourTests() : PeeredTest(Unserialized)
{
    [Fact]
    public void Recovering_replica_refuses_all_requests()
    {
        StopReplica(StartSingleMember());
        InjectFaults(new JournalFaults { HangReplays = true });
        var replica = StartReplica(SingleMember);

        RefusesEverything(replica, "Recovering");

        InjectFaults(JournalFaults.None);
        AwaitServing(replica);
    }

    [Fact]
    public void Bootstrapping_replica_refuses_all_requests()
    {
        var replica = StartReplica(Settings);
        AwaitStatus(replica, status => status.Role == "Founding");
        RefusesEverything(replica, "Founding");
    }

    [Fact]
    public void Replica_waiting_to_restart_refuses_all_requests()
    {
        ExpectError("disk on fire");
        var replica = StartSingleMember(SingleMember with { JournalRestartInterval = TimeSpan.FromMinutes(1) });

        // The log holds the no-op, the receipt that starts receipts, the command and its receipt.
        var before = ExecuteFirst(replica, new Pay(1));
        InjectFaults(new JournalFaults { FailWrites = true });
        Send(replica, new Pay(1));
        var resting = AwaitStatus(replica, status => status.Role == "Resting");

        RefusesEverything(replica, "Resting");
        Assert.Contains("disk on fire", resting.Fault, StringComparison.Ordinal);

        // The status keeps its values from before the fault, except for the leader.
        Assert.Equal((before.Term, before.AppliedIndex, null), (resting.Term, resting.AppliedIndex, resting.Leader));
        Assert.Equal((5, 5, 1), (resting.CommitIndex, resting.AppliedIndex, resting.FirstLogIndex));
        Assert.Equal(("n1", "voter"), (Assert.Single(resting.Members).Name, resting.Members[0].Kind));
    }

    [Fact]
    [Hazard("53a")]
    public void Replica_quarantined_by_a_member_stops_and_sends_nothing()
    {
        ExpectError("must be restarted");
        var replica = StartFollower();
        QuarantineBy("akka.tcp://client@127.0.0.1:1");
        Assert.Equal(new Total(0), Value<Total>(Read(replica, new GetTotal(), ReadConsistency.Local)));
        Assert.True(Status(replica).IsHealthy);

        QuarantineBy(N2.NodeAddress);
        Assert.Equal(ReplicaFault.Quarantined, Event<SmrReplicaFaulted>().Kind);

        RefusesEverything(replica, "Stopped");
        N2.SendHeartbeat(1, round: 2);
        N2.Send(3, new RequestVote(EntryId.Zero, Force: true));
        N2.Append(1, EntryId.Zero, 0);
        Assert.Equal(ReplicaFault.Quarantined, N2.ExpectSilence().FaultKind);
    }

    [Fact]
    [Hazard(23)]
    public void Follower_redirects_commands_and_answers_local_requests()
    {
        var replica = StartFollower();

        var proxy = CreateTestProbe();
        replica.Tell(new CommandBatch([Command(new Pay(1)), Command(new Pay(2))]), proxy.Ref);
        var refused = proxy.ExpectMsg<ReplyBatch>();
        Assert.All(refused.Replies, reply => Assert.Equal((ReplyKind.Refused, RefusalReason.NotLeader), (reply.Kind, reply.Reason)));
        Assert.Equal((N2.NodeAddress, "n2"), (refused.Leader, refused.LeaderName));
        Assert.Equal(0, Status(replica).LastLogIndex);

        Assert.Equal(new Total(0), Value<Total>(Read(replica, new GetTotal(), ReadConsistency.Local)));
        AnswersOperators(replica, done => Assert.Equal((false, N2.NodeAddress), (done.Succeeded, done.Leader)));
        Assert.Equal(N2.NodeAddress, Ask<GroupDescription>(replica, new DescribeGroup(Name)).Leader);
        Ask<DigestAnswer>(replica, GetDigest.Instance);
        Assert.Empty(Ask<LogDescription>(replica, new GetLog(new LogIndex(1), new LogIndex(9))).Lines);
        Ask<ReadyToLeave>(replica, PrepareToLeave.Instance);
    }

    [Fact]
    [Hazard(23)]
    public void Deposed_leader_replies_unknown_to_appended_commands_and_refuses_new_ones()
    {
        var (replica, _) = StartReadyLeader();
        var appended = Send(replica, new Pay(1));
        AwaitStatus(replica, status => status.LastLogIndex == 3);

        N2.Send(3, new Heartbeat(9, 1, LogIndex.Zero, 0));
        AwaitStatus(replica, status => status is { Role: "Follower", Term: 3 });
        var refused = ReplyTo(Send(replica, new Pay(2)));
        Assert.Equal((ReplyKind.Refused, RefusalReason.NotLeader), (refused.Kind, refused.Reason));

        // The new leader's entry replaces the appended one.
        N2.Append(
            3,
            new EntryId(new LogIndex(2), new Term(2)),
            2,
            new Entry(new EntryId(new LogIndex(3), new Term(3)), EntryKind.Noop, 3, 0, default));
        Assert.Equal(ReplyKind.Unknown, ReplyTo(appended).Kind);
    }

    [Fact]
    public void Every_message_kind_is_tolerated_in_every_role()
    {
        var replica = StartFollower();
        SendAllMessageKinds(term: 1);
        N2.Send(1, new TimeoutNow());
        AwaitStatus(replica, status => status.Role == "Candidate");
        SendAllMessageKinds(term: 2);
        N2.Send(2, new RequestVoteResponse(true));
        AwaitStatus(replica, status => status.Role == "Leader");
        SendAllMessageKinds(term: 2);

        Assert.Equal("Leader", Status(replica).Role);
    }

    /// <summary>Sends messages that cannot change the replica's role, from a member that is not the leader.</summary>
    private void SendAllMessageKinds(long term)
    {
        foreach (var body in new Message[]
        {
            new PreVote(EntryId.Zero), new PreVoteResponse(false), new RequestVote(EntryId.Zero, false), new RequestVoteResponse(false),
            new AppendResponse(3, true, new LogIndex(99), EntryId.Zero), new AppendResponse(3, false, new LogIndex(99), EntryId.Zero),
            new HeartbeatResponse(3, 99, new LogIndex(99), 0, 7), new ReadIndexRequest(1, 1, false),
            new ReadIndexResponse(1, 1, true, new LogIndex(7)),
            new InstallSnapshotResponse(3, default, true, new LogIndex(99)),
        })
            N3.Send(term, body);
    }

    private void RefusesEverything(IActorRef replica, string role)
    {
        var proxy = CreateTestProbe();
        replica.Tell(new CommandBatch([Command(new Pay(1)), Command(new Pay(1))]), proxy.Ref);
        var fault = Status(replica).Fault;
        Assert.All(Refused(proxy, 2, fault), reply => Assert.Equal(EntryId.Zero, reply.At));
        foreach (var consistency in new[] { ReadConsistency.Linearizable, ReadConsistency.Lease, ReadConsistency.Local })
        {
            replica.Tell(new QueryBatch(consistency, [Query(new GetTotal())]), proxy.Ref);
            Refused(proxy, 1, fault);
        }

        Assert.Equal((role, false), (Status(replica).Role, Status(replica).IsHealthy));
        AnswersOperators(replica, done => Assert.StartsWith($"The replica is {role}:", done.Error, StringComparison.Ordinal));
        foreach (var question in new object[] { DemandSnapshot.Instance, GetDigest.Instance, new GetLog(new LogIndex(1), new LogIndex(9)) })
            AnswersWith(replica, question, done => Assert.StartsWith($"The replica is {role}:", done.Error, StringComparison.Ordinal));
        var description = Ask<GroupDescription>(replica, new DescribeGroup(Name));
        Assert.Empty(description.Handled);
        Assert.StartsWith($"The replica is {role}:", description.Fault, StringComparison.Ordinal);
        Ask<ReadyToLeave>(replica, PrepareToLeave.Instance);
    }

    private static IReadOnlyList<Reply> Refused(TestProbe proxy, int count, string? fault)
    {
        var batch = proxy.ExpectMsg<ReplyBatch>();
        Assert.Equal((count, fault), (batch.Replies.Count, batch.Fault));
        var reason = fault is null ? RefusalReason.NotLeader : RefusalReason.Halted;
        Assert.All(batch.Replies, reply => Assert.Equal((ReplyKind.Refused, reason), (reply.Kind, reply.Reason)));
        return batch.Replies;
    }

    private void QuarantineBy(string node) =>
        Sys.EventStream.Publish(new ThisActorSystemQuarantinedEvent(Address.Parse(OwnAddress), Address.Parse(node)));

    private void AnswersOperators(IActorRef replica, Action<AdministrationDone> check)
    {
        AnswersWith(replica, new TransferLeadership("n2"), check);
        AnswersWith(replica, new ChangeLease(null), check);
        foreach (var step in Enum.GetValues<MembershipStep>())
            AnswersWith(replica, new ChangeMembership(step, "n4", "akka.tcp://s@127.0.0.1:1"), check);
    }

    private void AnswersWith(IActorRef replica, object request, Action<AdministrationDone> check)
    {
        var done = Ask<AdministrationDone>(replica, request);
        Assert.False(done.Succeeded || done.IsUnknown);
        check(done);
    }
}
