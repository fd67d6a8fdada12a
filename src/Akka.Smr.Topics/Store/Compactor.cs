using System.Security.Cryptography;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>
/// Keeps the latest record of each key. It passes over each batch once, gives each record its own row, and removes the row that the key had
/// before. The keys are in a table, so their number is not limited by memory.
/// </summary>
internal sealed class Compactor(TopicTables tables)
{
    /// <summary>The size of the written rows at which a step ends.</summary>
    public const int StepBytes = 256 << 10;

    // The memory of a record's rows beside its content.
    private const int BytesPerRecord = 400;

    /// <summary>Compacts some records, and removes some tombstones. Returns the time at which more work is due.</summary>
    /// <param name="partition">The partition, which the caller saves.</param>
    /// <param name="work">Counts what is done.</param>
    public long Step(Partition partition, StepWork work) => Math.Min(Compact(partition, work), RemoveTombstones(partition, work));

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

    private long Compact(Partition partition, StepWork work)
    {
        var (row, bytes) = (partition.Row, 0);
        for (var rows = 0; rows < Limits.StepRows && bytes < StepBytes;)
        {
            if (tables.BatchesFrom(partition, row.CompactedTo, 1, 1) is not [var batch])
                return Cleaner.Never;
            if (Cleaner.After(batch.AppendedAt, partition.Config.CompactionLagMs) is var due && due > tables.Now)
                return due;

            // The new row of the last record replaces the batch's row. A long batch is split, so that it is decoded only twice.
            var parts = batch.Header.Records().Chunk(Limits.StepRows).ToList();
            var keepsRow = batch.Header.Count == 1;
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
