using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Runtime;

/// <summary>Tests the actors of one node on the event loop: ordering, virtual time, randomness and error reporting.</summary>
[Trait("Category", "Quick")]
public class LoopTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Reply_arrives_only_when_the_event_loop_runs()
    {
        var world = new SimulatedWorld(1);
        var echo = world.AddNode("n1").Start().ActorOf(Props.Create(() => new Echo()), "echo");

        var answer = echo.Ask<string>("hello");

        Assert.False(answer.IsCompleted);
        Assert.Equal("hello", world.RunUntil(answer, Second));
    }

    [Fact]
    public void Time_is_virtual()
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1");
        var system = node.Start();
        var before = system.Scheduler.Now;
        var received = new List<object>();
        system.Scheduler.ScheduleTellOnce(
            TimeSpan.FromDays(3), system.ActorOf(Props.Create(() => new Collector(received))), "late", ActorRefs.NoSender);

        world.RunFor(TimeSpan.FromDays(2));

        Assert.Equal(TimeSpan.FromDays(2), world.Now);
        Assert.Equal(TimeSpan.FromDays(2), system.Scheduler.Now - before);
        Assert.Empty(received);
        world.RunUntil(() => received.Count == 1, TimeSpan.FromDays(1) + Second);
    }

    [Fact]
    public void The_seed_picks_which_of_two_actors_runs_first()
    {
        var firsts = Enumerable.Range(0, 40).Select(seed =>
        {
            var world = new SimulatedWorld((ulong)seed);
            var system = world.AddNode("n1").Start();
            var log = new List<string>();
            foreach (var name in new[] { "a", "b" }) system.ActorOf(Props.Create(() => new Recorder(log, name))).Tell("go");
            world.RunUntil(() => log.Count == 2, Second);
            return log[0];
        }).ToList();

        Assert.Contains("a", firsts);
        Assert.Contains("b", firsts);
    }

    [Fact]
    public void Messages_between_two_actors_keep_their_order_under_every_seed()
    {
        for (ulong seed = 0; seed < 20; seed++)
        {
            var world = new SimulatedWorld(seed);
            var received = new List<object>();
            var target = world.AddNode("n1").Start().ActorOf(Props.Create(() => new Collector(received)));
            for (var i = 0; i < 100; i++) target.Tell(i);
            world.RunUntil(() => received.Count == 100, Second);
            Assert.Equal(Enumerable.Range(0, 100).Cast<object>(), received);
        }
    }

    [Fact]
    public void Actor_handles_one_message_in_each_step()
    {
        var world = new SimulatedWorld(1);
        var received = new List<object>();
        var collector = world.AddNode("n1").Start().ActorOf(Props.Create(() => new Collector(received)));
        for (var i = 0; i < 4; i++)
            collector.Tell(i);

        for (var count = 1; count <= 4; count++)
        {
            world.RunUntil(() => received.Count >= count, Second);
            Assert.Equal(count, received.Count);
        }
    }

    [Fact]
    public void A_condition_that_is_not_met_names_the_seed_the_nodes_and_the_last_events()
    {
        var world = new SimulatedWorld(4711);
        world.AddNode("n1").Start().ActorOf(Props.Create(() => new Echo()), "echo").Tell("?");
        world.AddNode("n2");

        var failure = Assert.Throws<SimulationException>(() => world.RunUntil(() => false, TimeSpan.FromMinutes(1)));

        Assert.Contains("seed 4711", failure.Message, StringComparison.Ordinal);
        Assert.Contains("n1: Running", failure.Message, StringComparison.Ordinal);
        Assert.Contains("n2: Down", failure.Message, StringComparison.Ordinal);
        Assert.Contains("tell /user/echo String", failure.Message, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromMinutes(1), world.Now);
    }

    [Fact]
    public void An_exception_that_escapes_the_loop_names_seed_and_step()
    {
        var world = new SimulatedWorld(4712);
        world.After(Second, "fail", () => throw new InvalidOperationException("oops"));

        var failure = Assert.Throws<SimulationException>(() => world.RunFor(2 * Second));

        Assert.Contains("seed 4712, step ", failure.Message, StringComparison.Ordinal);
        Assert.Equal("oops", failure.InnerException!.Message);
    }

    [Fact]
    public void Async_script_fails_only_if_it_stops_at_an_await()
    {
        SimulatedWorld.Run(1, static async _ => await Task.CompletedTask);
        var failure = Assert.Throws<SimulationException>(
            static () => SimulatedWorld.Run(1, static async _ => await new TaskCompletionSource().Task));
        Assert.Contains("RunUntil", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Trace_does_not_depend_on_the_decimal_separator()
    {
        Assert.Equal(HashWith("."), HashWith(","));

        static ulong HashWith(string separator) => SimulatedWorld.Run(() =>
        {
            CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = separator } };
            var world = new SimulatedWorld(1);
            world.Network.OneWay(world.AddNode("a").Name, world.AddNode("b").Name).Loss(0.5).Duplication(0.5);
            world.RunFor(Second);
            return world.Trace.Hash;
        });
    }

    [Fact]
    public void Exception_of_an_async_script_reaches_the_caller() => Assert.Throws<FormatException>(
        static () => SimulatedWorld.Run(1, static async _ => await Task.FromException(new FormatException())));

    [Fact]
    public void Livelock_is_detected()
    {
        var world = new SimulatedWorld(1) { MaxStepsPerInstant = 1000 };
        var node = world.AddNode("n1");
        node.DelayThreads(0, Latency.None);
        node.Start().ActorOf(Props.Create(() => new Restless())).Tell("go");

        var failure = Assert.Throws<SimulationException>(() => world.RunFor(Second));

        Assert.Contains("livelock", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Access_from_another_thread_fails_the_run()
    {
        var world = new SimulatedWorld(1);
        var echo = world.AddNode("n1").Start().ActorOf(Props.Create(() => new Echo()));
        world.RunFor(Second);
        Exception? caught = null;
        var intruder = new Thread(() => caught = Record.Exception(() => world.After(Second, "late", () => echo.Tell("?"))));
        intruder.Start();
        intruder.Join();

        Assert.Contains("Look for Task.Delay", Assert.IsType<SimulationException>(caught).Message, StringComparison.Ordinal);
        Assert.Throws<SimulationException>(() => world.RunFor(Second));
    }

    [Fact]
    public void Access_from_a_thread_without_application_code_names_the_release_of_Akka()
    {
        var world = new SimulatedWorld(1);
        var echo = world.AddNode("n1").Start().ActorOf(Props.Create(() => new Echo()));
        world.RunFor(Second);
        var source = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var piped = source.Task.PipeTo(echo);
        source.SetResult("from the thread pool");
        SpinWait.SpinUntil(() => piped.IsCompleted);

        var message = Assert.Throws<SimulationException>(() => world.RunFor(Second)).Message;

        Assert.Contains("no code of the application", message, StringComparison.Ordinal);
        Assert.Contains($"Akka.NET {typeof(ActorSystem).Assembly.GetName().Version!.ToString(3)}", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Coordinated_shutdown_that_is_run_directly_fails_the_run_with_the_remedy()
    {
        var world = new SimulatedWorld(1);
        var shutdown = CoordinatedShutdown.Get(world.AddNode("n1").Start());
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceStop, "any", () => Task.FromResult(Done.Instance));
        var run = shutdown.Run(CoordinatedShutdown.UnknownReason.Instance);
        SpinWait.SpinUntil(() => run.IsCompleted);

        var message = Assert.Throws<SimulationException>(() => world.RunFor(Second)).Message;

        Assert.Contains("Call SimulatedNode.Leave", message, StringComparison.Ordinal);
    }

    [Fact]
    public void Log_messages_appear_in_the_trace()
    {
        var world = new SimulatedWorld(1, keepsText: true);
        var system = world.AddNode("n1", ConfigurationFactory.ParseString("akka.loglevel = INFO")).Start();
        system.Log.Info("seen {0} times", 7);
        world.RunFor(Second);

        Assert.Contains(world.Trace.Lines, line => line.Contains("seen 7 times", StringComparison.Ordinal));
    }

    [Fact]
    public void Coordinated_shutdown_runs_in_virtual_time_and_the_node_can_restart()
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1");
        var first = node.Start();
        var ended = new List<TimeSpan>();
        foreach (var phase in new[] { CoordinatedShutdown.PhaseBeforeServiceUnbind, CoordinatedShutdown.PhaseBeforeClusterShutdown })
            CoordinatedShutdown.Get(first).AddTask(phase, "wait", () => Waiting(world, ended));

        world.RunUntil(node.Leave(), TimeSpan.FromMinutes(1));

        Assert.Equal([Second, 2 * Second], ended);
        Assert.Equal(NodeState.Down, node.State);
        Assert.NotSame(first, node.Start());
        Assert.Equal("again", world.RunUntil(node.System.ActorOf(Props.Create(() => new Echo())).Ask<string>("again"), Second));
    }

    [Fact]
    public void A_phase_of_the_shutdown_that_does_not_end_times_out_in_virtual_time()
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1", ConfigurationFactory.ParseString("akka.coordinated-shutdown.phases.service-unbind.timeout = 7 s"));
        CoordinatedShutdown.Get(node.Start()).AddTask(
            CoordinatedShutdown.PhaseServiceUnbind, "never", () => new TaskCompletionSource<Done>().Task);

        world.RunUntil(node.Leave(), TimeSpan.FromMinutes(1));

        Assert.Equal((7 * Second, NodeState.Down), (world.Now, node.State));
    }

    [Fact]
    public void Shutdown_has_its_reason_and_runs_once_for_all_callers()
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1");
        var shutdown = CoordinatedShutdown.Get(node.Start());
        var ended = new List<TimeSpan>();
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceStop, "wait", () => Waiting(world, ended));
        var first = node.Leave();
        world.RunFor(Second / 2);

        Task[] later = [node.Leave(), shutdown.Run(CoordinatedShutdown.UnknownReason.Instance)];
        world.RunFor(3 * Second);

        Assert.Same(CoordinatedShutdown.ClrExitReason.Instance, shutdown.ShutdownReason);
        Assert.Equal([Second], ended);
        Assert.True(later.Append(first).All(task => task.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData("throws", typeof(FormatException))]
    [InlineData("fails", typeof(FormatException))]
    [InlineData("hangs", typeof(TimeoutException))]
    public void Failed_task_ends_the_shutdown_only_in_a_phase_that_does_not_recover(string task, Type expected)
    {
        Assert.Equal((null, true), Leave(recover: "on"));
        Assert.Equal((expected, false), Leave(recover: "off"));

        (Type? Failure, bool HasContinued) Leave(string recover)
        {
            var world = new SimulatedWorld(1);
            var config = ConfigurationFactory.ParseString($"akka.coordinated-shutdown.phases.service-unbind.recover = {recover}");
            var node = world.AddNode("n1", config);
            var shutdown = CoordinatedShutdown.Get(node.Start());
            shutdown.AddTask(CoordinatedShutdown.PhaseServiceUnbind, task, () => task switch
            {
                "throws" => throw new FormatException(),
                "fails" => Task.FromException<Done>(new FormatException()),
                _ => new TaskCompletionSource<Done>().Task,
            });
            var ended = new List<TimeSpan>();
            shutdown.AddTask(CoordinatedShutdown.PhaseServiceStop, "wait", () => Waiting(world, ended));

            var failure = Record.Exception(() => world.RunUntil(node.Leave(), TimeSpan.FromMinutes(1)));
            return (failure?.GetBaseException().GetType(), ended.Count > 0);
        }
    }

    [Fact]
    public void Exception_in_a_timer_during_shutdown_fails_the_run()
    {
        var world = new SimulatedWorld(1);
        var node = world.AddNode("n1");
        var system = node.Start();
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "throws later", () =>
        {
            system.Scheduler.Advanced.ScheduleOnce(Second, () => throw new InvalidDataException("of the timer"));
            return new TaskCompletionSource<Done>().Task;
        });

        var ended = Assert.Throws<SimulationException>(() => world.RunUntil(node.Leave(), TimeSpan.FromMinutes(1)));

        Assert.IsType<InvalidDataException>(ended.InnerException);
    }

    [Fact]
    public void Plugin_node_paused_during_shutdown_starts_no_real_timer()
    {
        var world = new SimulatedWorld(1);
        var config = ConfigurationFactory.ParseString(
            """akka.smr { hand-over-timeout = 25 ms, groups.g.members = ["n9=akka.tcp://sim@n9:2552"] }""");
        var (node, busy) = (world.AddNode("n1", config.WithFallback(SimulatedGroup.NodeSettings)), world.AddNode("n2"));
        Smr.Get(node.Start()).StartProxy("g").Tell("what the node waits for");
        world.RunFor(Second);
        var hasBegun = false;
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseBeforeClusterShutdown, "begun", () =>
        {
            hasBegun = true;
            return Task.FromResult(Done.Instance);
        });
        var leaving = node.Leave();
        world.RunUntil(() => hasBegun, Second);

        // The restarts take real time, during which a real timer would fire on another thread.
        node.Pause();
        for (var i = 0; i < 200; i++)
            busy.Restart();
        node.Resume();
        world.RunUntil(leaving, TimeSpan.FromMinutes(1));

        Assert.Equal(NodeState.Down, node.State);
    }

    private sealed class Recorder(List<string> log, string name) : UntypedActor
    {
        protected override void OnReceive(object message) => log.Add(name);
    }

    private sealed class Restless : UntypedActor
    {
        protected override void OnReceive(object message) => Self.Tell(message);
    }

    private static Task<Done> Waiting(SimulatedWorld world, List<TimeSpan> ended)
    {
        var done = new TaskCompletionSource<Done>();
        world.After(Second, "done", () =>
        {
            ended.Add(world.Now);
            done.SetResult(Done.Instance);
        });
        return done.Task;
    }
}
