using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>Answers the queries for records.</summary>
internal sealed class BatchReader(TopicTables tables)
{
    private const int MaxRows = 4096;

    // The tag and length of a batch in the reply.
    private const int BytesPerBatch = 5;
    private const int BytesPerAborted = 22;

    public Fetched Fetch(Fetch query)
    {
        var (reply, left, mayExceed) = (new Fetched(), (long)query.MaxBytes, !query.IsContinuation);
        TopicEntry? topic = null;
        HeadRow? head = null;
        foreach (var position in query.Partitions)
        {
            topic = topic?.Name == position.Topic ? topic : tables.FindTopic(position.Topic);
            var partition = tables.FindPartition(topic, position.Partition);
            var fetched = Describe(partition, position);
            reply.Partitions.Add(fetched);
            if (fetched.Error != ErrorCode.None || position.Offset >= fetched.EndFor(position) || (left <= 0 && !mayExceed))
                continue;

            left -= Fill(fetched, partition!, position, left, mayExceed);
            mayExceed &= fetched.Batches.Count == 0;
            if (position.Isolation != Isolation.Filtered)
                fetched.Epoch = LeaderEpochs.Current((head ??= tables.Head).ForkedAtMs);
        }

        if (query.HasChangesAfter)
            reply.Changes = tables.Changes.After(query.ChangesAfter);
        return reply;
    }

    /// <summary>Timestamps may be in any order, so the search skips the spans that are too early, and reads the first other one.</summary>
    public FoundTime FindTime(FindTime query)
    {
        if (tables.FindPartition(query.Topic, query.Partition) is not { Row: var row } partition)
            return new FoundTime { Error = ErrorCode.UnknownTopicOrPartition };
        var found = new FoundTime { Start = row.Start, End = row.End, Next = Math.Max(query.From, row.Start) };
        if (row.TombstonesRemovedTo > row.Start && row.ExpiredTimestamp >= query.Timestamp)
            found.ExpiredTombstone = row.TombstonesRemovedTo - 1;
        var spans = tables.Spans.Scan(partition.At(found.Next), partition.At(long.MaxValue), MaxRows);
        foreach (var span in spans.TakeWhile(span => span.Value < query.Timestamp))
            found.Next = span.Key.Offset + 1;

        var batches = tables.BatchesFrom(partition, found.Next, MaxRows, BatchAppender.SpanBytes);
        found.Next = row.End;
        foreach (var batch in batches)
        {
            found.Next = batch.Header.LastOffset + 1;
            if (batch.Header.IsMarker || batch.Header.MaxTimestamp < query.Timestamp)
                continue;
            found.Batch = UnsafeByteOperations.UnsafeWrap(batch.Data);
            break;
        }

        return found;
    }

    private static FetchedPartition Describe(Partition? partition, PartitionPosition position)
    {
        if (partition is not { Row: var row })
            return new FetchedPartition { Error = ErrorCode.UnknownTopicOrPartition };
        var lost = position.TopicId == 0 ? null : partition.LostFrom(position.TopicId, position.Offset, position.SeenStable);
        var isFiltered = position.Isolation == Isolation.Filtered;
        var isInRange = position.Offset >= 0 && position.Offset <= row.End
            && partition.Count(position.Offset, isFiltered ? partition.DeletedEnd : row.Start) == 0;
        var fetched = new FetchedPartition
        {
            Error = lost is not null ? ErrorCode.RecordsLost : isInRange ? ErrorCode.None : ErrorCode.OffsetOutOfRange,
            Start = row.Start,
            End = isFiltered ? partition.Stable : ForKafka(row.End),
            LostFrom = lost ?? 0,
            CompactedTo = row.CompactedTo,
            TombstonesRemovedTo = row.TombstonesRemovedTo,
            Gap = partition.GapAround(position.Offset),
            IsCompactionUndone = partition.GapAround(position.CompactedTo) is not null,
        };
        if (row.HasCommittedEnd)
            fetched.Stable = isFiltered ? partition.Stable : ForKafka(partition.Stable);
        return fetched;

        // A client within a gap moves on to the end of that gap.
        long ForKafka(long end) => partition.BeforeGaps(end) is var before && position.Offset <= before ? before : end;
    }

    /// <summary>Adds a partition's batches. Returns the size of all that it has examined, which bounds what the query reads.</summary>
    private long Fill(FetchedPartition fetched, Partition partition, PartitionPosition position, long left, bool mayExceed)
    {
        var (isFiltered, aborted, examined) = (position.Isolation == Isolation.Filtered, new AbortedLookup(tables, partition), 0L);
        var end = isFiltered ? Math.Min(fetched.End, partition.CommittedEnd) : fetched.EndFor(position);
        var (from, listed) = (Math.Max(position.Offset, position.SkipTo), new HashSet<long>());

        // As in Kafka, the partition's own limit counts only the batches.
        var room = position.MaxBytes > 0 ? Math.Min(position.MaxBytes, left) : left;
        do
        {
            var batches = from < end ? tables.BatchesFrom(partition, from, MaxRows, Math.Max(room, 1)) : [];
            from = batches is [.., var last] ? last.Header.LastOffset + 1 : end;
            foreach (var batch in batches.TakeWhile(batch => batch.Header.BaseOffset < end))
            {
                var transaction = position.Isolation == Isolation.ReadCommitted ? aborted.Find(batch.Header) : null;
                var size = batch.Data.Length + BytesPerBatch + (transaction is null ? 0 : BytesPerAborted);
                examined += size;
                if (isFiltered && aborted.IsHidden(batch.Header))
                    continue;
                (room, left) = (room - batch.Data.Length, left - size);
                if (Math.Min(room, left) < 0 && !(mayExceed && fetched.Batches.Count == 0))
                    return examined;
                fetched.Batches.Add(UnsafeByteOperations.UnsafeWrap(batch.Data));
                if (transaction is not null && listed.Add(transaction.FirstOffset))
                    fetched.Aborted.Add(transaction);
            }
        }
        while (fetched.Batches.Count == 0 && from < end && !position.HasSkipTo);

        if (fetched.Batches.Count == 0)
            (fetched.SkipsToEnd, fetched.SkipTo) = (from >= end, from < end ? from : 0);
        return examined;
    }
}
