using System.Buffers.Binary;
using System.Numerics;

namespace Akka.Smr.Aggregates.Definitions;

/// <summary>
/// The running hash of the times and bytes of an aggregate's events. A rebuild uses only rows that reproduce it. It detects lost and
/// foreign events, not tampering. It is stored, so its result for a given input must never change.
/// </summary>
internal static class EventHash
{
    /// <summary>Stands for an aggregate with an event that was not hashed. It stays so until the aggregate ends.</summary>
    public const ulong None = 0;

    /// <summary>Stands for a state that derives from an imported snapshot. It stays so until the aggregate ends.</summary>
    public const ulong FromSnapshot = 1;

    /// <summary>The hash before the first event.</summary>
    public const ulong Empty = 2;

    private const ulong Prime1 = 0x9E3779B185EBCA87;
    private const ulong Prime2 = 0xC2B2AE3D27D4EB4F;

    /// <summary>Returns the hash after one more event.</summary>
    public static ulong Add(ulong hash, long utcTicks, ReadOnlySpan<byte> body)
    {
        if (hash < Empty)
            return hash;
        hash = Mix(Mix(hash, (ulong)utcTicks), (ulong)body.Length);
        for (; body.Length >= sizeof(ulong); body = body[sizeof(ulong)..])
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(body));
        var rest = 0UL;
        foreach (var one in body)
            rest = (rest << 8) | one;
        return Math.Max(Mix(hash, rest), Empty);
    }

    // For any value this is a permutation of the hash, so later events do not hide an earlier difference.
    private static ulong Mix(ulong hash, ulong value) => BitOperations.RotateLeft(hash + (value * Prime2), 31) * Prime1;
}
