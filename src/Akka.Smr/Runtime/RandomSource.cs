using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// A generator of chance, of which every part of the plugin derives its own from the one source of
/// its actor system. With <c>akka.smr.random-seed</c> set, all of them are a function of that seed, of the node's address, of the moment
/// at which its actor system started, of the purpose and of how many were derived for that purpose before: so nodes under one seed
/// differ, and so does an actor from the one whose place it took, and a process from the one before it. Without a seed each comes from
/// the operating system. Not safe for use by two actors at once.
/// </summary>
internal sealed class RandomSource
{
    private Xoshiro _source;

    private RandomSource(Xoshiro source) => _source = source;

    /// <summary>The next generator of a system for a purpose.</summary>
    public static RandomSource For(ActorSystem system, string purpose) => system.WithExtension<RandomSourceFactory, ChanceSourceProvider>().Derive(purpose);

    /// <summary>The generator that a text names.</summary>
    public static RandomSource FromSeed(string seed)
    {
        // FNV-1a over the text.
        var state = 14695981039346656037UL;
        foreach (var b in Encoding.UTF8.GetBytes(seed))
            state = (state ^ b) * 1099511628211UL;
        return new RandomSource(Xoshiro.From(ref state));
    }

    /// <summary>A generator that nobody can repeat.</summary>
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

    /// <summary>Any of all 64-bit numbers.</summary>
    public ulong NextULong() => _source.Next();

    /// <summary>Any of all 64-bit numbers, negative ones included.</summary>
    public long NextLong() => (long)NextULong();

    /// <summary>From zero to below <paramref name="max"/>, each equally likely.</summary>
    public int Next(int max)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(max);
        return (int)_source.Below((ulong)max);
    }

    /// <summary>From zero to below <paramref name="max"/>; zero if that is zero.</summary>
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
