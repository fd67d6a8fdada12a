using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Watchdog;
using Akka.TestKit;
using Xunit;

namespace Akka.Smr.Tests.Watchdog;

/// <summary>Tests the watchdog in virtual time. The test itself plays the state machine's actor.</summary>
public sealed class HandlerWatchdogTests : ActorSystemTest
{
    private readonly HandlerWatch _watch = new();
    private readonly ManualScheduler _time;
    private readonly TestProbe _parent;

    public HandlerWatchdogTests()
    {
        _time = new ManualScheduler(Log);
        _parent = CreateTestProbe();
        var machine = _parent.ChildActorOf(Props.Empty);
        var watchdog = new HandlerWatchdog((ExtendedActorSystem)Sys, _time);
        _watch.Watched = new WatchedMachine(watchdog, _watch, machine, _parent.Ref, typeof(Blocker), new GroupSettings { Name = "g" });
    }

    [Fact]
    public void Handler_is_reported_at_the_threshold_and_then_every_second_with_the_wrapped_type_and_its_token()
    {
        _watch.BeginMessage("message");
        _watch.Enter(new Envelope(new BlockingCommand()), "token");
        _watch.Enter("nested");
        _watch.Exit();
        Tick(65);
        _watch.Exit();
        Tick(1);

        var first = new HandlerStuck(typeof(BlockingCommand), TimeSpan.FromSeconds(5), "token") { Kind = HandlerKind.Decision };
        Assert.Equal([first, first with { Duration = TimeSpan.FromSeconds(6) }, HandlerReturned.Instance], Reports());
    }

    [Fact]
    public void Slow_start_is_reported_only_after_the_timeout()
    {
        _watch.BeginMessage(new StartMachine(new GroupSettings { Name = "g" }));
        Tick(155);

        Assert.Equal(TimeSpan.FromSeconds(15), Assert.IsType<HandlerStuck>(Assert.Single(Reports())).Duration);
    }

    [Fact]
    public void Slow_loading_of_idempotency_keys_is_not_reported()
    {
        _watch.BeginMessage("message");
        _watch.EnterAs(HandlerKind.Keys);
        Tick(155);

        Assert.Empty(Reports());
    }

    [Fact]
    public void Pause_of_the_whole_process_is_not_reported()
    {
        _watch.BeginMessage("message");
        _watch.Enter(new BlockingCommand());
        Tick(2);

        _time.Fire(after: TimeSpan.FromHours(1));
        Tick(2);

        Assert.Empty(Reports());
    }

    [Fact]
    public void Long_batch_of_short_handlers_is_not_reported()
    {
        var command = new BlockingCommand();
        _watch.BeginMessage("message");
        for (var i = 0; i < 5; i++)
        {
            _watch.Enter(command);
            Tick(40);
            _watch.Exit();
        }

        Assert.Empty(Reports());
    }

    [Fact]
    public void Messages_share_one_timer_which_stops_while_the_state_machine_is_idle()
    {
        Assert.Equal(0, _time.Pending);
        for (var round = 0; round < 2; round++)
        {
            for (var i = 0; i < 3; i++)
            {
                _watch.BeginMessage("message");
                _watch.EndMessage();
            }

            Assert.Equal(1, _time.Pending);
            Tick(1);
            Assert.Equal(0, _time.Pending);
        }
    }

    [Fact]
    public async Task Threads_are_replaced_up_to_the_limit_and_a_retired_thread_frees_its_place()
    {
        var pool = new BlockingWorkerPool("pool", 1, null, Sys.EventStream) { MaxReplacementThreads = 1 };
        var (first, second) = (new Gate(), new Gate());
        var timeout = TimeSpan.FromSeconds(30);

        Assert.True((await Block(first)).TryReplace());
        var replacement = await Block(second);
        Assert.False(replacement.TryReplace());
        first.Open();
        Assert.True(SpinWait.SpinUntil(() => first.Blocked is { IsAlive: false }, timeout));
        Assert.True(replacement.TryReplace());
        second.Open();
        pool.Stop();

        Task<BlockingWorkerPool.Worker> Block(Gate gate)
        {
            var started = new TaskCompletionSource<BlockingWorkerPool.Worker>(TaskCreationOptions.RunContinuationsAsynchronously);
            pool.TryEnqueue(new ActionRunnable(() => gate.Pass(started.TrySetResult(BlockingWorkerPool.CurrentWorker!))));
            return started.Task.WaitAsync(timeout);
        }
    }

    [Fact]
    public void Status_carries_the_fault_in_a_form_that_version_1_0_0_accepts()
    {
        var status = new GroupStatus { Group = "g", Node = "n1", Role = "Leader", Members = [], FaultKind = ReplicaFault.HandlerStuck };

        var bytes = AdministrationCodec.Write(new StatusReport(status));

        Assert.Equal(ReplicaFault.HandlerStuck, AdministrationCodec.ReadStatus(bytes).Status.FaultKind);
        Assert.Equal((uint)ReplicaFault.MachineFailed, Protocol.Serialization.Proto.StatusReport.Parser.ParseFrom(bytes).FaultKind);
    }

    private void Tick(int times)
    {
        for (var i = 0; i < times; i++)
            _time.Fire(after: HandlerWatchdog.Interval);
    }

    private List<object> Reports()
    {
        _parent.Ref.Tell(Done.Instance);
        var reports = new List<object>();
        while (_parent.ExpectMsg<object>() is var report and not Done)
            reports.Add(report);
        return reports;
    }

    private sealed record Envelope(object Message) : ICommandEnvelope
    {
        public ReadOnlyMemory<byte> Payload => default;
    }

    /// <summary>A scheduler whose timers fire when the test says so, however late that is.</summary>
    private sealed class ManualScheduler(ILoggingAdapter log) : SchedulerBase(Config.Empty, log)
    {
        private readonly Queue<Action> _timers = new();
        private TimeSpan _now;

        public int Pending => _timers.Count;

        public override TimeSpan MonotonicClock => _now;

        public override TimeSpan HighResMonotonicClock => _now;

        protected override DateTimeOffset TimeNow => DateTimeOffset.UnixEpoch + _now;

        public void Fire(TimeSpan after)
        {
            _now += after;
            _timers.Dequeue()();
        }

        protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) => _timers.Enqueue(action);

        protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
            _timers.Enqueue(action.Run);

        protected override void InternalScheduleTellOnce(
            TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
            throw new NotSupportedException();

        protected override void InternalScheduleTellRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
            throw new NotSupportedException();

        protected override void InternalScheduleRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) => throw new NotSupportedException();

        protected override void InternalScheduleRepeatedly(
            TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) => throw new NotSupportedException();
    }
}
