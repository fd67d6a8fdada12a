using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Runtime.Dispatchers;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the dispatcher that replicas run on.</summary>
public sealed class BlockingDispatcherTests : ActorSystemTest
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(30);

    private static readonly Config Threads = """
        threads {
          type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr"
          dedicated-thread-pool.thread-count = 3
          shutdown-timeout = 1 ms
        }
        mistyped { type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr", event-loop = fast }
        alone { type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr", throughput = 30, dedicated-thread-pool.thread-count = 1 }
        """;

    public BlockingDispatcherTests()
        : base(Threads)
    {
    }

    [Fact]
    public async Task Dispatcher_runs_the_configured_number_of_threads()
    {
        using var together = new Barrier(3);
        var actors = Enumerable.Range(0, 3)
            .Select(_ => Sys.ActorOf(Props.Create(() => new BarrierActor(together)).WithDispatcher("threads"))).ToList();

        var threads = await Task.WhenAll(actors.Select(actor => actor.Ask<Thread>("meet", WaitTimeout)));

        Assert.Equal(["threads_1", "threads_2", "threads_3"], threads.Select(thread => thread.Name).Order());
    }

    [Fact]
    public void Unknown_use_of_the_event_loop_is_refused_with_the_choices() => Assert.Equal(
        "mistyped.event-loop is \"fast\". It must be on, off or while-fast.",
        Assert.ThrowsAny<Exception>(() => Sys.Dispatchers.Lookup("mistyped")).GetBaseException().Message);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Threads_end_when_all_actors_have_stopped_and_restart_for_the_next_actor(bool isHighThroughput)
    {
        var dispatcher = isHighThroughput ? HighThroughputDispatcher.On(Sys, "threads") : "threads";
        using var alone = new Barrier(1);
        for (var i = 0; i < 3; i++)
        {
            var actor = Sys.ActorOf(Props.Create(() => new BarrierActor(alone)).WithDispatcher(dispatcher));
            var thread = await actor.Ask<Thread>("meet", WaitTimeout);
            Assert.True(await actor.GracefulStop(WaitTimeout));
            Assert.True(thread.Join(WaitTimeout));
        }
    }

    [Fact]
    public async Task Exception_outside_an_actor_is_logged_and_ends_no_thread()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Error));
        for (var i = 0; i < 3; i++)
        {
            Sys.Dispatchers.Lookup("threads").Schedule(() => throw new InvalidOperationException("beside"));
            Assert.Equal("beside", ExpectMsg<Error>(WaitTimeout).Cause.Message);
        }

        await Dispatcher_runs_the_configured_number_of_threads();
    }

    [Fact]
    public void High_throughput_dispatcher_processes_more_messages_per_run_on_the_same_threads()
    {
        var highThroughput = Sys.ActorOf(
            Props.Create(() => new ThreadNameEcho()).WithDispatcher(HighThroughputDispatcher.On(Sys, "alone")));
        var other = Sys.ActorOf(Props.Create(() => new ThreadNameEcho()).WithDispatcher("alone"));
        foreach (var actor in new[] { other, highThroughput })
        {
            actor.Tell(0, TestActor);
            ExpectMsg((0, "alone_1"), WaitTimeout);
        }

        Sys.Dispatchers.Lookup("alone").Schedule(() =>
        {
            for (var number = 0; number <= 1000; number++)
                (number < 1000 ? highThroughput : other).Tell(number, TestActor);
        });

        Assert.Equal((1000, "alone_1"), ReceiveN(1001, WaitTimeout).Last());
    }

    [Fact]
    public async Task Replica_dispatcher_hands_off_work_to_the_remoting_dispatcher()
    {
        using var system = ActorSystem.Create("passing", SmrDefaults.Config);
        Smr.Get(system);
        var (replicas, remoting) =
            (system.Dispatchers.Lookup(SmrDispatchers.Replicas), system.Dispatchers.Lookup("akka.remote.default-remote-dispatcher"));
        using var timeout = new CancellationTokenSource(WaitTimeout);

        // Handoff starts only after one of the pool's threads is watching.
        while (!await IsPassed().WaitAsync(timeout.Token))
            timeout.Token.ThrowIfCancellationRequested();

        Task<bool> IsPassed()
        {
            var isPassed = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            replicas.Schedule(
                () => remoting.Schedule(
                    () => isPassed.SetResult(Thread.CurrentThread.Name!.StartsWith(SmrDispatchers.Replicas, StringComparison.Ordinal))));
            return isPassed.Task;
        }
    }

    private sealed class ThreadNameEcho : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(((int)message, Thread.CurrentThread.Name));
    }

    private sealed class BarrierActor(Barrier barrier) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            Sender.Tell(
                barrier.SignalAndWait(WaitTimeout) ? Thread.CurrentThread : new Status.Failure(new TimeoutException("Nobody came.")));
    }
}
