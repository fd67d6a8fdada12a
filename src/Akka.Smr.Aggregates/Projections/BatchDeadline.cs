using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Limits the time of the writes that call the application. One task uses it at a time.</summary>
/// <remarks>
/// A call that ignores its cancellation is abandoned, and keeps its connection. Closing that would let the call's later statements run
/// outside the transaction, or within that of the connection's next user.
/// </remarks>
internal sealed class BatchDeadline(TaskClock clock, ProjectionSettings settings)
{
    private static readonly TimeSpan MaxLimit = TimeSpan.FromHours(1);

    private TimeSpan _limit = settings.BatchTimeout;

    /// <summary>Runs a write with a number of events, and returns its result.</summary>
    /// <exception cref="BatchTimeoutException">The time is up.</exception>
    public async Task<bool> Run(Func<CancellationToken, Task<bool>> write, int events, CancellationToken cancellation)
    {
        var started = clock.Now;
        using var timeout = clock.Timeout(_limit, cancellation);
        var token = timeout.Token;

        // The application may block its thread, and SQLite's asynchronous methods do.
        var call = clock.IsSimulated ? write(token) : Task.Run(() => write(token), CancellationToken.None);
        await ((Task)call).WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!call.IsCompleted)
        {
            using var grace = clock.Timeout(settings.BatchTimeout / 12, CancellationToken.None);
            await ((Task)call).WaitAsync(grace.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (call.IsCompletedSuccessfully || !token.IsCancellationRequested)
        {
            var isStored = await call.ConfigureAwait(false);
            if (_limit > settings.BatchTimeout && clock.Now - started < _limit / 4)
                _limit /= 2;
            return isStored;
        }

        _ = Observe(call);
        cancellation.ThrowIfCancellationRequested();
        var exceeded = new BatchTimeoutException(_limit, isAbandoned: !call.IsCompleted);

        // A single event cannot be split, and slow code must still finish.
        if (events == 1 && _limit < MaxLimit)
            _limit *= 2;
        throw exceeded;
    }

    private static async Task Observe(Task abandoned) => await abandoned.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
