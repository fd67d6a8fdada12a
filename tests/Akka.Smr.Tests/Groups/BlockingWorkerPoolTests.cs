using Akka.Dispatch;
using Akka.Event;
using Akka.Smr.Runtime.Dispatchers;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests worker pools that hand work to each other without waking a thread. An endless watch interval ensures that polling cannot hide a
/// missed wake-up.
/// </summary>
[Trait("Category", "Slow")]
public sealed class BlockingWorkerPoolTests : IDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Endless = TimeSpan.FromDays(1);

    private readonly List<BlockingWorkerPool> _pools = [];

    public void Dispose() => _pools.ForEach(static pool => pool.Stop());

    [Theory]
    [InlineData(true, true, "teller_1")]
    [InlineData(true, false, "told_1")]
    [InlineData(false, true, "told_1")]
    public async Task Thread_runs_the_work_it_submits_to_another_pool_if_both_pools_allow_handoff(
        bool sourcePasses, bool targetPasses, string expected)
    {
        var (source, target) = (CreatePool("teller", sourcePasses ? Endless : null), CreatePool("told", targetPasses ? Endless : null));

        Assert.Equal(expected, await Submit(source, () => Submit(target, ThreadName)).Unwrap().WaitAsync(WaitTimeout));
    }

    [Fact]
    public async Task Task_that_waits_for_work_it_submitted_does_not_deadlock()
    {
        var (source, target) = (CreatePool("teller", Endless), CreatePool("told", BlockingWorkerPool.PollInterval));
        for (var i = 0; i < 3; i++)
            Assert.True(await Submit(source, () => Submit(target, ThreadName).Wait(WaitTimeout)));
    }

    [Fact]
    public async Task Thread_with_pending_work_in_its_own_pool_wakes_the_other_pool()
    {
        var (source, target) = (CreatePool("teller", Endless), CreatePool("told", Endless));

        var (given, own) = await Submit(source, () => (Submit(target, ThreadName), Submit(source, ThreadName)));

        Assert.Equal(["told_1", "teller_1"], await Task.WhenAll(given, own).WaitAsync(WaitTimeout));
    }

    [Fact]
    public async Task Submitting_more_than_the_handoff_limit_wakes_a_thread()
    {
        var (source, target) = (CreatePool("teller", Endless), CreatePool("told", Endless));

        Assert.True(
            await Submit(
                source, () =>
                    Task.WaitAll(
                        [.. Enumerable.Range(0, BlockingWorkerPool.MaxHandedOffTasks + 1).Select(_ => Submit(target, ThreadName))],
                        WaitTimeout)));
    }

    [Fact]
    public async Task Submitting_to_a_third_pool_wakes_its_thread()
    {
        var (source, second, third) = (CreatePool("teller", Endless), CreatePool("second", Endless), CreatePool("third", Endless));

        var (passed, woken) = await Submit(source, () => (Submit(second, ThreadName), Submit(third, ThreadName)));

        Assert.Equal(["teller_1", "third_1"], await Task.WhenAll(passed, woken).WaitAsync(WaitTimeout));
    }

    [Fact]
    public void Idle_pool_stops_watching()
    {
        var pool = CreatePool("idle", TimeSpan.FromMilliseconds(1));

        Assert.True(SpinWait.SpinUntil(() => !pool.HasPoller, WaitTimeout));
    }

    /// <summary>With the short interval, wake-ups race with the end of a watch.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public void No_work_is_lost_between_pools(int watchMilliseconds)
    {
        BlockingWorkerPool[] pools = [.. Enumerable.Range(1, 3).Select(
            threads => CreatePool($"crew-{threads}", TimeSpan.FromMilliseconds(watchMilliseconds), threads)), CreatePool("apart", null)];
        for (var seed = 0; seed < 2000; seed++)
        {
            using var left = new CountdownEvent(1);
            Branch(left, seed, depth: 4);
            Assert.True(left.Wait(WaitTimeout), $"seed {seed}");
        }

        void Branch(CountdownEvent left, int seed, int depth)
        {
            var random = new Random(seed);
            for (var turns = depth > 0 ? random.Next(5) : 0; turns > 0; turns--)
            {
                var next = random.Next();
                left.AddCount();
                pools[random.Next(pools.Length)].TryEnqueue(new ActionRunnable(() => Branch(left, next, depth - 1)));
            }

            left.Signal();
        }
    }

    private static string ThreadName() => Thread.CurrentThread.Name!;

    private static Task<T> Submit<T>(BlockingWorkerPool pool, Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(pool.TryEnqueue(new ActionRunnable(() => done.SetResult(work()))));
        return done.Task;
    }

    /// <summary>Creates a pool that has already run work. With an endless interval, waits until one of its threads is watching.</summary>
    private BlockingWorkerPool CreatePool(string id, TimeSpan? watch, int threads = 1)
    {
        var pool = new BlockingWorkerPool(id, threads, watch, new EventStream(debug: false));
        _pools.Add(pool);
        Assert.True(Submit(pool, ThreadName).Wait(WaitTimeout));
        Assert.True(watch != Endless || SpinWait.SpinUntil(() => pool.HasPoller, WaitTimeout));
        return pool;
    }
}
