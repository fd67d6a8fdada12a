using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Runtime;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests the dispatcher that replicas run on.</summary>
public sealed class SleepingThreadsTests : Akka.TestKit.Xunit2.TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly Config Threads = """
        threads {
          type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr"
          dedicated-thread-pool.thread-count = 3
          shutdown-timeout = 1 ms
        }
        alone { type = "Akka.Smr.Runtime.BlockingDispatcherConfigurator, Akka.Smr", throughput = 30, dedicated-thread-pool.thread-count = 1 }
        """;

    public SleepingThreadsTests()
        : base(Threads)
    {
    }

    [Fact]
    public async Task There_are_as_many_as_the_section_says_and_all_of_them_work()
    {
        using var together = new Barrier(3);
        var actors = Enumerable.Range(0, 3).Select(_ => Sys.ActorOf(Props.Create(() => new Meeting(together)).WithDispatcher("threads"))).ToList();

        var threads = await Task.WhenAll(actors.Select(actor => actor.Ask<Thread>("meet", Patience)));

        Assert.Equal(["threads_1", "threads_2", "threads_3"], threads.Select(thread => thread.Name).Order());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task They_end_when_all_of_their_actors_have_stopped_and_are_there_again_for_the_next(bool hasLongTurns)
    {
        var dispatcher = hasLongTurns ? HighThroughputDispatcher.On(Sys, "threads") : "threads";
        using var alone = new Barrier(1);
        for (var i = 0; i < 3; i++)
        {
            var actor = Sys.ActorOf(Props.Create(() => new Meeting(alone)).WithDispatcher(dispatcher));
            var thread = await actor.Ask<Thread>("meet", Patience);
            Assert.True(await actor.GracefulStop(Patience));
            Assert.True(thread.Join(Patience));
        }
    }

    [Fact]
    public async Task What_is_thrown_beside_an_actor_is_told_and_ends_no_thread()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Error));
        for (var i = 0; i < 3; i++)
        {
            Sys.Dispatchers.Lookup("threads").Schedule(() => throw new InvalidOperationException("beside"));
            Assert.Equal("beside", ExpectMsg<Error>(Patience).Cause.Message);
        }

        await There_are_as_many_as_the_section_says_and_all_of_them_work();
    }

    [Fact]
    public void Who_serves_all_groups_has_long_turns_on_the_same_threads()
    {
        var servant = Sys.ActorOf(Props.Create(() => new Parrot()).WithDispatcher(HighThroughputDispatcher.On(Sys, "alone")));
        var other = Sys.ActorOf(Props.Create(() => new Parrot()).WithDispatcher("alone"));
        foreach (var actor in new[] { other, servant })
        {
            actor.Tell(0, TestActor);
            ExpectMsg((0, "alone_1"), Patience);
        }

        Sys.Dispatchers.Lookup("alone").Schedule(() =>
        {
            for (var number = 0; number <= 1000; number++)
                (number < 1000 ? servant : other).Tell(number, TestActor);
        });

        Assert.Equal((1000, "alone_1"), ReceiveN(1001, Patience).Last());
    }

    [Fact]
    public async Task Replicas_and_remoting_pass_turns()
    {
        using var system = ActorSystem.Create("passing", SmrDefaults.Config);
        Smr.Get(system);
        var (replicas, remoting) = (system.Dispatchers.Lookup(SmrDispatchers.Replicas), system.Dispatchers.Lookup("akka.remote.default-remote-dispatcher"));
        using var patience = new CancellationTokenSource(Patience);

        // Handoff starts only after one of the pool's threads is watching.
        while (!await IsPassed().WaitAsync(patience.Token))
            patience.Token.ThrowIfCancellationRequested();

        Task<bool> IsPassed()
        {
            var isPassed = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            replicas.Schedule(() => remoting.Schedule(() => isPassed.SetResult(Thread.CurrentThread.Name!.StartsWith(SmrDispatchers.Replicas, StringComparison.Ordinal))));
            return isPassed.Task;
        }
    }

    private sealed class Parrot : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(((int)message, Thread.CurrentThread.Name));
    }

    private sealed class Meeting(Barrier barrier) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            Sender.Tell(barrier.SignalAndWait(Patience) ? Thread.CurrentThread : new Status.Failure(new TimeoutException("Nobody came.")));
    }
}
