using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.Support;
using Xunit;

namespace Akka.Smr.Tests.Replicas;

/// <summary>
/// Tests that a snapshot replaces the log only after it has been read back. If it is unreadable, the replica keeps the log, reports the
/// fault and continues.
/// </summary>
[Hazard(63)]
public sealed class UnreadableSnapshotTests() : ReplicaTest(OneWaySerializer.Config)
{
    [Fact]
    public void Unreadable_snapshot_keeps_the_log_and_is_reported()
    {
        var replica = StartUnreadable(SingleMember);
        Execute(replica, new Pay(5));

        var answer = Ask<AdministrationDone>(replica, DemandSnapshot.Instance);

        Assert.False(answer.Succeeded);
        Assert.Contains(typeof(OneWay).ToString(), answer.Error, StringComparison.Ordinal);
        Assert.Equal(answer.Error, Event<SmrSnapshotFailed>().Reason);
        var status = Status(replica);
        Assert.Equal((true, 0L, answer.Error), (status.IsHealthy, status.SnapshotIndex, status.SnapshotFault));
        Assert.Equal(new Total(7), Value<Total>(Execute(replica, new Pay(2))));
        StopReplica(replica);
        Assert.Equal(new Total(7), Value<Total>(Read(StartUnreadable(SingleMember), new GetTotal())));
    }

    [Fact]
    public void Refusal_on_a_full_log_includes_the_snapshot_fault()
    {
        var replica = StartUnreadable(
            SingleMember with
            {
                Raft = SingleMember.Raft with { MaxLogBytes = 2000, SnapshotAfterBytes = 1000, MaxUncommittedBytes = 2000 }
            });
        ReplyBatch last;
        do
        {
            last = Send(replica, new Pay(1)).ExpectMsg<ReplyBatch>(TimeSpan.FromSeconds(20));
        }
        while (last.Replies[0].Kind == ReplyKind.Done || last.Fault is null);

        Assert.Equal(RefusalReason.Overloaded, last.Replies[0].Reason);
        Assert.Contains(typeof(OneWay).ToString(), last.Fault, StringComparison.Ordinal);
        Assert.True(Value<Total>(Read(replica, new GetTotal())).Value > 3);
    }

    [Fact]
    [Hazard(55)]
    public void State_machine_that_fails_to_restore_its_state_replays_the_log_and_continues()
    {
        ExpectError("The state machine could not restore its own state as of");
        var replica = StartWithMachine(SingleMember, Props.Create(() => new FailingRestoreMachine()));
        Execute(replica, new Pay(5));
        Assert.Equal(ReplyKind.Failed, Execute(replica, new Fail()).Kind);
        Assert.Equal(ReplyKind.Unknown, Execute(replica, new Fail()).Kind);

        Assert.Equal(ReplicaFault.MachineFailed, Event<SmrReplicaFaulted>().Kind);
        Event<SmrReplicaRecovered>();
        AwaitServing(replica);

        Assert.Equal(new Total(7), Value<Total>(Execute(replica, new Pay(2))));
        Assert.Equal(ReplyKind.Failed, Execute(replica, new Fail()).Kind);
        Assert.Equal(new Total(8), Value<Total>(Execute(replica, new Pay(1))));
    }

    private IActorRef StartUnreadable(GroupSettings settings) =>
        StartWithMachine(settings, Props.Create(() => new UnreadableStateMachine()));

    private IActorRef StartWithMachine(GroupSettings settings, Props machine)
    {
        var replica = ((ExtendedActorSystem)Sys).SystemActorOf(ReplicaActor.Props(settings, machine), GroupPaths.Replica(Name));
        AwaitServing(replica);
        return replica;
    }

    /// <summary>A state machine whose snapshot is readable only while its state is empty.</summary>
    private sealed class UnreadableStateMachine : StateMachineActor
    {
        private long _sum;

        public UnreadableStateMachine()
        {
            Command<Pay>(command => new Total(_sum += command.Amount));
            Query<GetTotal>(_ => new Total(_sum));
            Snapshot(() => new OneWay(_sum == 0), _ => _sum = 0);
        }
    }

    /// <summary>A state machine whose restore handler throws unless the state is empty.</summary>
    private sealed class FailingRestoreMachine : StateMachineActor
    {
        private long _sum;

        public FailingRestoreMachine()
        {
            Command<Pay>(command => new Total(_sum += command.Amount));
            Command<Fail>(_ => throw new InvalidOperationException($"{_sum = -1}"));
            Snapshot(() => new Total(_sum), saved => _sum = saved.Value == 0 ? 0 : throw new InvalidOperationException("never"));
        }
    }
}
