using System.Runtime.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the records of a snapshot in the snapshot store. The digests in the manifest verify the pieces.</summary>
internal static class StoredSnapshotCodec
{
    /// <summary>Reads a record in storage format 1. That format has no checksum, so a malformed record counts as corrupt.</summary>
    public static T ReadFormatOne<T>(ReadOnlyMemory<byte> bytes, Func<ReadOnlyMemory<byte>, T> read)
    {
        try
        {
            return read(bytes);
        }
        catch (SerializationException damage)
        {
            throw new CorruptBytesException(damage.Message, damage);
        }
    }

    public static byte[] Write(SnapshotPiece piece) => WriterOf(piece).ToArray();

    public static ProtoWriter WriterOf(SnapshotPiece piece)
    {
        var writer = new ProtoWriter(piece.Bytes.Length + 16);
        writer.Bytes(1, piece.Bytes.Span);
        return writer;
    }

    public static SnapshotPiece ReadPiece(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlyMemory<byte> piece = default;
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field == 1)
                piece = reader.Bytes();
        }

        return new SnapshotPiece(piece);
    }

    public static byte[] Write(SnapshotManifest manifest)
    {
        var pieces = manifest.Pieces.Select(p => new Proto.PieceSummary { Length = (uint)p.Length, Digest = p.Digest });
        return new Proto.SnapshotManifest { Snapshot = manifest.Snapshot.ToProto(), Pieces = { pieces } }.ToByteArray();
    }

    public static SnapshotManifest ReadManifest(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.SnapshotManifest.Parser.Read(bytes);
        return new SnapshotManifest(
            message.Snapshot?.ToCore() ?? throw ProtoReader.Malformed("a manifest does not identify its snapshot"),
            [.. message.Pieces.Select(p => new PieceSummary(Small(p.Length, int.MaxValue), p.Digest))]);
    }

    public static byte[] Write(SnapshotList list)
    {
        var snapshots = list.Snapshots.Select(k => new Proto.KnownSnapshot
        {
            Creator = (ulong)k.Name.Creator.Value,
            Index = (ulong)k.Name.Index.Value,
            Attempt = k.Attempt,
        });
        return new Proto.SnapshotList { Snapshots = { snapshots }, IsIncomplete = list.IsIncomplete }.ToByteArray();
    }

    public static SnapshotList ReadList(ReadOnlyMemory<byte> bytes)
    {
        var list = Proto.SnapshotList.Parser.Read(bytes);
        var snapshots = list.Snapshots.Select(k =>
            new KnownSnapshot(new SnapshotName(new StorageId((long)k.Creator), new LogIndex(Count(k.Index))), k.Attempt));
        return new SnapshotList([.. snapshots]) { IsIncomplete = list.IsIncomplete };
    }
}
