using System.Diagnostics;
using Xunit;

namespace Akka.Smr.Cluster.Tests;

/// <summary>Polls for a condition, and reports the last observed value on timeout.</summary>
internal static class Patience
{
    /// <summary>
    /// The timeout of every wait. A node that restarts on SQLite needs five seconds of processor time, mostly to compile code, and on a
    /// busy machine it may get less than a tenth of a core.
    /// </summary>
    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls until the value satisfies the predicate, and returns that value.</summary>
    public static async Task<T> Until<T>(string expected, Func<Task<T>> look, Predicate<T> isExpected, TimeSpan? patience = null)
    {
        var started = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Interval);
        while (true)
        {
            var seen = await look();
            if (isExpected(seen))
                return seen;
            if (Stopwatch.GetElapsedTime(started) > (patience ?? Long))
                Assert.Fail($"Not so in {patience ?? Long}: {expected}. Seen last: {(seen is IEnumerable<object?> many ? string.Join("; ", many) : seen?.ToString())}");
            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Polls until the condition is true.</summary>
    public static Task Until(string expected, Func<bool> isSo, TimeSpan? patience = null) =>
        Until(expected, () => Task.FromResult(isSo()), static so => so, patience);
}
