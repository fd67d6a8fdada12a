using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a requester fetches a large reply.</summary>
internal static class ReplyPartCodec
{
    private const int OverheadBytes = 32;

    public static void Write(ref ProtoWriter writer, int field, ReplyParts parts)
    {
        var start = writer.Begin(field);
        writer.Int64(1, parts.Id);
        writer.Int64(2, parts.Length);
        writer.Int64(3, parts.PartBytes);
        writer.End(start);
    }

    public static ReplyParts ReadParts(ProtoReader reader)
    {
        var parts = new ReplyParts(0, 0, 0);
        while (reader.Next())
        {
            parts = reader.Field switch
            {
                1 => parts with { Id = reader.Int64() },
                2 => parts with { Length = reader.Small(Array.MaxLength) },
                3 => parts with { PartBytes = reader.Small(int.MaxValue) },
                _ => parts,
            };
        }

        return parts is { Length: > 0, PartBytes: > 0 } ? parts : throw ProtoReader.Malformed("the parts of a reply have no size");
    }

    public static byte[] Write(ReadReplyParts request)
    {
        var writer = new ProtoWriter(OverheadBytes);
        writer.Int64(1, request.Id);
        writer.Int64(2, request.First);
        writer.Int64(3, request.Count);
        return writer.ToArray();
    }

    public static ReadReplyParts ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var request = new ReadReplyParts(0, 0, 0);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            request = reader.Field switch
            {
                1 => request with { Id = reader.Int64() },
                2 => request with { First = reader.Small(int.MaxValue) },
                3 => request with { Count = reader.Small(int.MaxValue) },
                _ => request,
            };
        }

        return request;
    }

    public static byte[] Write(ReplyPart part)
    {
        var writer = new ProtoWriter(OverheadBytes + part.Bytes.Length);
        writer.Int64(1, part.Id);
        writer.Int64(2, part.Number);
        writer.Bytes(3, part.Bytes.Span);
        return writer.ToArray();
    }

    public static ReplyPart ReadPart(ReadOnlyMemory<byte> bytes)
    {
        var part = new ReplyPart(0, 0, default);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            part = reader.Field switch
            {
                1 => part with { Id = reader.Int64() },
                2 => part with { Number = reader.Small(int.MaxValue) },
                3 => part with { Bytes = reader.Bytes() },
                _ => part,
            };
        }

        return part;
    }
}
