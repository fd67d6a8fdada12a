using Akka.Smr.Runtime.Heaps;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>The latest confirmed batches of a writer, without a gap. It repeats those that a failover has lost.</summary>
internal sealed class RetainedBatches(RetentionBudget budget)
{
    // The objects of a batch, and of each change, besides the payloads.
    private const int BatchBytes = 160;
    private const int ChangeBytes = 160;

    private readonly Queue<SlotBatch> _batches = [];
    private readonly RetentionAccount _account = budget.Open();
    private long _bytes;

    /// <summary>The bytes of all batches so far, including those that were evicted.</summary>
    public long Added { get; private set; }

    /// <summary>The bytes that this writer may retain at present.</summary>
    public long Limit => _account.Allowed;

    public void Add(SlotBatch batch)
    {
        _batches.Enqueue(batch);
        var size = SizeOf(batch);
        _bytes += size;
        Added += size;
        if (_bytes <= _account.Granted)
            return;
        budget.Request(_account, _bytes);
        while (_bytes > _account.Granted)
            _bytes -= SizeOf(_batches.Dequeue());
    }

    /// <summary>
    /// Removes the batches from a position on, and returns their changes. If none starts there, removes all and returns null.
    /// </summary>
    public List<RowChange>? TakeFrom(long position)
    {
        var all = _batches.ToList();
        var first = all.FindIndex(batch => batch.From == position);
        _batches.Clear();
        _bytes = 0;
        if (first < 0)
            return null;
        all[..first].ForEach(Add);
        return [.. all[first..].SelectMany(static batch => batch.Changes)];
    }

    /// <summary>Returns the memory to the budget when the writer ends.</summary>
    public void Release() => budget.Close(_account);

    private static long SizeOf(SlotBatch batch)
    {
        long bytes = BatchBytes;
        for (var at = 0; at < batch.Changes.Count; at++)
            bytes += ChangeBytes + batch.Changes[at].Size;
        return bytes;
    }
}
