using System.Buffers.Binary;
using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>
/// The position of a client that reads a backup from a replica. It is returned with each part and sent back with the next request, so the
/// replica keeps no state per client.
/// </summary>
/// <param name="Snapshot">The snapshot with which the backup starts.</param>
/// <param name="Last">The last entry of the backup. Its term shows whether a new leader has replaced uncommitted entries.</param>
/// <param name="Piece">The next piece of the snapshot; negative once all pieces have been read.</param>
/// <param name="Entry">The next entry to read after the snapshot.</param>
internal sealed record BackupCursor(SnapshotMeta Snapshot, EntryId Last, int Piece, LogIndex Entry)
{
    /// <summary>A special cursor that starts a backup of the replica's local data, even if that is stale.</summary>
    public static ReadOnlyMemory<byte> StartFromLocalState { get; } = new byte[] { 1 };

    private const int FixedBytes = sizeof(int) + (3 * sizeof(long));

    public byte[] Encode()
    {
        var snapshot = Snapshot.ToProto().ToByteArray();
        var bytes = new byte[FixedBytes + snapshot.Length];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, Piece);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(4), Last.Index.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(12), Entry.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(20), Last.Term.Value);
        snapshot.CopyTo(bytes, FixedBytes);
        return bytes;
    }

    /// <summary>Returns null for bytes that <see cref="Encode"/> did not write.</summary>
    public static BackupCursor? TryDecode(ReadOnlyMemory<byte> source)
    {
        if (source.Length < FixedBytes)
            return null;
        var bytes = source.Span;
        var (last, entry) = (BinaryPrimitives.ReadInt64LittleEndian(bytes[4..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[12..]));
        if (last < 0 || entry < 0)
            return null;
        var lastId = new EntryId(new LogIndex(last), new Term(BinaryPrimitives.ReadInt64LittleEndian(bytes[20..])));
        try
        {
            var snapshot = Serialization.Proto.Snapshot.Parser.Read(source[FixedBytes..]).ToCore();
            return new BackupCursor(snapshot, lastId, BinaryPrimitives.ReadInt32LittleEndian(bytes), new LogIndex(entry));
        }
        catch (SerializationException)
        {
            return null;
        }
    }
}
