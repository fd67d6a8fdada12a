using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Transactions;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store;

/// <summary>The tables of the state machine. Values are bytes in this package's formats, so that no write is read back.</summary>
internal sealed class TopicTables(ApplyContext apply, RecentChanges changes)
{
    private const string HeadKey = "head";

    public required Table<string, byte[]> Meta { get; init; }

    /// <summary>The <see cref="TopicEntry"/> of each name.</summary>
    public required Table<string, byte[]> Topics { get; init; }

    /// <summary>For the name of a deleted topic, the first offset of the next one.</summary>
    public required Table<string, long> Deleted { get; init; }

    /// <summary>Holds each <see cref="PartitionRow"/>.</summary>
    public required Table<(long Topic, int Partition), byte[]> Partitions { get; init; }

    /// <summary>Each <see cref="StoredBatch"/> under its last offset, so that a scan from any offset starts at the right one.</summary>
    public required Table<(long Topic, int Partition, long Offset), byte[]> Batches { get; init; }

    /// <summary>The time index: the greatest timestamp of a span of batches, under the span's last offset.</summary>
    public required Table<(long Topic, int Partition, long Offset), long> Spans { get; init; }

    /// <summary>Holds each <see cref="KeyRow"/>, under the SHA-256 of the record's key.</summary>
    public required Table<(long Topic, int Partition, byte[] Hash), byte[]> Keys { get; init; }

    /// <summary>The time at which each tombstone was compacted.</summary>
    public required Table<(long Topic, int Partition, long Offset), long> Tombstones { get; init; }

    /// <summary>Holds each <see cref="ProducerRow"/>.</summary>
    public required Table<(long Topic, int Partition, long Id), byte[]> Producers { get; init; }

    /// <summary>The cleaner's queue. The values are empty.</summary>
    public required Table<(long At, string Topic, int Partition), byte[]> Due { get; init; }

    /// <summary>Holds each <see cref="GroupRow"/>.</summary>
    public required Table<string, byte[]> Groups { get; init; }

    /// <summary>Holds each <see cref="MemberRow"/>.</summary>
    public required Table<(string Group, string Member), byte[]> Members { get; init; }

    /// <summary>The offset and metadata of each <see cref="GroupOffset"/>.</summary>
    public required Table<(long Topic, string Group, int Partition), byte[]> Offsets { get; init; }

    /// <summary>Holds each <see cref="SourceState"/>.</summary>
    public required Table<(long Topic, string Source), byte[]> Sources { get; init; }

    /// <summary>The topics that were filled from each topic or source. The values are empty. A row outlasts both, as copies may.</summary>
    public required Table<(string Input, string Output), byte[]> Outputs { get; init; }

    /// <summary>The <see cref="TransactionRow"/> of each transactional id.</summary>
    public required Table<string, byte[]> Transactions { get; init; }

    /// <summary>The transactional ids with an open transaction. The values are empty.</summary>
    public required Table<string, byte[]> Open { get; init; }

    /// <summary>The queue of transactional ids. The values are empty.</summary>
    public required Table<(long At, string Id), byte[]> Deadlines { get; init; }

    /// <summary>Holds each <see cref="PartRow"/>, under its producer's id.</summary>
    public required Table<(long Topic, int Partition, long Id), byte[]> Parts { get; init; }

    /// <summary>Holds each <see cref="AbortedRow"/>, under its marker's offset.</summary>
    public required Table<(long Topic, int Partition, long Offset), byte[]> Aborted { get; init; }

    /// <summary>Holds each <see cref="PendingRow"/>. The last part of the key is "topic id/partition", in hexadecimal.</summary>
    public required Table<(string Group, long Producer, string Partition), byte[]> Pending { get; init; }

    /// <summary>Notes the changes that waiting requests need to hear of.</summary>
    public RecentChanges Changes => changes;

    /// <summary>The cluster time in milliseconds. It starts at 1, because a stored zero means none.</summary>
    public long Now => (apply.ClusterTime.Ticks / TimeSpan.TicksPerMillisecond) + 1;

    /// <summary>The leader's wall-clock time, as a record's timestamp.</summary>
    public long Timestamp => apply.UtcNow.ToUnixTimeMilliseconds();

    /// <summary>A copy of the head. Use <see cref="ChangeHead"/> to change it.</summary>
    public HeadRow Head => HeadRow.Parser.ParseFrom(Meta.Get(HeadKey) ?? []);

    public HeadRow ChangeHead(Action<HeadRow> change)
    {
        var head = Head;
        change(head);
        Meta[HeadKey] = head.ToByteArray();
        return head;
    }

    public TopicEntry? FindTopic(string name) => Topics.Get(name) is { } row ? TopicEntry.Parser.ParseFrom(row) : null;

    public Partition? FindPartition(string topic, int number) => FindPartition(FindTopic(topic), number);

    public Partition? FindPartition(TopicEntry? topic, int number) => topic is not null && Partitions.Get((topic.Id, number)) is { } row
        ? new Partition(topic, number, PartitionRow.Parser.ParseFrom(row))
        : null;

    public IEnumerable<Partition> PartitionsOf(TopicEntry topic) =>
        Partitions.Scan((topic.Id, 0), (topic.Id, topic.Partitions), topic.Partitions)
            .Select(row => new Partition(topic, row.Key.Partition, PartitionRow.Parser.ParseFrom(row.Value)));

    public PartitionTransactions TransactionsIn(Partition partition) => new(this, partition);

    public void Save(Partition partition)
    {
        Partitions[(partition.Topic.Id, partition.Number)] = partition.Row.ToByteArray();
        changes.Note(partition.ChangeKey);
    }

    /// <summary>Returns the batches that end at or after an offset. The batch that reaches the size limit is the last.</summary>
    public StoredBatch[] BatchesFrom(Partition partition, long offset, int limit, long maxBytes) => Array.ConvertAll(
        Batches.ScanBytes(partition.At(offset), partition.At(long.MaxValue), limit, maxBytes), static row => new StoredBatch(row.Value));

    /// <summary>Stores a batch. The caller saves the partition.</summary>
    public void Add(Partition partition, StoredBatch batch)
    {
        Batches[partition.At(batch.Header.LastOffset)] = batch.Row;
        partition.Row.Bytes += batch.Data.Length;
    }
}
