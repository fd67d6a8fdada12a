using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>The latest confirmed batches of a writer, without a gap. It repeats those that a failover has lost.</summary>
internal sealed class RetainedBatches(RetentionBudget budget)
{
    // The objects of a batch, and of each change, besides the payloads.
    private const int BatchBytes = 160;
    private const int ChangeBytes = 160;

    private readonly RetentionAccount _account = budget.Open();
    private long _reserved;

    /// <summary>The bytes of all batches so far, including those that were evicted.</summary>
    public long Added { get; private set; }

    /// <summary>The bytes that this writer may retain at present.</summary>
    public long Limit => budget.LimitOf(_account);

    public void Add(SlotBatch batch)
    {
        var size = SizeOf(batch.Changes);
        Added += size;
        budget.Add(_account, batch, size);
    }

    /// <summary>Counts unconfirmed changes in the budget, in place of those of the last call. Nothing evicts them.</summary>
    public void Reserve(IReadOnlyList<RowChange> changes)
    {
        var size = changes.Count == 0 ? 0 : SizeOf(changes);
        if (size != _reserved)
            budget.Request(_account, size - _reserved);
        _reserved = size;
    }

    /// <summary>Returns the changes of the batches from a position on; null if none starts there.</summary>
    public List<RowChange>? ChangesFrom(long position) =>
        budget.From<SlotBatch>(_account, batch => batch.From == position) is [_, ..] batches
            ? [.. batches.SelectMany(static batch => batch.Changes)]
            : null;

    /// <summary>Returns the memory to the budget when the writer ends.</summary>
    public void Release() => budget.Close(_account);

    private static long SizeOf(IReadOnlyList<RowChange> changes)
    {
        long bytes = BatchBytes;
        for (var at = 0; at < changes.Count; at++)
            bytes += ChangeBytes + changes[at].Size;
        return bytes;
    }
}
