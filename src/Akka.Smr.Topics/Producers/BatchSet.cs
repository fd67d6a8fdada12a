using Akka.Smr.Model.Settings;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Google.Protobuf;

namespace Akka.Smr.Topics.Producers;

/// <summary>Collects the records of one command, in one batch for each partition.</summary>
internal sealed class BatchSet(int maxBytes)
{
    /// <summary>The most that a batch adds to a command beside its records.</summary>
    public const int BytesPerBatch = RecordBatch.HeaderBytes + Limits.TopicNameLength + 32;

    private readonly OrderedDictionary<(string Topic, int Partition), List<BatchRecord>> _batches = [];

    // The number of partitions with which each topic's records were routed. If they differ, it is -1, and all of them are refused.
    private readonly Dictionary<string, int> _partitions = [];
    private long _bytes;

    public static TopicException TooLarge(string subject, long bytes, int limit) => new(
        TopicError.MessageTooLarge,
        $"{subject} takes {bytes} bytes, but one command holds at most {limit} bytes for {RecordGateway.BatchesPerCommand} partitions. "
        + $"Send less, or raise {FrameBudget.Key} on all nodes.");

    public bool HasRoomFor(in RoutedRecord record) =>
        _bytes + record.Bytes + BytesPerBatch <= maxBytes && _batches.Count < RecordGateway.BatchesPerCommand;

    /// <summary>Adds a record. Returns the index of its batch, and its index in that batch.</summary>
    public (int Batch, int Index) Add(in RoutedRecord record)
    {
        if (!_partitions.TryAdd(record.Topic, record.TopicPartitions) && _partitions[record.Topic] != record.TopicPartitions)
            _partitions[record.Topic] = -1;
        var index = _batches.IndexOf((record.Topic, record.Partition));
        if (index < 0)
        {
            (index, _bytes) = (_batches.Count, _bytes + BytesPerBatch);
            _batches.Add((record.Topic, record.Partition), []);
        }

        var batch = _batches.GetAt(index).Value;
        batch.Add(record.Record with { Offset = batch.Count });
        _bytes += record.Bytes;
        return (index, batch.Count - 1);
    }

    /// <summary>Adds all records that one input has produced, or none. Throws if they do not fit an empty set.</summary>
    public bool TryAddAll(List<RoutedRecord> records)
    {
        var batches = records.Select(static one => (one.Topic, one.Partition)).Where(key => !_batches.ContainsKey(key)).Distinct().Count();
        var bytes = records.Sum(static record => (long)record.Bytes) + (batches * BytesPerBatch);
        if (_bytes + bytes > maxBytes || _batches.Count + batches > RecordGateway.BatchesPerCommand)
            return _batches.Count > 0 ? false : throw TooLarge("The output for one input", bytes, maxBytes);
        records.ForEach(record => Add(record));
        return true;
    }

    /// <summary>Encodes the batches, and empties the set. The function gets each batch's partition and its number of records.</summary>
    public List<PartitionBatch> Take(Func<(string, int), int, BatchProducer>? producerOf = null)
    {
        var batches = _batches.Select(batch => new PartitionBatch
        {
            Topic = batch.Key.Topic,
            Partition = batch.Key.Partition,
            Data = UnsafeByteOperations.UnsafeWrap(BatchWriter.Write(batch.Value, producerOf?.Invoke(batch.Key, batch.Value.Count))),
            TopicPartitions = _partitions[batch.Key.Topic],
            HasNullKey = batch.Value.Exists(static record => record.Key is null),
        }).ToList();
        _batches.Clear();
        _partitions.Clear();
        _bytes = 0;
        return batches;
    }
}
