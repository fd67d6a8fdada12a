using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;

namespace Akka.Smr.Runtime.Randomness;

/// <summary>
/// A random number generator. Each component of the plugin derives its own from the actor system's <see cref="RandomSourceFactory"/>. If
/// <c>akka.smr.random-seed</c> is set, a generator is determined by that seed, the node's address, the start time of the actor system, the
/// purpose, and the number of generators already derived for that purpose. So under one seed, different nodes, a restarted actor and a
/// restarted process all get different numbers. Without a seed, the operating system seeds each generator. Not thread-safe.
/// </summary>
internal sealed class RandomSource
{
    private Xoshiro _source;

    private RandomSource(Xoshiro source) => _source = source;

    /// <summary>Derives the actor system's next generator for a purpose.</summary>
    public static RandomSource For(ActorSystem system, string purpose) =>
        PerSystem.Get(system, static system => new RandomSourceFactory(system)).Derive(purpose);

    /// <summary>Creates a generator from a text seed.</summary>
    public static RandomSource FromSeed(string seed)
    {
        var state = Fnv.Hash64(Encoding.UTF8.GetBytes(seed));
        return new RandomSource(Xoshiro.From(ref state));
    }

    /// <summary>Creates a generator with an unpredictable seed.</summary>
    public static RandomSource FromOperatingSystem()
    {
        Span<byte> bytes = stackalloc byte[4 * sizeof(ulong)];
        RandomNumberGenerator.Fill(bytes);
        return new RandomSource(new Xoshiro(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes) | 1,
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[24..])));
    }

    /// <summary>Returns a random unsigned 64-bit number.</summary>
    public ulong NextULong() => _source.Next();

    /// <summary>Returns a random 64-bit number, which may be negative.</summary>
    public long NextLong() => (long)NextULong();

    /// <summary>Returns a uniformly distributed number from zero to <paramref name="max"/>, exclusive.</summary>
    public int Next(int max)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(max);
        return (int)_source.Below((ulong)max);
    }

    /// <summary>Returns a duration from zero to <paramref name="max"/>, exclusive; zero if the maximum is zero.</summary>
    public TimeSpan Next(TimeSpan max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, TimeSpan.Zero);
        return max == TimeSpan.Zero ? TimeSpan.Zero : new TimeSpan((long)_source.Below((ulong)max.Ticks));
    }

    /// <summary>A random GUID (version 4).</summary>
    public Guid NextGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, NextULong());
        BinaryPrimitives.WriteUInt64BigEndian(bytes[8..], NextULong());
        bytes[6] = (byte)((bytes[6] & 0x0F) | 0x40);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }
}
