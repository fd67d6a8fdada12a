namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>
/// A thread-safe histogram of the durations in the last minute. Each bucket is about 20% wider than the previous one, so a quantile is off
/// by at most 10%.
/// </summary>
internal sealed class DurationWindow(TimeProvider time)
{
    private const int Slots = 12;
    private const int BucketsPerDoubling = 4;
    private const int Buckets = 27 * BucketsPerDoubling;
    private const double MinSeconds = 1e-6;

    private static readonly TimeSpan SlotLength = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly long[,] _counts = new long[Slots, Buckets];
    private readonly long[] _slots = new long[Slots];

    public void Add(double seconds)
    {
        var bucket = seconds <= MinSeconds
            ? 0
            : Math.Min(Buckets - 1, (int)Math.Round(Math.Log2(seconds / MinSeconds) * BucketsPerDoubling));
        lock (_lock)
            _counts[CurrentSlot(), bucket]++;
    }

    /// <summary>Returns the statistics; null if the window is empty.</summary>
    public DurationsView? Read()
    {
        var sums = new long[Buckets];
        lock (_lock)
        {
            var now = _slots[CurrentSlot()];
            for (var slot = 0; slot < Slots; slot++)
            {
                for (var bucket = 0; bucket < Buckets && _slots[slot] > now - Slots; bucket++)
                    sums[bucket] += _counts[slot, bucket];
            }
        }

        var count = sums.Sum();
        return count == 0 ? null : new DurationsView(count, Quantile(sums, count, 0.5), Quantile(sums, count, 0.99));
    }

    /// <summary>Returns the current slot, after clearing its counts from a minute ago.</summary>
    private int CurrentSlot()
    {
        // The offset makes a slot that was never used count as expired.
        var number = 1 + Slots + (long)(time.GetElapsedTime(0) / SlotLength);
        var slot = (int)(number % Slots);
        if (_slots[slot] != number)
        {
            _slots[slot] = number;
            for (var bucket = 0; bucket < Buckets; bucket++)
                _counts[slot, bucket] = 0;
        }

        return slot;
    }

    private static double Quantile(long[] sums, long count, double share)
    {
        var left = (long)Math.Ceiling(count * share);
        var bucket = 0;
        while ((left -= sums[bucket]) > 0)
            bucket++;
        return Math.Round(MinSeconds * 1000 * Math.Pow(2, (double)bucket / BucketsPerDoubling), 3);
    }
}
