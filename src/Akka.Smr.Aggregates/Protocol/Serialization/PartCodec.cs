using Akka.Smr.Aggregates.Model;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Aggregates.Protocol.Serialization;

/// <summary>Parts of a shard's snapshot as protocol buffers. See <c>ShardPart</c> in <c>aggregates.proto</c>.</summary>
internal static class PartCodec
{
    private const int ExpectedBytes = 36 * 1024;

    public static byte[] Write(ShardPart part)
    {
        var writer = new ProtoWriter(ExpectedBytes);
        foreach (var (id, record) in part.Aggregates)
        {
            var start = writer.Begin(1, id.Length + record.Length + 6);
            writer.String(1, id);
            writer.Bytes(2, record.Span);
            writer.End(start);
        }

        foreach (var (id, sequence) in part.EndedImports)
        {
            var start = writer.Begin(2, id.Length + 12);
            writer.String(1, id);
            writer.Int64(2, sequence);
            writer.End(start);
        }

        writer.Bool(1210, part.HasImportGap);
        foreach (var (bucket, lastEvent) in part.BucketEnds)
        {
            var start = writer.Begin(1220);
            writer.Int64(1, bucket);
            EventCodec.WriteOffset(ref writer, 2, lastEvent);
            writer.End(start);
        }

        foreach (var state in part.StartStates)
        {
            var start = writer.Begin(1340, state.Bytes.Length + 30);
            writer.Fixed64(1, state.Id);
            writer.Int64(2, state.Version);
            writer.Fixed64(3, state.SinceTicks);
            writer.Bytes(4, state.Bytes);
            writer.End(start);
        }

        return writer.ToArray();
    }

    public static ShardPart Read(ReadOnlyMemory<byte> bytes)
    {
        var aggregates = new List<(string, ReadOnlyMemory<byte>)>();
        var ended = new List<EndedImport>();
        var bucketEnds = new List<BucketEnd>();
        var startStates = new List<StartState>();
        var hasImportGap = false;
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            if (reader.Field == 1)
                aggregates.Add(ReadOne(reader.Message()));
            else if (reader.Field == 2)
                ended.Add(ReadEnded(reader.Message()));
            else if (reader.Field == 1210)
                hasImportGap = reader.Bool();
            else if (reader.Field == 1220)
                bucketEnds.Add(ReadBucketEnd(reader.Message()));
            else if (reader.Field == 1340)
                startStates.Add(ReadStartState(reader.Message()));
        }

        return new ShardPart(aggregates)
        {
            EndedImports = ended,
            BucketEnds = bucketEnds,
            StartStates = startStates,
            HasImportGap = hasImportGap,
        };
    }

    private static StartState ReadStartState(ProtoReader reader)
    {
        var state = new StartState(0, 0, 0, []);
        while (reader.Next())
        {
            state = reader.Field switch
            {
                1 => state with { Id = reader.Fixed64() },
                2 => state with { Version = reader.Small(int.MaxValue) },
                3 => state with { SinceTicks = (long)reader.Fixed64() },
                4 => state with { Bytes = reader.Bytes().ToArray() },
                _ => state,
            };
        }

        return state;
    }

    private static BucketEnd ReadBucketEnd(ProtoReader reader)
    {
        var end = default(BucketEnd);
        while (reader.Next())
        {
            if (reader.Field == 1)
                end = end with { Bucket = reader.Small(Slices.Buckets - 1) };
            else if (reader.Field == 2)
                end = end with { LastEvent = EventCodec.ReadOffset(reader.Message()) };
        }

        return end;
    }

    private static EndedImport ReadEnded(ProtoReader reader)
    {
        var (id, sequence) = ("", 0L);
        while (reader.Next())
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 2)
                sequence = reader.Count();
        }

        return id.Length > 0 ? new EndedImport(id, sequence) : throw ProtoReader.Malformed("an ended import has no id");
    }

    private static (string Id, ReadOnlyMemory<byte> Record) ReadOne(ProtoReader reader)
    {
        var (id, record) = ("", ReadOnlyMemory<byte>.Empty);
        while (reader.Next())
        {
            if (reader.Field == 1)
                id = reader.String();
            else if (reader.Field == 2)
                record = reader.Bytes();
        }

        return id.Length > 0 ? (id, record) : throw ProtoReader.Malformed("an aggregate has no id");
    }
}
