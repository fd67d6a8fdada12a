using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Google.Protobuf;
using static Akka.Smr.Protocol.Serialization.ProtoMessages;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a client reads a backup from a replica.</summary>
internal static class BackupCodec
{
    public static byte[] Write(ReadBackup request) => new Proto.ReadBackup
    {
        Place = UnsafeByteOperations.UnsafeWrap(request.Cursor),
        Step = (byte)request.Step,
        Id = request.Id,
        Token = request.Token,
        WithEvents = request.WithEvents,
        WithTables = request.WithTables,
        Archived = request.Archived is not { } end ? null : new Proto.ArchivePosition
        {
            Archive = end.Archive,
            Group = end.Group == default ? null : end.Group.ToProto(),
            Index = end.Last.Index.Value,
            Term = end.Last.Term.Value,
            ClusterTime = end.ClusterTimeTicks,
            Segment = end.Segment,
            TermHash = end.TermHash,
            IsFinal = end.IsFinal,
        },
    }.ToByteArray();

    public static ReadBackup ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.ReadBackup.Parser.Read(bytes);
        return new ReadBackup(message.Place.Memory)
        {
            Step = (BackupStep)Small(message.Step, (int)BackupStep.Release),
            Id = message.Id,
            Token = message.Token,
            WithEvents = message.WithEvents,
            WithTables = message.WithTables,
            Archived = message.Archived is not { } end ? null : new ArchivePosition(
                end.Archive, end.Group.ToCore(), new EntryId(new LogIndex(end.Index), new Term(end.Term)), end.ClusterTime, end.Segment,
                end.TermHash)
            { IsFinal = end.IsFinal },
        };
    }

    public static byte[] Write(BackupPart part) => new Proto.BackupPart
    {
        Bytes = UnsafeByteOperations.UnsafeWrap(part.Bytes),
        Next = UnsafeByteOperations.UnsafeWrap(part.Next),
        Address = part.Address,
        Index = part.Index,
        Token = part.Token,
        Group = part.Group == default ? null : part.Group.ToProto(),
        IsIncrement = part.IsIncrement,
        HasServed = part.HasServed,
        ContradictsArchive = part.ContradictsArchive,
        Ancestry = UnsafeByteOperations.UnsafeWrap(part.Ancestry),
        Receipts = UnsafeByteOperations.UnsafeWrap(part.Receipts),
        Contents = part.Contents is not { } contents ? null : new Proto.BackupContents
        {
            Term = contents.Term,
            LogBytes = contents.LogBytes,
            EventBytes = contents.EventBytes,
            FirstChunk = contents.FirstChunk,
            Chunks = contents.Chunks,
            LastEvent = contents.LastEvent,
        },
    }.ToByteArray();

    public static BackupPart ReadPart(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.BackupPart.Parser.Read(bytes);
        return new BackupPart(message.Bytes.Memory, message.Next.Memory, message.Address, message.Index)
        {
            Token = message.Token,
            Receipts = message.Receipts.Memory,
            Group = message.Group.ToCore(),
            IsIncrement = message.IsIncrement,
            HasServed = message.HasServed,
            ContradictsArchive = message.ContradictsArchive,
            Ancestry = message.Ancestry.Memory,
            Contents = message.Contents is not { } contents ? null : new BackupContents(
                contents.Term, contents.LogBytes, contents.EventBytes, contents.FirstChunk, contents.Chunks, contents.LastEvent),
        };
    }
}
