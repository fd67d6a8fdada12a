using System.Buffers.Binary;
using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Segments;

/// <summary>
/// The start of the manifest and of each segment: magic (8 bytes), checksum (4), version (4) and journal id (16). Every later version must
/// keep the first three fields and the range of the checksum, so that a newer file can be told from a corrupt one.
/// </summary>
internal static class FileHeader
{
    public const int Bytes = 32;
    public const int Version = 1;

    private const int ChecksumAt = 8;
    private const int VersionAt = 12;
    private const int JournalAt = 16;

    /// <summary>Fills the start of a block whose other bytes are final. The checksum covers the block from the version on.</summary>
    public static void Write(Span<byte> block, ReadOnlySpan<byte> magic, Guid journal)
    {
        magic.CopyTo(block);
        BinaryPrimitives.WriteInt32LittleEndian(block[VersionAt..], Version);
        journal.TryWriteBytes(block[JournalAt..], bigEndian: true, out _);
        BinaryPrimitives.WriteUInt32LittleEndian(block[ChecksumAt..], Checksum.Of(block[VersionAt..]));
    }

    /// <summary>Returns the journal id, or null if the block is corrupt. Throws <see cref="IOException"/> for a newer version.</summary>
    public static Guid? Read(string path, ReadOnlySpan<byte> block, ReadOnlySpan<byte> magic)
    {
        if (block.Length < JournalAt || !block.StartsWith(magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(block[ChecksumAt..]) != Checksum.Of(block[VersionAt..]))
            return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(block[VersionAt..]);
        if (version > Version)
            throw NewerVersion(path, $"version {version} of the segment format");
        return version == Version && block.Length >= Bytes ? new Guid(block[JournalAt..Bytes], bigEndian: true) : null;
    }

    /// <summary>The error for intact data that this version cannot read.</summary>
    public static IOException NewerVersion(string path, string what) =>
        new($"{path} has {what}, which a newer version has written. Nothing in it was changed. Reinstall the newer version.");
}
