using System.Security.Cryptography;
using Akka.Event;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// Keeps the latest record of each key. It passes over each batch once, gives each record its own row, and removes the row that the key had
/// before. The keys are in a table, so their number is not limited by memory.
/// </summary>
/// <param name="tables">The tables.</param>
/// <param name="keepsLast">Returns true from <see cref="Feature.KeptLastRecord"/> on.</param>
/// <param name="log">Returns the log.</param>
/// <remarks>
/// A topic may have batches from before it became compacted. As in Kafka, their records without a key are removed: they count as tombstones
/// of one common key. Their records are stored decompressed, because only decompression gives the same bytes on every replica.
/// </remarks>
internal sealed class Compactor(TopicTables tables, Func<bool> keepsLast, Func<ILoggingAdapter> log)
{
    /// <summary>The size of the written rows at which a step ends.</summary>
    public const int StepBytes = 256 << 10;

    // The memory of a record's rows beside its content.
    private const int BytesPerRecord = 400;

    private const long StoppedRetryMs = TimeSpan.MillisecondsPerMinute;

    // The batches at which compaction has stopped. Only warnings depend on them.
    private readonly HashSet<(long, int, long)> _reported = [];

    /// <summary>Compacts some records, and removes some tombstones. Returns the time at which more work is due.</summary>
    /// <param name="partition">The partition, which the caller saves.</param>
    /// <param name="work">Counts what is done.</param>
    public long Step(Partition partition, StepWork work) =>
        Math.Min(Compact(partition, work), Math.Min(RemoveTombstones(partition, work), RemoveMarkers(partition, work)));

    /// <summary>Removes the key of a compacted record, whose row the caller removes.</summary>
    public void Forget(Partition partition, StoredBatch batch)
    {
        var record = batch.Header.Records()[0];
        tables.Keys.Remove(KeyOf(partition, record));
        if (IsTombstone(record))
            tables.Tombstones.Remove(partition.At(record.Offset));
    }

    private static (long, int, byte[]) KeyOf(Partition partition, BatchRecord record) =>
        (partition.Topic.Id, partition.Number, record.Key is { } key ? SHA256.HashData(key) : []);

    private static bool IsTombstone(BatchRecord record) => record.Value is null || record.Key is null;

    /// <summary>Divides decompressed records into parts that each fit a reply; null if one record does not.</summary>
    private static List<BatchRecord[]>? Split(List<BatchRecord> records, int maxBytes)
    {
        var (parts, part, room) = (new List<BatchRecord[]>(), new List<BatchRecord>(), maxBytes - RecordBatch.HeaderBytes);
        var left = room;
        foreach (var record in records)
        {
            var size = BatchWriter.MaxSize(record);
            if (size > room)
                return null;
            if (size > left || part.Count == Limits.StepRows)
            {
                parts.Add([.. part]);
                part.Clear();
                left = room;
            }

            part.Add(record);
            left -= size;
        }

        return [.. parts, [.. part]];
    }

    /// <summary>Kafka's clients know that they have reached the end only from the batch before it, so that batch stays.</summary>
    private static bool IsLast(Partition partition, long offset) => offset + 1 >= partition.BeforeGaps(partition.Stable);

    /// <summary>Returns the time of the next visit for work that waits for the stable offset. An append schedules one itself.</summary>
    private long WhenStableMoves(Partition partition) => partition.Row.HasStable ? tables.Now + 1 : Cleaner.Never;

    private long Compact(Partition partition, StepWork work)
    {
        var (row, bytes, aborted) = (partition.Row, 0, new AbortedLookup(tables, partition));
        for (var rows = 0; rows < Limits.StepRows && bytes < StepBytes;)
        {
            if (tables.BatchesFrom(partition, row.CompactedTo, 1, 1) is not [var batch])
                return Cleaner.Never;
            if (Cleaner.After(batch.AppendedAt, partition.Config.CompactionLagMs) is var due && due > tables.Now)
                return due;
            if (batch.Header.LastOffset >= partition.Stable || (batch.Header.IsMarker && IsLast(partition, batch.Header.LastOffset)))
                return WhenStableMoves(partition);
            if (aborted.IsHidden(batch.Header))
            {
                PassHidden(partition, batch);
                (rows, bytes) = (rows + 1, bytes + batch.Data.Length);
                work.Add(1, batch.Data.Length);
                continue;
            }

            // The new row of the last record replaces the batch's row. A long batch is split, so that it is decoded only twice.
            var keepsRow = batch.Header is { Count: 1, IsTransactional: false };
            var (records, isCompressed) = (batch.Header.Records(), batch.Header.Codec != BatchCodec.None);
            var parts = isCompressed && !keepsRow ? Split(records, row.MaxUnpackedBytes) : [.. records.Chunk(Limits.StepRows)];
            if (parts is null)
                return StopAt(partition, batch);
            row.Bytes -= keepsRow ? 0 : batch.Data.Length;
            foreach (var record in parts[0])
                Supersede(partition, record, keepsRow ? batch.Data.Length : Store(partition, [record], batch));
            foreach (var part in parts.Skip(1))
                Store(partition, part, batch);
            (row.CompactedTo, rows) = (parts[0][^1].Offset + 1, rows + parts[0].Length);
            var content = isCompressed ? records.Sum(static record => BatchWriter.MaxSize(record)) : batch.Data.Length;
            var written = content + (parts[0].Length * BytesPerRecord);
            bytes += written;
            work.AddCompacted(parts[0].Length, written);
        }

        return tables.Now;
    }

