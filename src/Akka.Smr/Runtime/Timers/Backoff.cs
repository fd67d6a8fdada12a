namespace Akka.Smr.Runtime.Timers;

/// <summary>
/// Exponential backoff with jitter. Delays double up to a limit, and each is randomly shortened by up to half, so that many proxies do not
/// retry at the same time.
/// </summary>
internal sealed class Backoff(TimeSpan first, TimeSpan maxDelay, Func<int, int> random)
{
    private int _doublings;

    public TimeSpan Next() => Next(maxDelay);

    /// <summary>Returns the next delay, with an additional upper limit for this call.</summary>
    public TimeSpan Next(TimeSpan atMost)
    {
        var bound = atMost < maxDelay ? atMost : maxDelay;
        var whole = Doubled((long)Math.Max(1, first.TotalMilliseconds), _doublings, (long)Math.Max(1, bound.TotalMilliseconds));
        if (_doublings < 20)
            _doublings++;
        var half = (int)Math.Min(int.MaxValue - 1, whole / 2);
        return TimeSpan.FromMilliseconds(whole - random(half + 1));
    }

    public void Reset() => _doublings = 0;

    /// <summary>Returns a delay doubled 0 to 62 times, without jitter, and limited to <paramref name="max"/> if that is given.</summary>
    public static TimeSpan Doubled(TimeSpan delay, int doublings, TimeSpan? max = null) =>
        new(Doubled(delay.Ticks, doublings, max?.Ticks ?? long.MaxValue));

    // Compares before it shifts, so that it cannot overflow.
    private static long Doubled(long value, int doublings, long max) => value > max >> doublings ? max : value << doublings;
}
