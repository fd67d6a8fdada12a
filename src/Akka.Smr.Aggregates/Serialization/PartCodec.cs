using Akka.Smr.Aggregates.Shards;
using Akka.Smr.Serialization;

namespace Akka.Smr.Aggregates.Serialization;

/// <summary>
/// Parts of a shard's snapshot as protocol buffers:
/// <code>
/// message ShardPart { repeated Aggregate aggregates = 1; }
/// message Aggregate { string id = 1; bytes life = 2; }
/// </code>
/// </summary>
internal static class PartCodec
{
    private const int ExpectedBytes = 36 * 1024;

    public static byte[] Write(ShardPart part)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        foreach (var (id, life) in part.Aggregates)
        {
            var start = writer.Begin(1, id.Length + life.Length + 6);
            writer.String(1, id);
            writer.Bytes(2, life.Span);
            writer.End(start);
        }

        return writer.ToArray();
    }

    public static ShardPart Read(ReadOnlyMemory<byte> bytes)
    {
        var aggregates = new List<(string, ReadOnlyMemory<byte>)>();
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            if (reader.Field == 1)
                aggregates.Add(ReadOne(reader.Message()));
        }

        return new ShardPart(aggregates);
    }

    private static (string Id, ReadOnlyMemory<byte> Life) ReadOne(ProtoReader reader)
    {
        var (id, life) = ("", ReadOnlyMemory<byte>.Empty);
        while (reader.Next())
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 2)
                life = reader.Bytes();
        }

        return id.Length > 0 ? (id, life) : throw ProtoReader.Malformed("an aggregate has no id");
    }
}
