using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the wrapper of a compressed message.</summary>
internal static class CompressedMessageCodec
{
    public const string Manifest = "Z1";

    private const int OverheadBytes = 32;

    public static byte[] Write(CompressedMessage message)
    {
        var writer = new ProtoWriter(OverheadBytes + message.Bytes.Length);
        writer.String(1, message.Manifest);
        writer.Int64(2, message.PlainLength);
        writer.Bytes(3, message.Bytes.Span);
        return writer.ToArray();
    }

    public static CompressedMessage Read(ReadOnlyMemory<byte> bytes)
    {
        var message = new CompressedMessage("", 0, default);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            message = reader.Field switch
            {
                1 => message with { Manifest = Uncompressed(reader.String()) },
                2 => message with { PlainLength = Length(reader.UInt64()) },
                3 => message with { Bytes = reader.Bytes() },
                _ => message,
            };
        }

        return message;
    }

    /// <summary>Checks the manifest of a message inside another. Nested compression would let one frame expand to many.</summary>
    public static string Uncompressed(string manifest) => manifest != Manifest
        ? manifest
        : throw new CorruptBytesException("The message is corrupt: it contains a compressed message, which no version writes.");

    private static int Length(ulong declared) => declared <= int.MaxValue
        ? (int)declared
        : throw new CorruptBytesException($"The compressed data is corrupt: its declared length is {declared} bytes.");
}
