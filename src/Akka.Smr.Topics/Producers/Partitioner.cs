using System.Buffers.Binary;
using System.Collections.Concurrent;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Clients;
using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;

namespace Akka.Smr.Topics.Producers;

/// <summary>A record with its partition, and an upper bound of its size in a batch.</summary>
internal readonly record struct RoutedRecord(string Topic, int Partition, BatchRecord Record, int Bytes, int TopicPartitions = 0);

/// <summary>Checks records and chooses their partitions, from a short-lived cache of the topics. Thread-safe.</summary>
internal sealed class Partitioner(TopicsGateway gateway)
{
    // Records without a key stay with one partition for this many bytes, which keeps their batches large.
    private const int StickyBytes = 16 << 10;

    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Route> _routes = new(StringComparer.Ordinal);

    /// <summary>The 32-bit MurmurHash2 with the seed of Kafka's Java client.</summary>
    public static int Murmur2(ReadOnlySpan<byte> key)
    {
        const uint Seed = 0x9747b28c, Factor = 0x5bd1e995;
        unchecked
        {
            var hash = Seed ^ (uint)key.Length;
            for (; key.Length >= sizeof(uint); key = key[sizeof(uint)..])
            {
                var word = BinaryPrimitives.ReadUInt32LittleEndian(key) * Factor;
                hash = (hash * Factor) ^ ((word ^ (word >> 24)) * Factor);
            }

            for (var i = 0; i < key.Length; i++)
                hash ^= (uint)key[i] << (8 * i);
            hash *= key.IsEmpty ? 1 : Factor;
            hash = (hash ^ (hash >> 13)) * Factor;
            return (int)(hash ^ (hash >> 15));
        }
    }

    /// <summary>Converts a record, and checks all that does not depend on its topic. An unset partition becomes -1.</summary>
    public RoutedRecord Prepare(TopicRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        Names.CheckTopic(record.Topic);
        ArgumentOutOfRangeException.ThrowIfNegative(record.Partition ?? 0, nameof(record.Partition));
        var timestamp = record.Timestamp ?? gateway.System.Scheduler.Now;
        ArgumentOutOfRangeException.ThrowIfLessThan(timestamp, DateTimeOffset.UnixEpoch);
        BatchHeader[] headers =
            record.Headers.Count == 0 ? [] : [.. record.Headers.Select(static one => new BatchHeader(one.Name, one.Value))];
        var converted = new BatchRecord(0, timestamp.ToUnixTimeMilliseconds(), record.Key, record.Value, headers);
        var (bytes, limit) = (BatchWriter.MaxSize(converted), gateway.MaxBatchBytes - BatchSet.BytesPerBatch);
        return bytes <= limit
            ? new RoutedRecord(record.Topic, record.Partition ?? -1, converted, bytes)
            : throw BatchSet.TooLarge($"A record for \"{record.Topic}\"", bytes, limit);
    }

    /// <summary>Gives a prepared record its partition. Throws a <see cref="TopicException"/> if its topic would refuse it.</summary>
    public async ValueTask<RoutedRecord> Assign(RoutedRecord record, CancellationToken cancellation)
    {
        var key = record.Record.Key;
        if (!_routes.TryGetValue(record.Topic, out var route) || route.ExpiresAt <= gateway.Clock.Now || Check(route.Topic, record) != 0)
        {
            var topic = (await gateway.Describe(record.Topic, withPartitions: false, cancellation).ConfigureAwait(false)).Topic;
            var next = (route?.Advance(0) ?? 0) + StickyBytes;
            _routes[record.Topic] = route = new Route(topic, gateway.Clock.Now + CacheTime, next);
            TopicException.ThrowIf(Check(topic, record), $"send to \"{record.Topic}\"");
        }

        record = record with { TopicPartitions = route.Topic.Partitions };
        if (record.Partition >= 0)
            return record;
        var number = key is null ? route.Advance(record.Bytes) / StickyBytes : Murmur2(key) & int.MaxValue;
        return record with { Partition = (int)(number % route.Topic.Partitions) };
    }

    /// <summary>Prepares and assigns the records that one input has produced, and waits while the group is unavailable.</summary>
    public async ValueTask<List<RoutedRecord>> AssignAll(IEnumerable<TopicRecord> records, CancellationToken cancellation)
    {
        var routed = new List<RoutedRecord>();
        foreach (var record in records.Select(Prepare))
            routed.Add(await gateway.Retry(() => Assign(record, cancellation).AsTask(), cancellation).ConfigureAwait(false));
        return routed;
    }

    public void Forget(string topic) => _routes.TryRemove(topic, out _);

    private static ErrorCode Check(TopicEntry topic, RoutedRecord record) =>
        record.Partition >= topic.Partitions ? ErrorCode.UnknownTopicOrPartition
        : topic.Config.Compact && record.Record.Key is null ? ErrorCode.InvalidRecord
        : ErrorCode.None;

    private sealed class Route(TopicEntry topic, TimeSpan expiresAt, long unkeyedBytes)
    {
        private long _unkeyedBytes = unkeyedBytes;

        public TopicEntry Topic => topic;

        public TimeSpan ExpiresAt => expiresAt;

        public long Advance(int bytes) => Interlocked.Add(ref _unkeyedBytes, Math.Min(bytes, StickyBytes));
    }
}
