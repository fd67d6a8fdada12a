using Akka.Smr.Runtime.Randomness;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit;

/// <summary>
/// A seeded random number generator: xoshiro256**, with its state initialized by SplitMix64. It uses only integer arithmetic, so it gives
/// the same results on every machine. Each part of a simulated world has its own named stream, so that an extra draw in one part does not
/// shift the draws of another.
/// </summary>
public sealed class SeededRandom
{
    private Xoshiro _source;

    /// <summary>Starts a sequence.</summary>
    public SeededRandom(ulong seed) => _source = Xoshiro.From(ref seed);

    /// <summary>Starts the sequence that belongs to <paramref name="stream"/> under <paramref name="seed"/>.</summary>
    public SeededRandom(ulong seed, string stream)
        : this(seed ^ StableHash.Of(stream))
    {
    }

    /// <summary>64 random bits.</summary>
    public ulong NextUInt64() => _source.Next();

    /// <summary>A number from 0 to <paramref name="bound"/> - 1.</summary>
    public int Next(int bound) => (int)Next(0L, bound);

    /// <summary>A number from <paramref name="min"/> to <paramref name="bound"/> - 1.</summary>
    public long Next(long min, long bound)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(min, bound);
        // The high half of a 128-bit product; its bias is below 2^-40 for every bound that is used here.
        return min + (long)Math.BigMul(NextUInt64(), (ulong)(bound - min), out _);
    }

    /// <summary>A duration from <paramref name="min"/> to <paramref name="max"/>, inclusive.</summary>
    public TimeSpan Next(TimeSpan min, TimeSpan max) => new(Next(min.Ticks, max.Ticks + 1));

    /// <summary>Returns true with the given probability. A probability of 0 or 1 consumes no random number.</summary>
    public bool Chance(double probability)
    {
        if (probability <= 0)
            return false;
        if (probability >= 1)
            return true;
        // Multiplication by a power of two is exact, so the result is the same on every machine.
        return NextUInt64() >> 11 < (ulong)(probability * (1UL << 53));
    }

    /// <summary>One of <paramref name="choices"/>.</summary>
    public T Pick<T>(IReadOnlyList<T> choices)
    {
        ArgumentNullException.ThrowIfNull(choices);
        return choices[Next(choices.Count)];
    }
}
