using System.Security.Cryptography;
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
internal sealed class Compactor(TopicTables tables, Func<bool> keepsLast)
{
    /// <summary>The size of the written rows at which a step ends.</summary>
    public const int StepBytes = 256 << 10;

    // The memory of a record's rows beside its content.
    private const int BytesPerRecord = 400;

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
        if (record.Value is null)
            tables.Tombstones.Remove(partition.At(record.Offset));
    }

    private static (long, int, byte[]) KeyOf(Partition partition, BatchRecord record) =>
        (partition.Topic.Id, partition.Number, SHA256.HashData(record.Key.AsSpan()));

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
            var parts = batch.Header.Records().Chunk(Limits.StepRows).ToList();
            var keepsRow = batch.Header is { Count: 1, IsTransactional: false };
            row.Bytes -= keepsRow ? 0 : batch.Data.Length;
            foreach (var record in parts[0])
                Supersede(partition, record, keepsRow ? batch.Data.Length : Store(partition, [record], batch));
            foreach (var part in parts.Skip(1))
                Store(partition, part, batch);
            (row.CompactedTo, rows) = (parts[0][^1].Offset + 1, rows + parts[0].Length);
            var written = batch.Data.Length + (parts[0].Length * BytesPerRecord);
            bytes += written;
            work.AddCompacted(parts[0].Length, written);
        }

        return tables.Now;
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

        tables.Keys[key] = new KeyRow { Offset = record.Offset, Bytes = bytes, IsTombstone = record.Value is null }.ToByteArray();
        if (record.Value is null)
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