    /// <summary>Skipping the batch would bring its values back when the tombstones after it expire.</summary>
    private long StopAt(Partition partition, StoredBatch batch)
    {
        var end = batch.Header.LastOffset + 1;
        if (_reported.Count < Limits.Partitions && _reported.Add(partition.At(end)))
        {
            log().Warning(
                "The compaction of partition {0} of the topic \"{1}\" waits for a compressed batch with a record of more than {2} bytes. "
                + "Delete the records before offset {3}, or copy them to a new topic.",
                partition.Number, partition.Topic.Name, partition.Row.MaxUnpackedBytes, end);
        }

        return Cleaner.After(tables.Now, StoppedRetryMs);
    }

    /// <summary>
    /// Removes aborted records or a marker. Compacted records have no producer, so they need no marker. That of aborted records stays as
    /// long as a tombstone, because a reader that has fetched them discards the producer's batches until it sees the marker.
    /// </summary>
    private void PassHidden(Partition partition, StoredBatch batch)
    {
        var key = partition.At(batch.Header.LastOffset);
        partition.Row.CompactedTo = batch.Header.LastOffset + 1;
        if (tables.Aborted.Get(key) is { } stored)
        {
            tables.Aborted[key] = new AbortedRow(AbortedRow.Parser.ParseFrom(stored)) { CompactedAt = tables.Now }.ToByteArray();
            return;
        }

        tables.Batches.Remove(key);
        partition.Row.Bytes -= batch.Data.Length;
    }

    private long RemoveMarkers(Partition partition, StepWork work)
    {
        var row = partition.Row;
        var page = row.HasCommittedEnd ? tables.Aborted.Scan(partition.At(0), partition.At(row.CompactedTo), Limits.StepRows) : [];
        foreach (var (key, value) in page)
        {
            var due = Cleaner.After(AbortedRow.Parser.ParseFrom(value).CompactedAt, partition.Config.TombstoneRetentionMs);
            if (due > tables.Now)
                return due;
            row.Bytes -= new StoredBatch(tables.Batches[key]).Data.Length;
            tables.Batches.Remove(key);
            tables.Aborted.Remove(key);
            work.Add(1, 0);
        }

        return page.Count == Limits.StepRows ? tables.Now : Cleaner.Never;
    }

    private int Store(Partition partition, BatchRecord[] records, StoredBatch from)
    {
        var batch = StoredBatch.Create(BatchWriter.Write(records), records[0].Offset, from.AppendedAt, from.Header.AppendTime);
        tables.Add(partition, batch);
        return batch.Data.Length;
    }

    private void Supersede(Partition partition, BatchRecord record, int bytes)
    {
        var key = KeyOf(partition, record);
        if (tables.Keys.Get(key) is { } stored)
        {
            var earlier = KeyRow.Parser.ParseFrom(stored);
            tables.Batches.Remove(partition.At(earlier.Offset));
            partition.Row.Bytes -= earlier.Bytes;
            if (earlier.IsTombstone)
                tables.Tombstones.Remove(partition.At(earlier.Offset));
        }

        tables.Keys[key] = new KeyRow { Offset = record.Offset, Bytes = bytes, IsTombstone = IsTombstone(record) }.ToByteArray();
        if (IsTombstone(record))
            tables.Tombstones[partition.At(record.Offset)] = tables.Now;
    }

    private long RemoveTombstones(Partition partition, StepWork work)
    {
        var (row, bytes) = (partition.Row, 0);
        var page = tables.Tombstones.Scan(partition.At(row.TombstonesRemovedTo), partition.At(long.MaxValue), Limits.StepRows);
        foreach (var (key, compactedAt) in page)
        {
            var due = Cleaner.After(compactedAt, partition.Config.TombstoneRetentionMs);
            if (due > tables.Now || bytes >= Limits.StepBytes)
                return due;
            if (IsLast(partition, key.Offset) && keepsLast())
                return WhenStableMoves(partition);
            var batch = new StoredBatch(tables.Batches[key]);
            Forget(partition, batch);
            tables.Batches.Remove(key);
            work.Add(1, batch.Data.Length);
            row.ExpiredTimestamp = Math.Max(batch.Header.MaxTimestamp, row.TombstonesRemovedTo > row.Start ? row.ExpiredTimestamp : 0);
            (row.Bytes, row.TombstonesRemovedTo, bytes) = (row.Bytes - batch.Data.Length, key.Offset + 1, bytes + batch.Data.Length);
        }

        return page.Count == Limits.StepRows ? tables.Now : Cleaner.Never;
    }
}
