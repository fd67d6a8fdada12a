using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Store.Transactions;

namespace Akka.Smr.Topics.Store;

/// <summary>Assigns offsets to batches and stores them. It reads only their headers, so each batch costs a few rows.</summary>
internal sealed class BatchAppender(TopicTables tables, ProducerTable producers, TransactionTable transactions, Cleaner cleaner)
{
    /// <summary>The size of the batches that one entry of the time index covers.</summary>
    public const int SpanBytes = 256 << 10;

    public Produced Produce(Produce command)
    {
        var reply = new Produced();
        foreach (var batches in command.Batches.GroupBy(static batch => batch.Topic, StringComparer.Ordinal))
        {
            var topic = tables.FindTopic(batches.Key);
            if (topic is { Config.Compact: true } && batches.Any(IsCompressed))
                reply.CompactedTopics.Add(batches.Key);
            var codec = topic is { Config.Compact: false, Rules.HasCodec: true } ? topic.Rules.Codec : -1;
            if (batches.Any(one => codec < 0 ? one.IsRecoded : one.SentBytes > 0 && (int)new RecordBatch(one.Data.Span).Codec != codec))
                reply.Codecs[batches.Key] = codec;
        }

        if (reply.CompactedTopics.Count + reply.Codecs.Count == 0)
            reply.Results.AddRange(command.Batches.Select(Append));
        return reply;
    }

    /// <summary>Appends all batches, which have no producer, or none. Returns the refusal, or null.</summary>
    public Ack? AppendAll(IReadOnlyList<PartitionBatch> batches)
    {
        foreach (var batch in batches)
        {
            if (Check(batch, tables.FindPartition(batch.Topic, batch.Partition)) is not ErrorCode.None and var error)
                return new Ack { Error = error, Detail = $"Cannot append to the topic \"{batch.Topic}\"." };
        }

        foreach (var batch in batches)
            Append(batch);
        return null;
    }

    private static bool IsCompressed(PartitionBatch batch) => new RecordBatch(batch.Data.Span).Codec != BatchCodec.None;

    private static ErrorCode Check(PartitionBatch batch, Partition? partition) => partition is null ? ErrorCode.UnknownTopicOrPartition
        : batch.TopicPartitions != 0 && batch.TopicPartitions != partition.Topic.Partitions ? ErrorCode.PartitionsChanged
        : partition.Topic.Rules is { HasMaxBatchBytes: true } rules && batch.SentBytes > rules.MaxBatchBytes ? ErrorCode.MessageTooLarge
        : partition.Config.Compact && (batch.HasNullKey || IsCompressed(batch)) ? ErrorCode.InvalidRecord
        : ErrorCode.None;

    private OffsetResult RefuseOutsideTransaction(string id, BatchProducer producer)
    {
        var isCurrent = transactions.Check(transactions.Load(id), producer.Id, producer.Epoch) == ErrorCode.None;
        return new OffsetResult { Error = isCurrent ? ErrorCode.InvalidTxnState : ErrorCode.InvalidProducerEpoch, Offset = -1 };
    }

    private OffsetResult Append(PartitionBatch batch)
    {
        var partition = tables.FindPartition(batch.Topic, batch.Partition);
        var header = new RecordBatch(batch.Data.Span);

        // The topic may have changed since an earlier attempt was stored.
        if (Check(batch, partition) is not ErrorCode.None and var error)
            return producers.FindRepeat(partition, header.Producer, header.Count) ?? new OffsetResult { Error = error, Offset = -1 };
        var open = tables.TransactionsIn(partition!);
        var part = header.IsTransactional ? open.Find(header.Producer.Id) : null;
        if (header.IsTransactional && part?.Epoch != header.Producer.Epoch)
            return RefuseOutsideTransaction(batch.TransactionalId, header.Producer);
        if (batch.Origin is { } origin && part?.Sender?.Allows(origin) == false)
            return new OffsetResult { Error = ErrorCode.StaleConnection, Offset = -1 };
        if (producers.Admit(partition!, header.Producer, header.Count, header.MaxTimestamp, header.IsTransactional) is { } decided)
            return decided;

        open.OnAppending(header, part);
        var row = partition!.Row;
        var result = new OffsetResult { Offset = row.End, Start = row.Start };
        if (partition.Topic.Rules is { UsesAppendTime: true })
            result.AppendTime = tables.Timestamp;
        var stored = StoredBatch.Create(header.Bytes, row.End, tables.Now, result.HasAppendTime ? result.AppendTime : null);
        tables.Add(partition, stored);
        header = stored.Header;
        row.End += header.Count;
        (row.SpanBytes, row.SpanMaxTimestamp) = (row.SpanBytes + batch.Data.Length, Math.Max(row.SpanMaxTimestamp, header.MaxTimestamp));
        if (row.SpanBytes >= SpanBytes)
        {
            tables.Spans[partition.At(row.End - 1)] = row.SpanMaxTimestamp;
            (row.SpanBytes, row.SpanMaxTimestamp) = (0, 0);
        }

        cleaner.OnAppended(partition);
        tables.Save(partition);
        return result;
    }
}
