using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Transactions;

/// <summary>Keeps a partition's parts of open transactions, its markers and its stable offset. The caller saves the partition.</summary>
internal readonly struct PartitionTransactions(TopicTables tables, Partition partition)
{
    public PartRow? Find(long producer) => tables.Parts.Get(partition.At(producer)) is { } row ? PartRow.Parser.ParseFrom(row) : null;

    public void Add(long producer, PartRow part) => tables.Parts[partition.At(producer)] = part.ToByteArray();

    /// <summary>Lists the producers whose open transactions have records here, with the first offset of each.</summary>
    public IEnumerable<(long Producer, long FirstOffset)> Writers() =>
        from stored in tables.Parts.Scan(partition.At(0), partition.At(long.MaxValue), Limits.OpenTransactions)
        let part = PartRow.Parser.ParseFrom(stored.Value)
        where part.HasFirstOffset
        select (stored.Key.Id, part.FirstOffset);

    /// <summary>Notes a batch that is about to be appended, with its transaction's part if it has one.</summary>
    public void OnAppending(RecordBatch batch, PartRow? part)
    {
        var row = partition.Row;
        if (part is null)
        {
            if (row.HasCommittedEnd)
                row.CommittedEnd = row.End + batch.Count;
            return;
        }

        (row.Stable, row.CommittedEnd) = (partition.Stable, partition.CommittedEnd);
        (part.FirstOffset, part.End) = (part.HasFirstOffset ? part.FirstOffset : row.End, row.End + batch.Count);
        tables.Parts[partition.At(batch.Producer.Id)] = part.ToByteArray();
    }

    /// <summary>Appends a transaction's marker. Returns false if it has no part here, because the topic was created again.</summary>
    public bool End(long producer, bool commits, long now, long timestamp)
    {
        if (Find(producer) is not { } part)
            return false;
        var (row, marker) = (partition.Row, partition.Row.End);
        row.CommittedEnd = Math.Max(partition.CommittedEnd, commits ? part.End : 0);
        tables.Parts.Remove(partition.At(producer));
        tables.Add(partition, StoredBatch.Create(BatchWriter.Marker(producer, (short)part.Epoch, commits, timestamp), row.End++, now));
        if (!part.HasFirstOffset)
            return true;

        if (part.FirstOffset == row.Stable)
        {
            row.ClearStable();
            foreach (var other in Writers())
                row.Stable = Math.Min(partition.Stable, other.FirstOffset);
        }

        var aborted = new AbortedTransaction { Producer = producer, FirstOffset = part.FirstOffset };
        if (!commits)
            tables.Aborted[partition.At(marker)] = new AbortedRow { Transaction = aborted, Stable = partition.Stable }.ToByteArray();
        return true;
    }

    /// <summary>Raises the partition's start, before the batches are removed. A reader after the last deleted record misses none.</summary>
    public void MoveStart(long start)
    {
        var row = partition.Row;
        if (start <= row.Start)
            return;
        if (row.HasCommittedEnd)
            row.DeletedEnd = start >= row.CommittedEnd ? row.CommittedEnd : CommittedEndBefore(start);
        row.Start = start;
    }

    /// <summary>Searches as far back as one step of retention reaches. Anything before that counts as committed.</summary>
    private long CommittedEndBefore(long end)
    {
        var (start, bytes) = (partition.Row.Start, 0);
        var to = tables.BatchesFrom(partition, end - 1, 1, 1) is [var cut] && cut.Header.BaseOffset < end ? cut.Header.LastOffset + 1 : end;
        for (var rows = 0; rows <= Limits.StepRows && bytes <= 2 * Limits.StepBytes; rows++)
        {
            if (to <= start || tables.Batches.Scan(partition.At(start), partition.At(to), 1, descending: true) is not [var stored])
                return partition.DeletedEnd;
            var batch = new StoredBatch(stored.Value).Header;
            if (!new AbortedLookup(tables, partition).IsHidden(batch))
                return Math.Min(end, batch.LastOffset + 1);
            (to, bytes) = (batch.BaseOffset, bytes + batch.Bytes.Length);
        }

        return to;
    }
}
