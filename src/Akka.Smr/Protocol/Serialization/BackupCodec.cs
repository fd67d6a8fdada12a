using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Backups on their way from a replica to whoever keeps them.</summary>
internal static class BackupCodec
{
    public static byte[] Write(ReadBackup question) => new Proto.ReadBackup { Place = UnsafeByteOperations.UnsafeWrap(question.Place) }.ToByteArray();

    public static ReadBackup ReadQuestion(ReadOnlyMemory<byte> bytes) => new(Proto.ReadBackup.Parser.Read(bytes).Place.Memory);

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
