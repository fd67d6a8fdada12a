using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Akka.Persistence.Log.Storage;

/// <summary>
/// A CRC32C over several values. The length of each string and block is included, so that moving bytes between adjacent values is detected.
/// </summary>
internal struct Checksum()
{
    private uint _crc = uint.MaxValue;

    /// <summary>The checksum of the values added so far.</summary>
    public readonly uint Value => ~_crc;

    /// <summary>Returns the standard CRC32C of one block, without its length.</summary>
    public static uint Of(ReadOnlySpan<byte> bytes)
    {
        var sum = new Checksum();
        sum.AddContent(bytes);
        return sum.Value;
    }

    public void Add(long value) => _crc = BitOperations.Crc32C(_crc, (ulong)value);

    public void Add(string text) => Add(MemoryMarshal.AsBytes(text.AsSpan()));

    public void Add(ReadOnlySpan<byte> bytes)
    {
        Add(bytes.Length);
        AddContent(bytes);
    }

    /// <summary>Adds bytes without their length, so that a block can be added in parts.</summary>
    // A start checks every segment, long before tiered compilation would optimize this loop.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddContent(ReadOnlySpan<byte> bytes)
    {
        var crc = _crc;
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (var word in words)
            crc = BitOperations.Crc32C(crc, word);
        foreach (var rest in bytes[(words.Length * sizeof(ulong))..])
            crc = BitOperations.Crc32C(crc, rest);
        _crc = crc;
    }
}
