using Akka.Smr.Runtime;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit;

/// <summary>
/// Chance that is decided by a seed: xoshiro256**, with its state filled by SplitMix64. Integer arithmetic only, so that it
/// says the same on every machine. Each part of a world draws from a stream of its own, named, so that one more choice in
/// one place does not shift the choices of another.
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

    /// <summary>A span of time from <paramref name="min"/> to <paramref name="max"/>, both possible.</summary>
    public TimeSpan Next(TimeSpan min, TimeSpan max) => new(Next(min.Ticks, max.Ticks + 1));

    /// <summary>True with the given probability. Certain outcomes draw nothing.</summary>
    public bool Chance(double probability)
    {
        if (probability <= 0)
            return false;
        if (probability >= 1)
            return true;
        // One multiplication by a power of two is exact, and so the same everywhere.
        return NextUInt64() >> 11 < (ulong)(probability * (1UL << 53));
    }

    /// <summary>One of <paramref name="choices"/>.</summary>
    public T Pick<T>(IReadOnlyList<T> choices)
    {
        ArgumentNullException.ThrowIfNull(choices);
        return choices[Next(choices.Count)];
    }
}
