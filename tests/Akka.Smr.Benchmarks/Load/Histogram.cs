using System.Numerics;

namespace Akka.Smr.Benchmarks.Load;

/// <summary>A histogram of durations in microseconds, with a relative precision of 1/32. Any number of threads may add values.</summary>
internal sealed class Histogram
{
    private const int Fine = 64;
    private const int PerOctave = 32;
    private const int Octaves = 32;

    /// <summary>The bucket counts, as serialized between processes.</summary>
    public long[] Counts { get; init; } = new long[Fine + (Octaves * PerOctave)];

    public long Total => Counts.Sum();

    public void Add(long microseconds) =>
        Interlocked.Increment(ref Counts[Math.Min(BucketOf(Math.Max(0, microseconds)), Counts.Length - 1)]);

    public void Add(Histogram other)
    {
        for (var i = 0; i < Counts.Length; i++)
            Counts[i] += other.Counts[i];
    }

    /// <summary>Returns the quantile in microseconds, or zero if the histogram is empty.</summary>
    public double Quantile(double part)
    {
        var left = (long)Math.Ceiling(part * Total);
        for (var i = 0; i < Counts.Length; i++)
        {
            left -= Counts[i];
            if (left <= 0 && Counts[i] > 0)
                return MiddleOf(i);
        }

        return 0;
    }

    private static int BucketOf(long value)
    {
        if (value < Fine)
            return (int)value;
        var shift = BitOperations.Log2((ulong)value) - 5;
        return Fine + ((shift - 1) * PerOctave) + (int)((value >> shift) - PerOctave);
    }

    private static double MiddleOf(int bucket)
    {
        if (bucket < Fine)
            return bucket;
        var shift = ((bucket - Fine) / PerOctave) + 1;
        var mantissa = ((bucket - Fine) % PerOctave) + PerOctave;
        return (mantissa + 0.5) * (1L << shift);
    }
}
