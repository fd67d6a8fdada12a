using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>Task-based clients, in closed loops or at a <see cref="FixedRate"/>. They run until disposed.</summary>
internal sealed class TaskClients : IAsyncDisposable
{
    private readonly Sampler _sampler;
    private readonly Task _all;
    private volatile bool _isStopped;
    private int _open;

    /// <param name="workload">The number of clients, and their rate.</param>
    /// <param name="requestsOf">
    /// Given a client number, returns a function that sends the client's next request and reports whether it succeeded.
    /// </param>
    /// <param name="sampler">Receives the result of each request.</param>
    public TaskClients(Workload workload, Func<int, Func<Task<bool>>> requestsOf, Sampler sampler)
    {
        _sampler = sampler;
        _all = Task.WhenAll(Enumerable.Range(0, workload.Clients).Select(requestsOf).Select(request => workload.PerSecond > 0
            ? FixedRate.Run(workload.PerSecond, due => _ = Send(request, due), () => _isStopped)
            : Task.Run(() => Loop(request))).ToList());
    }

    /// <summary>Waits for all open requests, so that a backlog does not slow down the next system's turn.</summary>
    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await _all;
        while (Volatile.Read(ref _open) > 0)
            await Task.Delay(10);
    }

    private async Task Loop(Func<Task<bool>> request)
    {
        while (!_isStopped)
            Record(Stopwatch.GetTimestamp(), await request());
    }

    private async Task Send(Func<Task<bool>> request, long due)
    {
        var isDone = false;
        Interlocked.Increment(ref _open);
        try
        {
            isDone = await request();
        }
        finally
        {
            Record(due, isDone);
            Interlocked.Decrement(ref _open);
        }
    }

    private void Record(long sentAt, bool isDone)
    {
        if (isDone)
            _sampler.Answered(sentAt, Stopwatch.GetTimestamp());
        else
            _sampler.Failed();
    }
}
