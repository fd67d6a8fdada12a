using Akka.Smr.Topics.Model;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;
using Akka.Smr.Topics.Store.Groups;
using Google.Protobuf;

namespace Akka.Smr.Topics.Store.Transactions;

/// <summary>The offsets that open transactions will commit for a consumer group. The caller saves the group.</summary>
internal readonly struct PendingOffsets(TopicTables tables, ConsumerGroup group)
{
    /// <summary>Stores an offset. Returns false if the transaction has too many.</summary>
    public bool TryAdd(TransactionRow transaction, Partition partition, GroupOffset offset, long index)
    {
        var key = KeyOf(transaction.Producer, partition);
        var count = transaction.Open.Offsets + (tables.Pending.Contains(key) ? 0 : 1);
        if (count > Limits.TransactionParts)
            return false;
        transaction.Open.Offsets = count;
        tables.Pending[key] = new PendingRow { Offset = new(offset) { TopicId = partition.Topic.Id }, Index = index }.ToByteArray();
        if (!group.Row.PendingProducers.Contains(transaction.Producer))
            group.Row.PendingProducers.Add(transaction.Producer);
        return true;
    }

    public IEnumerable<PendingRow> Of(long producer) => tables.Pending
        .Scan((group.Name, producer, ""), (group.Name, producer + 1, ""), Limits.TransactionParts)
        .Select(static row => PendingRow.Parser.ParseFrom(row.Value));

    /// <summary>Removes and returns a transaction's offsets.</summary>
    public List<PendingRow> Take(long producer)
    {
        var taken = Of(producer).ToList();
        foreach (var row in taken)
            tables.Pending.Remove(KeyOf(producer, row.Offset.TopicId, row.Offset.Partition));
        group.Row.PendingProducers.Remove(producer);
        return taken;
    }

    /// <summary>Drops a partition's offsets from before a log index. As in Kafka, the offset that was sent last wins.</summary>
    public void Supersede(Partition partition, long index)
    {
        foreach (var producer in group.Row.PendingProducers)
        {
            if (tables.Pending.Get(KeyOf(producer, partition)) is { } row && PendingRow.Parser.ParseFrom(row).Index < index)
                tables.Pending.Remove(KeyOf(producer, partition));
        }
    }

    private (string, long, string) KeyOf(long producer, Partition partition) => KeyOf(producer, partition.Topic.Id, partition.Number);

    private (string, long, string) KeyOf(long producer, long topic, int partition) => (group.Name, producer, $"{topic:x}/{partition:x}");
}
