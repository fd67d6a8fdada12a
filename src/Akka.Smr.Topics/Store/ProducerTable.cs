using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>Issues producer ids, and detects repeated and missing batches by their sequence numbers.</summary>
internal sealed class ProducerTable(TopicTables tables, ApplyContext apply)
{
    /// <summary>The idle time after which a partition with many producers may forget one. It does within twice that time.</summary>
    public const long ExpiryMs = TimeSpan.MillisecondsPerDay;

    // An idempotent Kafka client has at most five requests in flight.
    private const int KeptBatches = 5;

    /// <summary>The first id follows the clock, so that it exceeds the ids of an earlier group of this name.</summary>
    public ProducerId Issue() => new()
    {
        Id = tables.ChangeHead(head =>
        {
            var clock = (apply.UtcNow - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
            if (head.LastProducer == 0)
                head.ForgottenProducer = head.LastProducer = Math.Max(0, clock);
            head.LastProducer++;
        }).LastProducer,
    };

    /// <summary>Records a batch that must now be appended, and returns null. Otherwise returns its error, or its first offset.</summary>
    public OffsetResult? Admit(Partition partition, BatchProducer producer, int count, long timestamp, bool isTransactional)
    {
        if (producer.Id < 0)
            return null;
        var (head, row) = (tables.Head, RowOf(partition, producer));
        if (producer.Epoch < row.Epoch)
            return new OffsetResult { Error = ErrorCode.InvalidProducerEpoch, Offset = -1 };

        if (RepeatIn(row, partition, producer, count) is { } repeated)
            return repeated;

        // A transaction ends before its producer can expire, so its first batch is never a forgotten one.
        if (CheckSequence(head, partition.Row, row, producer, isTransactional ? long.MaxValue : timestamp)
            is not ErrorCode.None and var error)
            return new OffsetResult { Error = error, Offset = -1, Start = partition.Row.Start };

        if (producer.Epoch > row.Epoch)
            row.Batches.Clear();
        if (row.Batches.Count == KeptBatches)
            row.Batches.RemoveAt(0);
        if (producer.BaseSequence == 0)
            row.FirstTimestamp = timestamp;
        row.Batches.Add(new SequenceRange { First = producer.BaseSequence, Count = count, Offset = partition.Row.End });
        (row.Epoch, row.WrittenAt, row.ForkOffset) = (producer.Epoch, tables.Now, head.ForkOffset);
        tables.Producers[partition.At(producer.Id)] = row.ToByteArray();
        if (partition.Row.CheckProducersAt == 0)
            partition.Row.CheckProducersAt = tables.Now + ExpiryMs;
        return null;
    }

    /// <summary>Returns the result of a batch that is already stored, and null for any other.</summary>
    public OffsetResult? FindRepeat(Partition? partition, BatchProducer producer, int count) =>
        partition is null ? null : RepeatIn(RowOf(partition, producer), partition, producer, count);

    /// <summary>Removes some expired producers. Returns the time of the next check.</summary>
    public long Expire(Partition partition, StepWork work)
    {
        var (row, end) = (partition.Row, partition.At(long.MaxValue));
        if (row.CheckProducersAt > 0 && row.CheckProducersAt <= tables.Now)
        {
            var page = tables.Producers.Scan(partition.At(row.CheckProducersFrom), end, Limits.StepRows);
            work.Add(page.Count, 0);

            // Not every client recovers from UNKNOWN_PRODUCER_ID, so a few rows are kept for ever.
            if (row.CheckProducersFrom == 0 && page.Count < Limits.StepRows)
            {
                row.CheckProducersAt = 0;
                return Cleaner.Never;
            }

            foreach (var (key, value) in page)
            {
                if (ProducerRow.Parser.ParseFrom(value) is var producer && producer.WrittenAt + ExpiryMs <= tables.Now)
                    Forget(partition, key.Id, producer);
            }

            row.CheckProducersFrom = page.Count == Limits.StepRows ? page[^1].Key.Id + 1 : 0;
            if (row.CheckProducersFrom == 0)
                row.CheckProducersAt = tables.Producers.Scan(partition.At(0), end, 1).Count > 0 ? tables.Now + ExpiryMs : 0;
        }

        return row.CheckProducersAt > 0 ? row.CheckProducersAt : Cleaner.Never;
    }

    /// <summary>Lets a batch skip only numbers that a fork may have lost. Any other gap can be a duplicate or a reordering.</summary>
    private static ErrorCode CheckSequence(HeadRow head, PartitionRow partition, ProducerRow row, BatchProducer producer, long timestamp)
    {
        var last = producer.Epoch == row.Epoch ? row.Batches.LastOrDefault() : null;
        var skipped = unchecked(producer.BaseSequence - (last is null ? 0 : last.First + last.Count)) & int.MaxValue;
        if (skipped == 0)
            return row.Batches is [] && MayBeForgotten(partition, producer, timestamp) ? ErrorCode.UnknownProducerId : ErrorCode.None;
        if (row.Batches.Count > 0)
        {
            // Sequence numbers wrap around, so an earlier one appears as a long skip.
            var isAhead = last is null || skipped < int.MaxValue / 2;
            return isAhead && row.ForkOffset != head.ForkOffset ? ErrorCode.None : ErrorCode.OutOfOrderSequenceNumber;
        }

        return producer.Id <= partition.ForgottenProducer ? ErrorCode.UnknownProducerId
            : producer.Id <= partition.ForkedProducer ? ErrorCode.None
            : producer.Id <= head.ForgottenProducer || producer.Id > head.LastProducer ? ErrorCode.UnknownProducerId
            : ErrorCode.OutOfOrderSequenceNumber;
    }

    /// <summary>A repeated first batch looks like that of a new producer, but it keeps its old epoch and timestamps.</summary>
    private static bool MayBeForgotten(PartitionRow partition, BatchProducer producer, long timestamp) =>
        producer.Id <= partition.ForgottenProducer && partition.ForgottenFirst is { } first && producer.Epoch <= first.Epoch
        && timestamp <= first.Timestamp;

    private static OffsetResult? RepeatIn(ProducerRow row, Partition partition, BatchProducer producer, int count) =>
        row.Batches.FirstOrDefault(batch => (row.Epoch, batch.First, batch.Count) == (producer.Epoch, producer.BaseSequence, count))
            is { } stored ? new OffsetResult { Offset = stored.Offset, Start = partition.Row.Start } : null;

    private void Forget(Partition partition, long id, ProducerRow producer)
    {
        tables.Producers.Remove(partition.At(id));
        partition.Row.ForgottenProducer = Math.Max(partition.Row.ForgottenProducer, id);
        if (producer.Batches.All(static batch => batch.First != 0))
            return;
        var first = partition.Row.ForgottenFirst ??= new FirstBatch();
        (first.Epoch, first.Timestamp) = (Math.Max(first.Epoch, producer.Epoch), Math.Max(first.Timestamp, producer.FirstTimestamp));
    }

    private ProducerRow RowOf(Partition partition, BatchProducer producer) =>
        ProducerRow.Parser.ParseFrom(tables.Producers.Get(partition.At(producer.Id)) ?? []);
}
