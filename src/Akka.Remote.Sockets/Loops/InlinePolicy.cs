using System.Diagnostics;
using Akka.Dispatch;

namespace Akka.Remote.Sockets.Loops;

/// <summary>
/// Decides whether one kind of task that may be slow, such as user code or a disk flush, runs on an event loop. Running it there saves two
/// thread wake-ups, which is worthwhile only while such tasks are short. Thread-safe; concurrent loops may lose a sample.
/// </summary>
/// <param name="offload">Runs a task on another thread.</param>
internal sealed class InlinePolicy(Action<IRunnable> offload)
{
    /// <summary>The highest average duration at which tasks still run on a loop.</summary>
    public static readonly TimeSpan MaxAverage = TimeSpan.FromMilliseconds(1);

    /// <summary>The time for which tasks are offloaded after the average has exceeded its limit.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private const int Smoothing = 16;

    private static readonly long MaxAverageTicks = Timestamps.Of(MaxAverage);

    private long _average;
    private long _pausedUntil;

    // The tasks that are still running on a thread from which a loop was taken over.
    private int _stalled;

    /// <summary>Returns a policy that offloads every task when its stage is reached.</summary>
    public static InlinePolicy Never(Action<IRunnable> offload) => new(offload) { _pausedUntil = long.MaxValue };

    /// <summary>Returns true if a task may start on a loop at this <see cref="Stopwatch"/> timestamp.</summary>
    public bool Allows(long now) => Volatile.Read(ref _stalled) == 0 && now >= Volatile.Read(ref _pausedUntil);

    public void Offload(IRunnable task) => offload(task);

    /// <summary>Records a task that has run on a loop between two timestamps.</summary>
    public void Record(long start, long end)
    {
        var average = _average + ((end - start - _average) / Smoothing);
        if (average > MaxAverageTicks)
            Volatile.Write(ref _pausedUntil, end + Timestamps.Of(Pause));

        // After a pause, one more slow task is enough for the next.
        _average = Math.Min(average, MaxAverageTicks);
    }

    /// <summary>Offloads all tasks until <see cref="OnStallEnded"/>, so that tasks that never return cost a loop one thread.</summary>
    public void OnStalled() => Interlocked.Increment(ref _stalled);

    public void OnStallEnded() => Interlocked.Decrement(ref _stalled);
}
