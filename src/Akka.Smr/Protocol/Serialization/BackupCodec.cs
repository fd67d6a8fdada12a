using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a client reads a backup from a replica.</summary>
internal static class BackupCodec
{
    public static byte[] Write(ReadBackup request) =>
        new Proto.ReadBackup { Place = UnsafeByteOperations.UnsafeWrap(request.Cursor) }.ToByteArray();

    public static ReadBackup ReadRequest(ReadOnlyMemory<byte> bytes) => new(Proto.ReadBackup.Parser.Read(bytes).Place.Memory);

    public static byte[] Write(BackupPart part) => new Proto.BackupPart
    {
        Bytes = UnsafeByteOperations.UnsafeWrap(part.Bytes),
        Next = UnsafeByteOperations.UnsafeWrap(part.Next),
        Address = part.Address,
        Index = part.Index,
    }.ToByteArray();

    public static BackupPart ReadPart(ReadOnlyMemory<byte> bytes)
    {
        var message = Proto.BackupPart.Parser.Read(bytes);
        return new BackupPart(message.Bytes.Memory, message.Next.Memory, message.Address, message.Index);
    }
}
