using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The unit of compression and verification in backup format 2: the stored length and the original length (int32 each), a SHA-256, and the
/// data as Brotli. The hash also covers the backup's id and the block's offset, so a block from another place or file is detected.
/// </summary>
internal static class BackupBlock
{
    /// <summary>The maximum original length of a block. It bounds the memory of readers and writers.</summary>
    public const int MaxBytes = 1 << 20;

    private const int LengthBytes = 2 * sizeof(int);
    private const int HeadBytes = LengthBytes + SHA256.HashSizeInBytes;

    // A low quality, because a backup competes with the running group for the CPU.
    private const int Quality = 2;
    private const int WindowBits = 20;

    /// <summary>The maximum size of a block in the file.</summary>
    public static int MaxStoredBytes { get; } = HeadBytes + BrotliEncoder.GetMaxCompressedLength(MaxBytes);

    /// <summary>Encodes a block and returns its size.</summary>
    public static int Write(Guid id, long offset, ReadOnlySpan<byte> bytes, Span<byte> destination)
    {
        if (!BrotliEncoder.TryCompress(bytes, destination[HeadBytes..], out var stored, Quality, WindowBits))
            throw new InvalidOperationException($"Cannot compress {bytes.Length} bytes into a buffer of {destination.Length}.");
        BinaryPrimitives.WriteInt32LittleEndian(destination, stored);
        BinaryPrimitives.WriteInt32LittleEndian(destination[sizeof(int)..], bytes.Length);
        HashOf(id, offset, destination[..LengthBytes], destination.Slice(HeadBytes, stored)).CopyTo(destination[LengthBytes..]);
        return HeadBytes + stored;
    }

    /// <summary>Reads the block at the stream's position. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static byte[] Read(Guid id, Stream file)
    {
        var offset = file.Position;
        Span<byte> head = stackalloc byte[HeadBytes];
        Fill(file, head);
        var (stored, length) = (BinaryPrimitives.ReadInt32LittleEndian(head), BinaryPrimitives.ReadInt32LittleEndian(head[sizeof(int)..]));
        if (stored < 1 || stored > MaxStoredBytes || length < 1 || length > MaxBytes)
            throw Corrupt($"the block at offset {offset} has an invalid length");
        var compressed = new byte[stored];
        Fill(file, compressed);
        if (!head[LengthBytes..].SequenceEqual(HashOf(id, offset, head[..LengthBytes], compressed)))
            throw Corrupt($"the checksum of the block at offset {offset} does not match");
        var bytes = new byte[length];
        return BrotliDecoder.TryDecompress(compressed, bytes, out var written) && written == length
            ? bytes
            : throw Corrupt($"the block at offset {offset} cannot be decompressed");
    }

    /// <summary>Fills a buffer from a file. Throws <see cref="InvalidDataException"/> if the file ends before that.</summary>
    public static void Fill(Stream file, Span<byte> buffer)
    {
        if (file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) < buffer.Length)
            throw Corrupt("it is truncated");
    }

    public static InvalidDataException Corrupt(string cause) =>
        new($"The backup is corrupt: {cause}. Copy the file again, or use another backup.");

    private static byte[] HashOf(Guid id, long offset, ReadOnlySpan<byte> lengths, ReadOnlySpan<byte> compressed)
    {
        Span<byte> position = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(position, offset);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(id.ToByteArray());
        hash.AppendData(position);
        hash.AppendData(lengths);
        hash.AppendData(compressed);
        return hash.GetHashAndReset();
    }
}
