using System.Numerics;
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

    public void Add(long value) => _crc = BitOperations.Crc32C(_crc, (ulong)value);

    public void Add(string text) => Add(MemoryMarshal.AsBytes(text.AsSpan()));

    public void Add(ReadOnlySpan<byte> bytes)
    {
        Add(bytes.Length);
        var words = MemoryMarshal.Cast<byte, ulong>(bytes);
        foreach (var word in words)
            _crc = BitOperations.Crc32C(_crc, word);
        foreach (var rest in bytes[(words.Length * sizeof(ulong))..])
            _crc = BitOperations.Crc32C(_crc, rest);
    }
}
