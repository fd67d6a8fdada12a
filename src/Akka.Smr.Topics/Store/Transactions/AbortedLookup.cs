using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Akka.Smr.Topics.Protos.Rows;

namespace Akka.Smr.Topics.Store.Transactions;

/// <summary>Tells which batches of a partition were aborted. Ask in the order of their offsets, and only before the stable one.</summary>
internal sealed class AbortedLookup(TopicTables tables, Partition partition)
{
    private const int PageRows = 16;

    private readonly Dictionary<long, Queue<(long Marker, AbortedTransaction Transaction)>> _byProducer = [];
    private long _nextMarker;

    // Every aborted transaction that begins before this offset has been loaded, or has ended before an earlier question.
    private long _loadedTo;

    /// <summary>Returns true for a marker and for aborted records.</summary>
    public bool IsHidden(RecordBatch batch) => batch.IsMarker || Find(batch) is not null;

    /// <summary>Returns the aborted transaction to which records or a marker belong; null for none.</summary>
    public AbortedTransaction? Find(RecordBatch batch)
    {
        if (!batch.IsTransactional)
            return null;
        LoadTo(batch.BaseOffset);
        for (var own = _byProducer.GetValueOrDefault(batch.Producer.Id); own is not null && own.TryPeek(out var next); own.Dequeue())
        {
            if (batch.BaseOffset <= next.Marker)
                return next.Transaction.FirstOffset <= batch.BaseOffset ? next.Transaction : null;
        }

        return null;
    }

    private void LoadTo(long offset)
    {
        while (_loadedTo <= offset)
        {
            var page = tables.Aborted.Scan(partition.At(Math.Max(_nextMarker, offset)), partition.At(long.MaxValue), PageRows);
            foreach (var (key, value) in page)
            {
                var row = AbortedRow.Parser.ParseFrom(value);
                _byProducer.TryAdd(row.Transaction.Producer, new());
                _byProducer[row.Transaction.Producer].Enqueue((key.Offset, row.Transaction));
                (_nextMarker, _loadedTo) = (key.Offset + 1, row.Stable);
            }

            if (page.Count < PageRows)
                _loadedTo = long.MaxValue;
        }
    }
}
