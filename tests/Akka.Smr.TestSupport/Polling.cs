using System.Diagnostics;
using Xunit;

namespace Akka.Smr.TestSupport;

/// <summary>Polls for a condition, and reports the last observed value on timeout.</summary>
public static class Polling
{
    /// <summary>
    /// The timeout of every wait. A node that restarts on SQLite needs five seconds of processor time, mostly to compile code, and on a
    /// busy machine it may get less than a tenth of a core.
    /// </summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls until the value satisfies the predicate, and returns that value.</summary>
    public static async Task<T> Until<T>(string expected, Func<Task<T>> poll, Predicate<T> isExpected, TimeSpan? timeout = null)
    {
        var started = Stopwatch.GetTimestamp();
        using var timer = new PeriodicTimer(Interval);
        while (true)
        {
            var seen = await poll();
            if (isExpected(seen))
                return seen;
            if (Stopwatch.GetElapsedTime(started) > (timeout ?? DefaultTimeout))
                Assert.Fail(
                    $"Not so in {timeout ?? DefaultTimeout}: {expected}. "
                    + $"Seen last: {(seen is IEnumerable<object?> many ? string.Join("; ", many) : seen?.ToString())}");
            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>Polls until the condition is true.</summary>
    public static Task Until(string expected, Func<bool> condition, TimeSpan? timeout = null) =>
        Until(expected, () => Task.FromResult(condition()), static isTrue => isTrue, timeout);
}
