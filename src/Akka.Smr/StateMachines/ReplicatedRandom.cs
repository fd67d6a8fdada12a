using System.Buffers.Binary;
using Akka.Smr.Runtime.Randomness;

namespace Akka.Smr.StateMachines;

/// <summary>
/// A random number generator that is seeded from the log entry being applied, and so yields the same numbers on every replica. The numbers
/// become part of the replicated state, so the algorithm (xoshiro256**, seeded by splitmix64) never changes. It is not cryptographically
/// secure: do not use it for secrets.
/// </summary>
public sealed class ReplicatedRandom
{
    private Xoshiro _source;

    internal ReplicatedRandom(long index, long term, ulong hash)
    {
        var seed = (ulong)index;
        seed = Xoshiro.SplitMix(ref seed) ^ (ulong)term;
        seed = Xoshiro.SplitMix(ref seed) ^ hash;
        _source = Xoshiro.From(ref seed);
    }

    /// <summary>Returns 64 random bits.</summary>
    public ulong NextUInt64() => _source.Next();

    /// <summary>
    /// Returns a uniformly distributed number from 0 (inclusive) to <paramref name="below"/> (exclusive), which must be positive.
    /// </summary>
    public long NextInt64(long below)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(below);
        return (long)_source.Below((ulong)below);
    }

    /// <summary>Returns a number from 0 (inclusive) to <paramref name="below"/> (exclusive), which must be positive.</summary>
    public int Next(int below) => (int)NextInt64(below);

    /// <summary>
    /// Returns a number from <paramref name="from"/> (inclusive) to <paramref name="below"/> (exclusive), which must be greater.
    /// </summary>
    public int Next(int from, int below) => (int)(from + NextInt64((long)below - from));

    /// <summary>Returns a multiple of 2^-53 from 0 (inclusive) to 1 (exclusive).</summary>
    public double NextDouble() => (NextUInt64() >> 11) * (1.0 / (1UL << 53));

    /// <summary>Fills <paramref name="destination"/> with random bytes.</summary>
    public void NextBytes(Span<byte> destination)
    {
        Span<byte> word = stackalloc byte[sizeof(ulong)];
        while (!destination.IsEmpty)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(word, NextUInt64());
            var length = Math.Min(word.Length, destination.Length);
            word[..length].CopyTo(destination);
            destination = destination[length..];
        }
    }
}
