using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit;

namespace Akka.Smr.Deployment.Tests;

/// <summary>
/// The only client of a count. It repeats each command under its key until it is acknowledged, through any pod. So the n-th reply must be
/// n: a lost command would lower it, and one that was applied twice would raise it.
/// </summary>
internal sealed class Counter(Orchestrator orchestrator, string path, bool canRead)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(400);

    private volatile int _acknowledged;

    public string Path => path;

    public int Acknowledged => _acknowledged;

    /// <summary>The duration of each call, and the response if the call has failed.</summary>
    public ConcurrentQueue<(TimeSpan Duration, string? Failure)> Calls { get; } = new();

    public async Task Run(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(Interval);
        while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            if (!await Call(HttpMethod.Post, $"{path}/{_acknowledged + 1}", _acknowledged + 1))
                continue;
            _acknowledged++;
            if (canRead)
                await Call(HttpMethod.Get, path, _acknowledged);
        }
    }

    private async Task<bool> Call(HttpMethod method, string route, int expected)
    {
        if (orchestrator.Reserve() is not { } pod)
            return false;
        try
        {
            var started = Stopwatch.GetTimestamp();
            var (value, response) = await pod.Count(method, route);
            var duration = Stopwatch.GetElapsedTime(started);
            Calls.Enqueue((duration, value is null ? response : null));
            if (value is null || duration > TimeSpan.FromSeconds(2))
                orchestrator.Note(FormattableString.Invariant($"After {duration.TotalSeconds:F1} s: {response}"));
            Assert.True(value is null || value == expected, $"Expected {expected} from {response}");
            return value is not null;
        }
        finally
        {
            pod.Release();
        }
    }
}
