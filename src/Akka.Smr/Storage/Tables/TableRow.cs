using System.Buffers.Binary;
using System.Numerics;
using Akka.Shared;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Tables;

/// <summary>The first byte of each key in a table file.</summary>
internal enum KeySpace : byte
{
    /// <summary>The <see cref="TableSummary"/>, and the progress of a copy.</summary>
    Meta = 0,

    /// <summary>The pieces of the root, which is an ordinary snapshot of everything except the rows.</summary>
    Root = 1,

    /// <summary>The keys and ranges that the latest checkpoints changed.</summary>
    Changes = 2,

    /// <summary>In a copy of changes, the ranges that were removed.</summary>
    Ranges = 3,

    /// <summary>The state machine's rows.</summary>
    Rows = 4,
}

/// <summary>A row, or the removal of one.</summary>
/// <param name="Key">The key, without its <see cref="KeySpace"/>.</param>
/// <param name="Stored">
/// A CRC-32C of the key space, the key and the remaining bytes; the log index (int64) and the state machine version (int32) that wrote the
/// row; and the value. Numbers are little-endian. Empty for a removal.
/// </param>
[ExtensionApi]
internal readonly record struct TableRow(byte[] Key, byte[] Stored)
{
    private const int HeaderBytes = sizeof(uint) + sizeof(long) + sizeof(int);

    public bool IsRemoval => Stored.Length == 0;

    public ReadOnlyMemory<byte> Value => Stored.AsMemory(HeaderBytes);

    /// <summary>The state machine version that wrote the row.</summary>
    public int Version => BinaryPrimitives.ReadInt32LittleEndian(Stored.AsSpan(sizeof(uint) + sizeof(long)));

    /// <summary>The row's contribution to the digest. It leaves out the value, whose JSON may differ between replicas.</summary>
    public ulong Hash => Mix(Mix(Fnv.Hash64(Key)) + BinaryPrimitives.ReadUInt64LittleEndian(Stored.AsSpan(sizeof(uint))));

    public static TableRow Removal(byte[] key) => new(key, []);

    public static TableRow Create(KeySpace space, byte[] key, ReadOnlySpan<byte> value, long index = 0, int version = 0)
    {
        var stored = new byte[HeaderBytes + value.Length];
        BinaryPrimitives.WriteInt64LittleEndian(stored.AsSpan(sizeof(uint)), index);
        BinaryPrimitives.WriteInt32LittleEndian(stored.AsSpan(sizeof(uint) + sizeof(long)), version);
        value.CopyTo(stored.AsSpan(HeaderBytes));
        BinaryPrimitives.WriteUInt32LittleEndian(stored, ChecksumOf(space, key, stored));
        return new TableRow(key, stored);
    }

    /// <summary>Throws <see cref="InvalidDataException"/> unless the stored bytes match their checksum.</summary>
    public static void Verify(KeySpace space, ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored)
    {
        if (stored.Length < HeaderBytes || BinaryPrimitives.ReadUInt32LittleEndian(stored) != ChecksumOf(space, key, stored))
            throw new InvalidDataException("A row does not match its checksum.");
    }

    private static uint ChecksumOf(KeySpace space, ReadOnlySpan<byte> key, ReadOnlySpan<byte> stored) =>
        ~Crc32C.Add(Crc32C.Add(BitOperations.Crc32C(uint.MaxValue, ((uint)key.Length << 8) | (byte)space), key), stored[sizeof(uint)..]);

    private static ulong Mix(ulong value)
    {
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9UL;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EBUL;
        return value ^ (value >> 31);
    }
}
