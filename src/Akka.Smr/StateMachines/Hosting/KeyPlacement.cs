using Akka.Event;
using Akka.Smr.Runtime.Heaps;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>
/// Moves the idempotency keys of a state machine in memory to a key file and back. That is a table file whose root also has the user's
/// state. Both places hold the same records after each entry, so every replica decides for itself, and can load either kind of snapshot.
/// </summary>
internal sealed class KeyPlacement(MachineContext context, TableCheckpoints tables, ProgressReporter reporter)
{
    // A simulation must not depend on the machine.
    private const long NominalHeapBytes = 2L << 30;

    private readonly long _heapBytes = TableMemory.Of(context.Actor.System).Defaults?.AvailableBytes ?? NominalHeapBytes;
    private readonly NodeHeap _heap = NodeHeap.Of(context.Actor.System);
    private bool? _hasStorage;

    // True while an unused file is not deleted yet. The journal may still refer to it, and a first checkpoint would replace it.
    private bool _hasOldFile;

    private bool HasStorage => _hasStorage ??= TableStorages.SavesMemory(context.Actor.System, context.Settings);

    public void OnReplacingState() => _hasOldFile |= tables.AreInUse || context.Mode is MachineMode.OpeningTables;

    public void OnFileDeleted() => _hasOldFile = false;

    /// <summary>Called after a batch, before it is reported.</summary>
    public void Check()
    {
        if (!context.MovesKeys || context.Versions.CurrentOrNull is not { Definition.Rows: null })
            return;
        var keys = context.Entries.Keys;
        reporter.IsSnapshotOutdated |= keys.Past.IsExhausted;
        keys.Past.IsExhausted = false;
        var load = new KeyLoad(keys.Count, keys.RecordBytes, context.Entries.Growth.SavedBytes, _heapBytes);
        if (keys.AreInKeyFile)
        {
            // A later version with tables continues in the same file.
            if (!CallsForMemory(load) || !tables.CanClose || context.Versions.Rows is not null)
                return;
            MoveToMemory(keys, load.MemoryBytes);
            tables.Reset();
            tables.ReturnShare();
            _hasOldFile = true;
            OnMoved("memory");
        }
        else if (!_hasOldFile && context.Entries.Level.Has(Feature.IndexedKeys) && CallsForFile(load) && HasStorage)
        {
            keys.MoveToRows();
            OnMoved("a table file");
        }
    }

    // A measurement allocates, so it is made only if it can matter.
    private bool CallsForFile(KeyLoad load) => load.MayCallForFile(context.Settings) && Measured(load).CallsForFile(context.Settings);

    private bool CallsForMemory(KeyLoad load) => load.CallsForMemory(context.Settings) && Measured(load).CallsForMemory(context.Settings);

    private KeyLoad Measured(KeyLoad load) => load with { UsedShare = _heap.UsedShare(_heapBytes) };

    /// <summary>Reserves the memory during the move, because other groups may decide meanwhile. The next report accounts for it.</summary>
    private void MoveToMemory(GroupKeys keys, long bytes)
    {
        _heap.Add(bytes, isGrowth: true);
        try
        {
            keys.MoveToMemory();
        }
        finally
        {
            _heap.Add(-bytes, isGrowth: true);
        }
    }

    private void OnMoved(string place)
    {
        reporter.IsSnapshotOutdated = true;
        context.Log.Info("Group {0} has moved its {1} idempotency keys to {2}.", context.Settings.Name, context.Entries.Keys.Count, place);
    }
}
