using System.Buffers.Binary;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Protocol.Keys;

/// <summary>The payload of a <see cref="ReplyKind.KeyRecord"/>: the kind, index (int64) and payload of the key's first outcome.</summary>
internal readonly record struct KeyReply(ReplyKind Kind, long Index, ReadOnlyMemory<byte> Payload)
{
    private const int HeadBytes = 1 + sizeof(long);

    /// <summary>Returns null if the key has no record.</summary>
    public static KeyReply? Decode(ReadOnlyMemory<byte> bytes) => bytes.Length < HeadBytes
        ? null
        : new KeyReply((ReplyKind)bytes.Span[0], BinaryPrimitives.ReadInt64LittleEndian(bytes.Span[1..]), bytes[HeadBytes..]);

    /// <summary>Shortens an oversized payload, and keeps whether the request was done. The reason replaces its reply.</summary>
    public static ReadOnlyMemory<byte> Shorten(ReadOnlyMemory<byte> bytes, int maxBytes, byte[] reason) =>
        Decode(bytes) is { Kind: ReplyKind.Done } done
            ? new KeyReply(ReplyKind.ReplyTooLarge, done.Index, reason).Encode()
            : bytes[..maxBytes];

    public byte[] Encode()
    {
        var bytes = new byte[HeadBytes + Payload.Length];
        bytes[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Index);
        Payload.Span.CopyTo(bytes.AsSpan(HeadBytes));
        return bytes;
    }
}
