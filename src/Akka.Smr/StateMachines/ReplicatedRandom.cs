using System.Buffers.Binary;
using Akka.Smr.Runtime;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Chance that is the same on every replica: drawn from the log entry that is being applied. Its numbers are part of the replicated
/// state, so the algorithm (xoshiro256**, seeded by splitmix64) never changes. It is fit for choices, not for secrets.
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

    /// <summary>Sixty-four random bits.</summary>
    public ulong NextUInt64() => _source.Next();

    /// <summary>A number from 0 to <paramref name="below"/>, which is not included and must be positive. Every one is as likely.</summary>
    public long NextInt64(long below)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(below);
        return (long)_source.Below((ulong)below);
    }

    /// <summary>A number from 0 to <paramref name="below"/>, which is not included and must be positive.</summary>
    public int Next(int below) => (int)NextInt64(below);

    /// <summary>A number from <paramref name="from"/> to <paramref name="below"/>, which is not included and must be greater.</summary>
    public int Next(int from, int below) => (int)(from + NextInt64((long)below - from));

    /// <summary>A number from 0 to 1, which is not included; a multiple of 2^-53.</summary>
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
