using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Tests;
using Akka.Smr.Replicas;
using Akka.Smr.Runtime;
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
    public void The_log_stays_with_all_that_is_in_it_and_the_replica_says_why()
    {
        var replica = BeginKeeper(Alone);
        Execute(replica, new Pay(5));

        var answer = Ask<AdministrationDone>(replica, DemandSnapshot.Instance);

        Assert.False(answer.Succeeded);
        Assert.Contains(typeof(OneWay).ToString(), answer.Error, StringComparison.Ordinal);
        Assert.Equal(answer.Error, Event<SmrSnapshotFailed>().Reason);
        var status = Status(replica);
        Assert.Equal((true, 0L, answer.Error), (status.IsHealthy, status.SnapshotIndex, status.SnapshotFault));
        Assert.Equal(new Total(7), Value<Total>(Execute(replica, new Pay(2))));
        End(replica);
        Assert.Equal(new Total(7), Value<Total>(Read(BeginKeeper(Alone), new GetTotal())));
    }

    [Fact]
    public void When_the_log_is_full_whoever_asks_is_told_what_fills_it()
    {
        var replica = BeginKeeper(Alone with { Raft = Alone.Raft with { MaxLogBytes = 2000, SnapshotAfterBytes = 1000, MaxUncommittedBytes = 2000 } });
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
    public void A_machine_that_can_not_restore_what_it_saved_runs_the_log_again_and_the_group_goes_on()
    {
        ExpectError("The state machine could not restore its own state as of 3: never");
        var replica = Begin(Alone, Props.Create(() => new Stubborn()));
        Execute(replica, new Pay(5));
        Assert.Equal(ReplyKind.Failed, Execute(replica, new Fail()).Kind);
        Assert.Equal(ReplyKind.Unknown, Execute(replica, new Fail()).Kind);

        Assert.Equal(ReplicaFault.MachineFailed, Event<SmrReplicaFaulted>().Kind);
        Event<SmrReplicaRecovered>();
        UntilServing(replica);

        Assert.Equal(new Total(7), Value<Total>(Execute(replica, new Pay(2))));
        Assert.Equal(ReplyKind.Failed, Execute(replica, new Fail()).Kind);
        Assert.Equal(new Total(8), Value<Total>(Execute(replica, new Pay(1))));
    }

    private IActorRef BeginKeeper(GroupSettings settings) => Begin(settings, Props.Create(() => new Keeper()));

    private IActorRef Begin(GroupSettings settings, Props machine)
    {
        var replica = ((ExtendedActorSystem)Sys).SystemActorOf(ReplicaActor.Props(settings, machine), GroupPaths.Replica(Name));
        UntilServing(replica);
        return replica;
    }

    /// <summary>A state machine whose snapshot is readable only while its state is empty.</summary>
    private sealed class Keeper : StateMachineActor
    {
        private long _sum;

        public Keeper()
        {
            Command<Pay>(command => new Total(_sum += command.Amount));
            Query<GetTotal>(_ => new Total(_sum));
            Snapshot(() => new OneWay(_sum == 0), _ => _sum = 0);
        }
    }

    /// <summary>A state machine whose restore handler throws unless the state is empty.</summary>
    private sealed class Stubborn : StateMachineActor
    {
        private long _sum;

        public Stubborn()
        {
            Command<Pay>(command => new Total(_sum += command.Amount));
            Command<Fail>(_ => throw new InvalidOperationException($"{_sum = -1}"));
            Snapshot(() => new Total(_sum), saved => _sum = saved.Value == 0 ? 0 : throw new InvalidOperationException("never"));
        }
    }
}
