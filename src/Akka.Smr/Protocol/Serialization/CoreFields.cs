using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Protobuf;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Reads and writes the fields that many messages share: groups, identities, positions, snapshots and entries.</summary>
internal static class CoreFields
{
    private const int GuidBytes = 16;

    public static void Group(this ref ProtoWriter writer, int field, GroupId group)
    {
        var start = writer.Begin(field);
        if (group.Id != Guid.Empty)
            group.Id.TryWriteBytes(writer.Bytes(1, GuidBytes), bigEndian: true, out _);
        writer.Int64(2, group.Epoch);
        writer.End(start);
    }

    public static GroupId Group(this ref ProtoReader reader)
    {
        var id = Guid.Empty;
        var epoch = 0L;
        for (var inner = reader.Message(); inner.Next();)
        {
            switch (inner.Field)
            {
                case 1:
                    id = GuidOf(inner.Bytes().Span);
                    break;
                case 2:
                    epoch = inner.Count();
                    break;
            }
        }

        return new GroupId(id, epoch);
    }

    public static Guid GuidOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length == GuidBytes ? new Guid(bytes, bigEndian: true) : throw ProtoReader.Malformed("a group id is not a valid Guid");

    public static void Identity(this ref ProtoWriter writer, int field, Identity identity)
    {
        var start = writer.Begin(field);
        writer.Fixed64(1, identity.Member.Value);
        writer.Fixed64(2, identity.Storage.Value);
        writer.End(start);
    }

    public static Identity Identity(this ref ProtoReader reader)
    {
        var member = 0UL;
        var storage = 0UL;
        for (var inner = reader.Message(); inner.Next();)
        {
            switch (inner.Field)
            {
                case 1:
                    member = inner.Fixed64();
                    break;
                case 2:
                    storage = inner.Fixed64();
                    break;
            }
        }

        return new Identity(new MemberId((long)member), new StorageId((long)storage));
    }

    public static void Position(this ref ProtoWriter writer, int field, EntryId id)
    {
        var start = writer.Begin(field);
        writer.Int64(1, id.Index.Value);
        writer.Int64(2, id.Term.Value);
        writer.End(start);
    }

    public static EntryId Position(this ref ProtoReader reader)
    {
        var index = 0L;
        var term = 0L;
        for (var inner = reader.Message(); inner.Next();)
        {
            switch (inner.Field)
            {
                case 1:
                    index = inner.Count();
                    break;
                case 2:
                    term = inner.Count();
                    break;
            }
        }

        return new EntryId(new LogIndex(index), new Term(term));
    }

    public static void Snapshot(this ref ProtoWriter writer, int field, SnapshotMeta snapshot) =>
        writer.Bytes(field, snapshot.ToProto().ToByteArray());

    public static SnapshotMeta Snapshot(this ref ProtoReader reader) => Proto.Snapshot.Parser.Read(reader.Bytes()).ToCore();

    public static void Transfer(this ref ProtoWriter writer, int field, TransferId transfer)
    {
        var start = writer.Begin(field);
        writer.Fixed64(1, transfer.Creator.Value);
        writer.Position(2, transfer.Id);
        writer.Int64(3, transfer.Length);
        writer.Fixed64(4, transfer.Digest);
        writer.End(start);
    }

    public static TransferId Transfer(this ref ProtoReader reader)
    {
        var transfer = default(TransferId);
        for (var inner = reader.Message(); inner.Next();)
        {
            switch (inner.Field)
            {
                case 1:
                    transfer = transfer with { Creator = new StorageId((long)inner.Fixed64()) };
                    break;
                case 2:
                    transfer = transfer with { Id = inner.Position() };
                    break;
                case 3:
                    transfer = transfer with { Length = inner.Count() };
                    break;
                case 4:
                    transfer = transfer with { Digest = inner.Fixed64() };
                    break;
            }
        }

        return transfer;
    }

    /// <summary>Returns the encoded size of entries, without the enclosing field.</summary>
    public static int SizeOf(ReadOnlySpan<Entry> entries)
    {
        var bytes = 0;
        foreach (var entry in entries)
            bytes = checked(bytes + EntryCodec.SizeOf(entry));
        return bytes;
    }

    public static void Entries(this ref ProtoWriter writer, int field, ReadOnlySpan<Entry> entries)
    {
        if (entries.IsEmpty)
            return;
        var rest = writer.Bytes(field, SizeOf(entries));
        foreach (var entry in entries)
            rest = rest[EntryCodec.Write(entry, rest)..];
    }

    /// <summary>Reads entries whose payloads refer to the source bytes. The core checks that they are consecutive.</summary>
    public static ReadOnlyMemory<Entry> Entries(this ref ProtoReader reader)
    {
        var bytes = reader.Bytes();
        var entries = new List<Entry>(Math.Min(bytes.Length / EntryCodec.HeaderBytes, 64));
        while (!bytes.IsEmpty)
        {
            entries.Add(EntryCodec.TryRead(bytes, out var consumed) ?? throw ProtoReader.Malformed($"entry {entries.Count} is corrupt"));
            bytes = bytes[consumed..];
        }

        return entries.ToArray();
    }
}
