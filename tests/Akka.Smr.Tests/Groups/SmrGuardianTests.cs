using Akka.Actor;
using Akka.Smr.Node;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Protocol.Messages;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests node shutdown: replicas first hand over leadership within a timeout, and the actors stop before the system does.
/// </summary>
public class SmrGuardianTests() : ActorSystemTest("akka { loglevel = WARNING, actor.serialize-messages = on }")
{
    [Fact]
    public void Hand_over_completes_when_all_replicas_are_ready_to_leave()
    {
        var guardian = Guardian(TimeSpan.FromMinutes(5));
        var (first, second) = (CreateTestProbe(), CreateTestProbe());
        Start(guardian, "b", first);
        Start(guardian, "a", second);
        Start(guardian, "only-a-proxy", null);

        guardian.Tell(TransferLeaderships.Instance);
        first.ExpectMsg<PrepareToLeave>();
        second.ExpectMsg<PrepareToLeave>();
        second.Reply(ReadyToLeave.Instance);
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));
        first.Reply(ReadyToLeave.Instance);
        ExpectMsg<Done>();
    }

    [Fact]
    public void Hand_over_waits_for_proxies_to_complete_pending_requests()
    {
        var guardian = Guardian(TimeSpan.FromMinutes(5));
        var (replica, proxy) = (CreateTestProbe(), CreateTestProbe());
        Start(guardian, "a", replica, proxy);

        guardian.Tell(TransferLeaderships.Instance);
        replica.ExpectMsg<PrepareToLeave>();
        replica.Reply(ReadyToLeave.Instance);
        proxy.ExpectMsg<PrepareToLeave>();
        ExpectNoMsg(TimeSpan.FromMilliseconds(50));
        proxy.Reply(ReadyToLeave.Instance);
        ExpectMsg<Done>();
    }

    [Fact]
    public void Hand_over_times_out_if_a_replica_does_not_answer()
    {
        var guardian = Guardian(TimeSpan.FromMilliseconds(100));
        var replica = CreateTestProbe();
        Start(guardian, "a", replica);
        EventFilter.Warning(contains: "have not handed over").ExpectOne(() =>
        {
            guardian.Tell(TransferLeaderships.Instance);
            replica.ExpectMsg<PrepareToLeave>();
            ExpectMsg<Done>();
        });
    }

    [Fact]
    public void Shutdown_without_replicas_completes_immediately()
    {
        var guardian = Guardian(TimeSpan.FromMinutes(5));
        guardian.Tell(TransferLeaderships.Instance);
        ExpectMsg<Done>();
        guardian.Tell(StopGroups.Instance);
        ExpectMsg<Done>();
    }

    [Fact]
    public void Group_started_during_shutdown_is_prepared_to_leave_immediately()
    {
        var guardian = Guardian(TimeSpan.FromMinutes(5));
        guardian.Tell(TransferLeaderships.Instance);
        ExpectMsg<Done>();
        var (replica, proxy) = (CreateTestProbe(), CreateTestProbe());
        Start(guardian, "late", replica, proxy);
        replica.ExpectMsg<PrepareToLeave>();
        proxy.ExpectMsg<PrepareToLeave>();
    }

    [Fact]
    public void StopGroups_stops_replicas_and_proxies()
    {
        var guardian = Guardian(TimeSpan.FromMinutes(5));
        var replica = CreateTestProbe();
        var proxy = CreateTestProbe();
        guardian.Tell(new GroupStarted(new GroupSettings { Name = "a" }, replica.Ref, proxy.Ref));
        Watch(replica.Ref);
        Watch(proxy.Ref);
        guardian.Tell(StopGroups.Instance);
        var stopped = new[] { ReceiveOne(RemainingOrDefault), ReceiveOne(RemainingOrDefault), ReceiveOne(RemainingOrDefault) };
        Assert.Equal(2, stopped.OfType<Terminated>().Count());
        Assert.Single(stopped.OfType<Done>());
    }

    [Fact]
    public void Final_snapshots_of_a_thousand_groups_are_taken_a_few_at_a_time()
    {
        var guardian = Sys.ActorOf(SmrGuardian.Props(new SmrSettings { StopSnapshotTimeout = TimeSpan.FromMinutes(5) }));
        var replicas = CreateTestProbe();
        for (var i = 0; i < 1000; i++)
            guardian.Tell(new GroupStarted(new GroupSettings { Name = $"g{i}" }, replicas.Ref, replicas.Ref));

        guardian.Tell(TakeFinalSnapshots.Instance);
        replicas.ReceiveN(FinalSnapshots.Concurrency, TimeSpan.FromMinutes(1));
        var taker = replicas.LastSender;
        replicas.ExpectNoMsg(TimeSpan.FromMilliseconds(50));
        for (var i = 0; i < 1000; i++)
            taker.Tell(new AdministrationDone(i % 2 == 0, false, "", null));

        ExpectMsg<Done>(TimeSpan.FromMinutes(1));
        replicas.ReceiveN(1000 - FinalSnapshots.Concurrency, TimeSpan.FromMinutes(1));
    }

    [Fact]
    public void Final_snapshots_time_out_if_a_replica_does_not_answer()
    {
        var guardian = Sys.ActorOf(SmrGuardian.Props(new SmrSettings { StopSnapshotTimeout = TimeSpan.FromMilliseconds(50) }));
        Start(guardian, "a", CreateTestProbe());
        EventFilter.Warning(contains: "1 of 1 replicas have not taken a snapshot").ExpectOne(TimeSpan.FromMinutes(1), () =>
        {
            guardian.Tell(TakeFinalSnapshots.Instance);
            ExpectMsg<Done>();
        });
    }

    private IActorRef Guardian(TimeSpan handOverTimeout) =>
        Sys.ActorOf(SmrGuardian.Props(new SmrSettings { HandOverTimeout = handOverTimeout }));

    private void Start(IActorRef guardian, string name, TestProbe? replica, TestProbe? proxy = null) =>
        guardian.Tell(
            new GroupStarted(
                new GroupSettings { Name = name }, replica?.Ref, proxy?.Ref ?? Sys.ActorOf(Props.Create(() => new IdleProxy()))));

    /// <summary>A proxy without pending requests.</summary>
    private sealed class IdleProxy : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is PrepareToLeave)
                Sender.Tell(ReadyToLeave.Instance);
        }
    }
}
