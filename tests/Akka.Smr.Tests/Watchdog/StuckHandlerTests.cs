using System.Text;
using Akka.Actor;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Lifecycle;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Tests.Replicas;
using Xunit;

namespace Akka.Smr.Tests.Watchdog;

/// <summary>Tests replicas whose handlers do not return. The state machine dispatcher has one thread, and may start two more.</summary>
[Trait("Category", "Slow")]
[Hazard(93)]
public sealed class StuckHandlerTests() : ReplicaTest(
    "akka.smr.dispatchers.state-machines { dedicated-thread-pool.thread-count = 1, max-replacement-threads = 2, pass-turns = on }")
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private readonly Gate _gate = new();
    private string _dispatcher = "akka.actor.default-dispatcher";

    private GroupSettings Settings => SingleMember with
    {
        StuckHandlerReportAfter = TimeSpan.FromMilliseconds(500),
        StuckHandlerTimeout = TimeSpan.FromHours(1),
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Stuck_command_is_reported_until_it_returns_and_other_groups_keep_running(bool handsOff)
    {
        // With inline hand-off, the handler may block a thread of the replicas' dispatcher.
        _dispatcher = handsOff ? SmrDispatchers.Replicas : _dispatcher;
        var (replica, other) = (Start(Settings), Start(SingleMember with { Name = "other" }));
        ExpectError($"Group bank, member n1 has a stuck handler: The handler of {typeof(BlockingCommand)} has not returned for");

        var caller = Send(replica, new BlockingCommand());
        var status = AwaitStuck(replica, typeof(BlockingCommand).FullName!);
        Assert.Contains("only corrected code helps", status.Fault);
        Event<SmrReplicaFaulted>(fault => fault is { Group: Name, Kind: ReplicaFault.HandlerStuck });
        Assert.Equal(new Total(3), Value<Total>(Execute(other, new Pay(3))));

        _gate.Open();
        Assert.Equal(new Total(0), Value<Total>(ReplyTo(caller)));
        Event<SmrReplicaRecovered>();
        AwaitServing(replica);
        Assert.True(_gate.Blocked!.Join(WaitTimeout), "The replaced thread must end.");
    }

    [Fact]
    public void Stuck_committed_command_does_not_restart_the_replica()
    {
        var replica = Start(Settings with { StuckHandlerTimeout = Settings.StuckHandlerReportAfter });
        var caller = Send(replica, new BlockingCommand());
        var first = AwaitStuck(replica, typeof(BlockingCommand).FullName!);

        var later = AwaitStatus(replica, status => status.Fault != first.Fault);

        Assert.Equal(("Leader", first.Term, ReplicaFault.HandlerStuck), (later.Role, later.Term, later.FaultKind));
        _gate.Open();
        Assert.Equal(ReplyKind.Done, ReplyTo(caller).Kind);
    }

    [Fact]
    public void Stuck_query_restarts_the_replica_and_its_late_result_is_ignored()
    {
        var replica = Start(Settings with { StuckHandlerTimeout = TimeSpan.FromSeconds(1) });
        Execute(replica, new Pay(5));
        var abandoned = Watch(Child(replica, "machine-1"));
        ExpectError("The replica restarts with a new state machine");

        var refused = Read(replica, new BlockingQuery());

        Assert.Equal(ReplyKind.Refused, refused.Kind);
        AwaitServing(replica);
        Assert.Equal(new Total(7), Value<Total>(Execute(replica, new Pay(2))));
        _gate.Open();
        ExpectTerminated(abandoned, WaitTimeout);
        Assert.Equal(new Total(7), Value<Total>(Read(replica, new GetTotal())));
        Assert.NotEqual(ActorRefs.Nobody, ((ActorRefWithCell)replica).GetSingleChild("machine-2"));
    }

    [Fact]
    public void Stuck_historical_query_fails_without_restarting_the_replica()
    {
        var replica = Start(Settings with { StuckHandlerTimeout = TimeSpan.FromSeconds(1.5) });
        var term = Status(replica).Term;
        var caller = CreateTestProbe();

        replica.Tell(new PastQuery(Query(new BlockingQuery()), new StateAt(1)), caller.Ref);

        var reply = caller.FishForMessage<ReplyBatch>(batch => batch.Replies.Count > 0, WaitTimeout).Replies[0];
        Assert.Equal(ReplyKind.PastUnreadable, reply.Kind);
        Assert.Contains($"query {typeof(BlockingQuery)} has not returned", Encoding.UTF8.GetString(reply.Payload.Span));
        Assert.Equal(term, AwaitStatus(replica, status => status.IsHealthy).Term);
        StopReplica(replica);
    }

    [Fact]
    public void Stuck_historical_query_is_reported_while_commands_continue()
    {
        var replica = Start(Settings);
        replica.Tell(new PastQuery(Query(new BlockingQuery()), new StateAt(1)), CreateTestProbe().Ref);

        var status = AwaitStuck(replica, typeof(BlockingQuery).FullName!);
        Assert.EndsWith("It runs for a historical query, and delays only other such queries. Fix the handler.", status.Fault);
        Assert.Equal(HealthLevel.Degraded, HealthRules.Judge(new GroupObservation(status.Members, [status])).Level);
        Assert.Equal(new Total(1), Value<Total>(Execute(replica, new Pay(1))));
        _gate.Open();
        AwaitServing(replica);
    }

    [Fact]
    public void Stuck_snapshot_callback_is_reported()
    {
        var replica = Start(Settings);
        Execute(replica, new Pay(1));
        _gate.BlocksSnapshots = true;

        replica.Tell(DemandSnapshot.Instance, CreateTestProbe().Ref);

        AwaitStuck(replica, $"The Snapshot callback that saves the state of {typeof(Blocker)}");
    }

    [Fact]
    public void Stuck_upgrade_is_reported()
    {
        var gate = _gate;
        AwaitStuck(Create(Settings, Props.Create(() => new BlockingUpgrade(gate))), $"The Upgrade callback of {typeof(BlockingUpgrade)}");
    }

    [Fact]
    public async Task Actor_system_terminates_although_all_threads_are_stuck()
    {
        var stuck = Enumerable.Range(1, 3).Select(number => Start(Settings with { Name = $"stuck-{number}" })).ToList();
        Start(SingleMember with { Name = "idle" });
        AllowError("akka.smr.dispatchers.state-machines has reached its max-replacement-threads");
        foreach (var replica in stuck)
        {
            Send(replica, new BlockingCommand());
            AwaitStuck(replica, typeof(BlockingCommand).FullName!);
        }

        await Sys.Terminate().WaitAsync(WaitTimeout);

        Assert.True(_gate.Blocked is { IsAlive: true, IsBackground: true }, "A foreground thread would keep the process alive.");
    }

    protected override void AfterAll()
    {
        _gate.Open();
        base.AfterAll();
    }

    private IActorRef Start(GroupSettings settings)
    {
        var gate = _gate;
        var replica = Create(settings, Props.Create(() => new Blocker(gate)));
        AwaitServing(replica);
        return replica;
    }

    private IActorRef Create(GroupSettings settings, Props machine)
    {
        AllowError("has a stuck handler");
        return ((ExtendedActorSystem)Sys).SystemActorOf(
            ReplicaActor.Props(settings, machine).OnDispatcher(_dispatcher), GroupPaths.Replica(settings.Name));
    }

    private GroupStatus AwaitStuck(IActorRef replica, string words) => AwaitStatus(
        replica, status => status is { IsHealthy: false, FaultKind: ReplicaFault.HandlerStuck, Fault: { } fault } && fault.Contains(words));
}
