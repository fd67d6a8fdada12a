using System.Diagnostics;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>Task-based closed-loop clients, each with one request in flight. They run until disposed.</summary>
internal sealed class TaskClients : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _all;

    /// <param name="count">The number of clients.</param>
    /// <param name="requestsOf">
    /// Given a client number, returns a function that sends the client's next request and reports whether it succeeded.
    /// </param>
    /// <param name="sampler">Receives the result of each request.</param>
    public TaskClients(int count, Func<int, Func<Task<bool>>> requestsOf, Sampler sampler) =>
        _all = Task.WhenAll(Enumerable.Range(0, count).Select(client => Task.Run(() => Loop(requestsOf(client), sampler))).ToList());

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _all;
        _stop.Dispose();
    }

    private async Task Loop(Func<Task<bool>> request, Sampler sampler)
    {
        while (!_stop.IsCancellationRequested)
        {
            var sentAt = Stopwatch.GetTimestamp();
            if (await request())
                sampler.Answered(sentAt, Stopwatch.GetTimestamp());
            else
                sampler.Failed();
        }
    }
}
