using System.Numerics;

namespace Akka.Smr.Runtime.Randomness;

/// <summary>
/// The xoshiro256** generator, seeded by SplitMix64. Neither algorithm may ever change: the numbers that replicas draw are part of the
/// replicated state, and simulations are reproduced from their seed.
/// </summary>
internal struct Xoshiro(ulong a, ulong b, ulong c, ulong d)
{
    private ulong _a = a;
    private ulong _b = b;
    private ulong _c = c;
    private ulong _d = d;

    /// <summary>
    /// Creates a generator and advances the seed. SplitMix64 never returns four zeros in a row, the only state from which xoshiro cannot
    /// advance.
    /// </summary>
    public static Xoshiro From(ref ulong seed) => new(SplitMix(ref seed), SplitMix(ref seed), SplitMix(ref seed), SplitMix(ref seed));

    /// <summary>The next number of SplitMix64.</summary>
    public static ulong SplitMix(ref ulong state)
    {
        state += 0x9E3779B97F4A7C15UL;
        var z = state;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return z ^ (z >> 31);
    }

    /// <summary>Returns a random 64-bit number.</summary>
    public ulong Next()
    {
        var result = BitOperations.RotateLeft(_b * 5, 7) * 9;
        var shifted = _b << 17;
        _c ^= _a;
        _d ^= _b;
        _b ^= _c;
        _a ^= _d;
        _c ^= shifted;
        _d = BitOperations.RotateLeft(_d, 45);
        return result;
    }

    /// <summary>
    /// Returns a uniformly distributed number from zero to <paramref name="max"/>, exclusive. Draws that would cause bias are rejected.
    /// </summary>
    public ulong Below(ulong max)
    {
        var unfair = unchecked(0 - max) % max;
        while (true)
        {
            var high = Math.BigMul(Next(), max, out var low);
            if (low >= unfair)
                return high;
        }
    }
}
