using Akka.Persistence.Log.Storage;
using Xunit;

namespace Akka.Persistence.Log.Tests.Events;

/// <summary>Tests work that the dedicated thread and its callers process in turn.</summary>
public sealed class StorageThreadTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Concurrent_callers_get_all_their_work_processed_in_order_and_by_one_thread_at_a_time()
    {
        const int Callers = 4, Items = 20_000;
        var (processed, running, violations, onCallers) = (new int[Callers], 0, 0, 0);
        var thread = new StorageThread<(int Caller, int Item)>("storage", Process, static () => { });

        await Task.WhenAll(Enumerable.Range(0, Callers).Select(caller =>
            Task.Factory.StartNew(() => Call(caller), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));

        Assert.True(thread.Stop(WaitTimeout));
        Assert.Equal(0, violations);
        Assert.NotEqual(0, onCallers);

        // Like a replica, a caller waits for each item, so no later item can hide a missed wake-up of the last one.
        void Call(int caller)
        {
            var random = new Random(caller);
            for (var item = 1; item <= Items; item++)
            {
                thread.Stage((caller, item));
                (random.Next(4) == 0 ? thread.Wake : (Action)thread.RunHere)();
                if (item % 100 == 0)
                    Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref processed[caller]) == item, WaitTimeout));
            }
        }

        void Process(List<(int Caller, int Item)> batch)
        {
            var isAlone = Interlocked.Increment(ref running) == 1;
            onCallers += Thread.CurrentThread.Name == "storage" ? 0 : 1;
            if (!isAlone || batch.FindAll(work => Interlocked.Increment(ref processed[work.Caller]) != work.Item).Count > 0)
                Interlocked.Increment(ref violations);
            Interlocked.Decrement(ref running);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Work_or_a_stop_that_arrives_while_a_caller_processes_is_handled_afterwards(bool stops)
    {
        var (caller, handled) = (Environment.CurrentManagedThreadId, new TaskCompletionSource());
        StorageThread<bool>? thread = null;
        var hasArrived = false;
        thread = new StorageThread<bool>("storage", Process, () => handled.TrySetResult());

        // The first attempts may find the dedicated thread busy.
        Assert.True(SpinWait.SpinUntil(Attempt, WaitTimeout));

        await handled.Task.WaitAsync(WaitTimeout);
        Assert.True(thread.Stop(WaitTimeout));

        bool Attempt()
        {
            thread.Stage(false);
            thread.RunHere();
            return hasArrived;
        }

        void Process(List<bool> batch)
        {
            if (batch.Contains(true))
                handled.SetResult();
            if (Environment.CurrentManagedThreadId == caller)
                hasArrived = stops ? !thread!.Stop(TimeSpan.Zero) : thread!.Post(true);
        }
    }
}
