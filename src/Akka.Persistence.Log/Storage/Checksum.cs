using System.Numerics;
using System.Runtime.InteropServices;
using Akka.Shared;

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
    public void AddContent(ReadOnlySpan<byte> bytes) => _crc = Crc32C.Add(_crc, bytes);
}
