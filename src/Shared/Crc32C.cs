using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Akka.Shared;

/// <summary>Computes CRC-32C checksums. This file is compiled into each assembly that needs it.</summary>
internal static class Crc32C
{
    /// <summary>Adds bytes to a running value. The standard checksum starts with all bits set, and inverts the result.</summary>
    // A journal checks every segment at its start, long before tiered compilation would optimize this loop.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static uint Add(uint crc, ReadOnlySpan<byte> bytes)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (var word in words)
            crc = BitOperations.Crc32C(crc, word);
        foreach (var rest in bytes[(words.Length * sizeof(ulong))..])
            crc = BitOperations.Crc32C(crc, rest);
        return crc;
    }
}
