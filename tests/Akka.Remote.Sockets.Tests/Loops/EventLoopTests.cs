using System.Net.Sockets;
using Akka.Dispatch;
using Akka.Remote.Sockets.IO;
using Akka.Remote.Sockets.Loops;
using Akka.Remote.Sockets.Settings;

namespace Akka.Remote.Sockets.Tests.Loops;

/// <summary>Tests the tasks that run on a transport's event loops.</summary>
[Trait("Category", "Slow")]
public sealed class EventLoopTests : IAsyncLifetime
{
    private const string OneLoop = "sockets.io-threads = 1";
    private const string NoTakeover = "sockets.watchdog-interval = 60 s";

    private readonly TaskCompletionSource _gate = new();
    private readonly List<BareTransport> _transports = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _gate.TrySetResult();
        foreach (var transport in _transports)
            await transport.DisposeAsync();
    }

    [Fact]
    public async Task Round_runs_actors_then_handlers_then_sends_then_flushes()
    {
        var loops = LoopsOf(await Start($"{OneLoop}, {NoTakeover}"));
        var order = new Inbox<string>();

        // A round that exceeds its budget, as the first ones do, offloads handlers and flushes.
        await Waiting.Until("a round stays within its budget", async () =>
        {
            var policy = new InlinePolicy(_ => order.Add("offloaded"));
            loops.TryRun(new Work(() =>
            {
                loops.TryRunInline(new Work(() => order.Add("flush")), LoopStage.Flushes, policy);
                EventLoop.Current!.Queue.TryAdd(LoopStage.Sends, new LoopTask(new Work(() => order.Add("send")), null));
                loops.TryRunInline(new Work(() => order.Add("handler")), LoopStage.Handlers, policy);
                loops.TryRun(new Work(() => order.Add("actor")));
            }));
            string[] seen = [await order.Next(), await order.Next(), await order.Next(), await order.Next()];
            return seen is ["actor", "handler", "send", "flush"];
        });
    }

    [Fact]
    public async Task Writes_of_a_round_are_sent_together_at_its_end()
    {
        var (server, client) = (await Start(""), await Start($"{OneLoop}, {NoTakeover}"));
        var (sender, receiver) = (await client.Connect(server.Address), await server.Accept());

        var queued = await On(LoopsOf(client), () =>
        {
            for (byte frame = 0; frame < 3; frame++)
                sender.Write(frame);
            return sender.QueuedBytes;
        });

        Assert.Equal(3 * (4 + 1), queued);
        for (byte frame = 0; frame < 3; frame++)
            Assert.Equal([frame], await receiver.Read());
    }

    [Fact]
    public async Task First_stall_after_ten_thousand_fast_tasks_stops_neither_tasks_nor_sockets()
    {
        var (server, client) = (await Start(""), await Start(OneLoop));
        var (near, far) = (await client.Connect(server.Address), await server.Accept());
        var loops = LoopsOf(client);
        var policy = new InlinePolicy(task => ((Handler)task).Offloaded());
        for (var fast = 0; fast < 10_000;)
            fast += await Inline(loops, policy, static () => { }) is null ? 0 : 1;

        Thread? stalled = null;
        await Waiting.Until("the blocking task runs on the loop", async () => (stalled = await Inline(loops, policy, () =>
        {
            near.Write(9);
            _gate.Task.Wait();
        })) is not null);

        Assert.Equal([9], await far.Read());
        await far.AssertDelivers(near);
        Assert.NotSame(stalled, await On(loops, static () => Thread.CurrentThread));
        Assert.Null(await Inline(loops, policy, static () => { }));

        _gate.SetResult();
        Assert.True(stalled!.Join(Waiting.Limit), "The thread that has lost the loop must end.");
        await Waiting.Until("tasks run on the loop again", async () => await Inline(loops, policy, static () => { }) is not null);
    }

    [Fact]
    public async Task Task_that_waits_for_a_later_task_completes_also_after_the_loop_was_idle()
    {
        var loops = LoopsOf(await Start($"{OneLoop}, sockets.watchdog-interval = 1 ms"));
        for (var repeat = 0; repeat < 20; repeat++)
        {
            var first = await On(loops, () => On(loops, static () => true).Wait(Waiting.Limit) ? Thread.CurrentThread : null);
            Assert.True(first!.Join(Waiting.Limit));
        }
    }

    [Fact]
    public async Task Endless_tasks_starve_neither_sockets_nor_handlers()
    {
        var (server, client) = (await Start(""), await Start($"{OneLoop}, {NoTakeover}"));
        var (near, far) = (await client.Connect(server.Address), await server.Accept());
        var loops = LoopsOf(client);
        Work? endless = null;
        loops.TryRun(endless = new Work(() => _ = _gate.Task.IsCompleted || loops.TryRun(endless!)));

        await far.AssertDelivers(near);
        Assert.Null(await Inline(loops, new InlinePolicy(task => ((Handler)task).Offloaded()), static () => { }));
    }

    [Fact]
    public async Task Backlog_of_one_loop_goes_to_an_idle_loop()
    {
        var loops = LoopsOf(await Start($"sockets.io-threads = 2, {NoTakeover}"));
        var busy = new TaskCompletionSource<EventLoop?>();
        loops.TryRun(new Work(() =>
        {
            busy.SetResult(EventLoop.Current);
            _gate.Task.Wait();
        }));

        var ranOn = new Inbox<EventLoop?>();
        await Waiting.Until("a task has run", () => loops.TryRun(new Work(() => ranOn.Add(EventLoop.Current))) && !ranOn.IsEmpty);

        Assert.NotSame(await busy.Task, Assert.IsType<EventLoop>(await ranOn.Next()));
    }

    [Fact]
    public async Task Failed_task_does_not_end_the_loop()
    {
        var loops = LoopsOf(await Start($"{OneLoop}, {NoTakeover}"));
        loops.TryRun(new Work(static () => throw new InvalidOperationException("A test's failure.")));

        Assert.True(await On(loops, static () => true));
    }

    [Fact]
    public async Task Every_task_that_a_stopping_loop_accepts_runs()
    {
        var transport = await Start(OneLoop);
        var loops = LoopsOf(transport);
        var (accepted, run) = (0, 0);
        var stopping = Task.Run(transport.Transport.Shutdown);

        while (loops.TryRun(new Work(() => Interlocked.Increment(ref run))))
            accepted++;

        await stopping.WaitAsync(Waiting.Limit);
        await Waiting.Until("all accepted tasks have run", () => Volatile.Read(ref run) == accepted);
    }

    [Fact]
    public async Task Loop_takes_no_tasks_of_another_actor_system()
    {
        var (one, other) = (LoopsOf(await Start(OneLoop)), LoopsOf(await Start(OneLoop)));
        var policy = new InlinePolicy(static _ => { });

        Assert.False(await On(one, () => other.TryRunInline(new Work(static () => { }), LoopStage.Handlers, policy)));
        var (own, foreign) = await On(one, () => (EventLoop.Current, On(other, static () => EventLoop.Current)));
        Assert.NotSame(own, await foreign);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(8, 4)]
    [InlineData(64, 8)]
    public void Number_of_loops_follows_the_cores(int cores, int loops) => Assert.Equal(loops, TransportSettings.LoopsFor(cores));

    [Fact]
    public void Wake_signal_works_in_its_portable_form_and_in_that_of_this_system()
    {
        foreach (var signal in (WakeSignal[])[new WakeSignal(usesTcp: true), new WakeSignal()])
        {
            using var owned = signal;
            signal.Set();
            signal.Set();
            Assert.True(signal.Reader.Poll(Waiting.Limit, SelectMode.SelectRead));
            Assert.True(signal.TryReset());
            Assert.Equal(0, signal.Reader.Available);
        }
    }

    private static EventLoops LoopsOf(BareTransport transport) => EventLoops.Of(transport.Transport.System);

    private static Task<T> On<T>(EventLoops loops, Func<T> run)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(loops.TryRun(new Work(() => result.SetResult(run()))));
        return result.Task.WaitAsync(Waiting.Limit);
    }

    /// <summary>Offers a handler to the loop. Returns the thread on which it has started, or null if it was offloaded.</summary>
    private static async Task<Thread?> Inline(EventLoops loops, InlinePolicy policy, Action run)
    {
        var handler = new Handler(run);
        Assert.True(await On(loops, () => loops.TryRunInline(handler, LoopStage.Handlers, policy)));
        return await handler.Started.WaitAsync(Waiting.Limit);
    }

    private async Task<BareTransport> Start(string settings)
    {
        _transports.Add(await BareTransport.Start(settings));
        return _transports[^1];
    }

    private sealed class Handler(Action run) : IRunnable
    {
        private readonly TaskCompletionSource<Thread?> _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Thread?> Started => _started.Task;

        public void Offloaded() => _started.SetResult(null);

        public void Run()
        {
            _started.SetResult(Thread.CurrentThread);
            run();
        }

        public void Execute() => Run();
    }
}
