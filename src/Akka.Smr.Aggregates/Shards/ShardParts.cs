using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Writes the aggregates of a shard to a snapshot or a digest.</summary>
internal static class ShardParts
{
    // Limits the size of a part, because the group is blocked while one is created.
    private const int MaxAggregates = 64;
    private const int MaxBytes = 32 * 1024;
    private const int MaxBucketEnds = 1024;

    /// <summary>Splits a view into parts lazily. The view is not read until the first part is requested.</summary>
    public static IEnumerable<ShardPart> Of(KeyValuePair<string, object>[] view, AggregateRecordCodec codec)
    {
        List<(string, ReadOnlyMemory<byte>)> part = [];
        var bytes = 0;
        foreach (var (id, stored) in view)
        {
            var record = stored is AggregateRecord active ? codec.Write(active) : Upgraded(id, (byte[])stored, codec);
            part.Add((id, record));
            bytes += record.Length;
            if (part.Count < MaxAggregates && bytes < MaxBytes)
                continue;
            yield return new ShardPart(part);
            (part, bytes) = ([], 0);
        }

        if (part.Count > 0)
            yield return new ShardPart(part);
    }

    public static IEnumerable<ShardPart> Of(EndedImport[] tombstones) =>
        tombstones.Chunk(MaxAggregates).Select(static some => new ShardPart([]) { EndedImports = some });

    public static IEnumerable<ShardPart> Of(BucketEnd[] ends) =>
        ends.Chunk(MaxBucketEnds).Select(static some => new ShardPart([]) { BucketEnds = some });

    public static void Digest(BucketEnd[] ends, IBufferWriter<byte> destination)
    {
        foreach (var (bucket, lastEvent) in ends)
        {
            Write(destination, bucket);
            Write(destination, lastEvent.Offset);
        }
    }

    /// <summary>
    /// Writes the data that is equal on every replica: all aggregates in order, with their states if the user has declared a digest.
    /// </summary>
    public static void Digest(
        IEnumerable<KeyValuePair<string, object>> ordered,
        AggregateRecordCodec codec,
        AggregateDefinition definition,
        IBufferWriter<byte> destination)
    {
        foreach (var (id, stored) in ordered)
        {
            var record = stored as AggregateRecord ?? codec.Read((byte[])stored, isStateWanted: definition.Digest is not null);
            Write(destination, id);
            Write(destination, record.Sequence);
            Write(destination, record.Metadata.CreatedAtIndex);
            if (record.Metadata.Fork != 0)
                Write(destination, record.Metadata.Fork);
            if (record.LastEvent != default)
                Write(destination, record.LastEvent.Offset);
            Write(destination, record.Metadata.PendingEffects);
            Write(destination, record.Metadata.LastImported);
            Write(destination, record.Metadata.IsImporting ? 1 : 0);
            Write(destination, record.Metadata.Timers?.Count ?? 0);
            foreach (var timer in record.Metadata.Timers ?? [])
                Write(destination, timer);
            if (record.Transactions is { } open)
                destination.Write(Transactions.OpenTransactionsCodec.Write(open, static _ => []));
            if (record.Exists)
                definition.Digest?.Invoke(record.State, destination);
        }
    }

    /// <summary>Returns a serialized record in this version. If the user's upgrade throws, the exception names the aggregate.</summary>
    public static byte[] Upgraded(string id, byte[] record, AggregateRecordCodec codec)
    {
        try
        {
            return codec.Upgrade(record);
        }
        catch (Exception thrown) when (!StateMachineApi.IsFaultOutsideLog(thrown))
        {
            throw UpgradeFailed(id, thrown);
        }
    }

    public static InvalidOperationException UpgradeFailed(string id, Exception thrown) => new(
        $"The aggregate {Identifiers.OnOneLine(id)} can't be upgraded: {thrown.Message} Fix the Upgrade function and restart the nodes. "
        + "No data is lost.", thrown);

    private static void Write(IBufferWriter<byte> destination, string text)
    {
        Write(destination, Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, destination);
    }

    private static void Write(IBufferWriter<byte> destination, long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(destination.GetSpan(sizeof(long)), value);
        destination.Advance(sizeof(long));
    }
}
