using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Serialization;

/// <summary>Serializes the messages with which a member copies the tables of another.</summary>
internal static class TableCodec
{
    private const int OverheadBytes = 96;

    public static byte[] Write(ReadTablePage request)
    {
        var writer = new ProtoWriter(OverheadBytes + request.Position.Length);
        writer.Group(1, request.Group);
        writer.Int64(2, request.Id);
        writer.Int64(3, request.MinIndex);
        writer.Bytes(4, request.Position.Span);
        writer.Int64(5, request.Offset);
        return writer.ToArray();
    }

    public static ReadTablePage ReadRequest(ReadOnlyMemory<byte> bytes)
    {
        var request = new ReadTablePage(default, 0, 0, default, 0);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            request = reader.Field switch
            {
                1 => request with { Group = reader.Group() },
                2 => request with { Id = reader.Count() },
                3 => request with { MinIndex = reader.Count() },
                4 => request with { Position = reader.Bytes() },
                5 => request with { Offset = reader.Small(int.MaxValue) },
                _ => request,
            };
        }

        return request;
    }

    public static byte[] Write(TablePageChunk chunk)
    {
        var writer = new ProtoWriter(OverheadBytes + chunk.Bytes.Length);
        writer.Int64(1, chunk.Id);
        writer.Fixed64(2, chunk.Digest);
        writer.Int64(3, chunk.Length);
        writer.Int64(4, chunk.Offset);
        writer.Bytes(5, chunk.Bytes.Span);
        writer.Bool(6, chunk.EndsWindow);
        return writer.ToArray();
    }

    public static TablePageChunk ReadChunk(ReadOnlyMemory<byte> bytes)
    {
        var chunk = new TablePageChunk(0, 0, 0, 0, default, false);
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            chunk = reader.Field switch
            {
                1 => chunk with { Id = reader.Count() },
                2 => chunk with { Digest = reader.Fixed64() },
                3 => chunk with { Length = reader.Small(int.MaxValue) },
                4 => chunk with { Offset = reader.Small(int.MaxValue) },
                5 => chunk with { Bytes = reader.Bytes() },
                6 => chunk with { EndsWindow = reader.Bool() },
                _ => chunk,
            };
        }

        return chunk;
    }
}
