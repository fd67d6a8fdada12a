using System.Buffers.Binary;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Protocol.Backups;

/// <summary>
/// The encoding of a full feed chunk in a backup: its number, first sequence number, end time and digest (eight bytes each), its event
/// count and length (four bytes each), and its events. The digest and the length are those of the stored bytes.
/// </summary>
internal static class BackupChunk
{
    public const int HeadBytes = (4 * sizeof(long)) + (2 * sizeof(int));

    /// <summary>Returns the size of a chunk without the unset members of its events.</summary>
    public static int SizeOf(in FeedChunk chunk) => HeadBytes + chunk.Length;

    public static byte[] Encode(in FilledChunk filled)
    {
        var chunk = filled.Chunk with { Length = filled.Events.Length, Digest = SnapshotDigest.Of(filled.Events.Span) };
        var bytes = new byte[SizeOf(chunk)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, chunk.Number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(8), chunk.First);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(16), chunk.EndedAtTicks);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(24), chunk.Digest);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(32), chunk.Count);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(36), chunk.Length);
        filled.Events.CopyTo(bytes.AsMemory(HeadBytes));
        return bytes;
    }

    /// <summary>Reads the next chunk. Throws <see cref="InvalidDataException"/> if it is corrupt.</summary>
    public static FilledChunk Read(SectionReader section)
    {
        var head = section.Read(HeadBytes).AsSpan();
        var chunk = new FeedChunk(
            BinaryPrimitives.ReadInt64LittleEndian(head),
            BinaryPrimitives.ReadInt64LittleEndian(head[8..]),
            BinaryPrimitives.ReadInt32LittleEndian(head[32..]),
            BinaryPrimitives.ReadInt64LittleEndian(head[16..]),
            BinaryPrimitives.ReadInt32LittleEndian(head[36..]),
            BinaryPrimitives.ReadUInt64LittleEndian(head[24..]));
        var events = section.Read(chunk.Length);
        return SnapshotDigest.Of(events) == chunk.Digest
            ? new FilledChunk(chunk.Describing(events), events)
            : throw BackupBlock.Corrupt($"the events {chunk.First} to {chunk.Last} do not match their digest");
    }
}
