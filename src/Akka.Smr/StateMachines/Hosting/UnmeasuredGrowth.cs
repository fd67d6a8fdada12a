using Akka.Smr.Runtime.Heaps;

namespace Akka.Smr.StateMachines.Hosting;

/// <summary>
/// Requests a snapshot to measure an actor's state, if that may have grown by much more than its commands' bytes. The size of the log
/// triggers the other snapshots, so small commands that create large objects would fill the heap before the first measurement.
/// </summary>
/// <remarks>
/// Allocations alone are no reason, because they may be garbage. Nor is a growing heap alone, because the node may have many groups.
/// </remarks>
internal sealed class UnmeasuredGrowth(MachineContext context, ProgressReporter reporter)
{
    // A look at the heap allocates, so it is taken only after so many bytes.
    private const long CheckBytes = 1 << 20;

    // The parts of the heap's limit from which growth, and a state that has doubled, are worth a snapshot.
    private const int GrowthDivisor = 16;
    private const int StateDivisor = 64;

    private readonly NodeHeap _heap = NodeHeap.Of(context.Actor.System);
    private readonly StateGrowth _growth = context.Entries.Growth;
    private long _allocatedAtStart;
    private long _checkAt = CheckBytes;

    // Since the last snapshot or request: the bytes that the entries have allocated, and the fewest live bytes that no estimate explained.
    private long _allocated;
    private long _leastUnexplained = long.MaxValue;

    // The heap's size at the last request. It only rises, so garbage causes a few snapshots at most.
    private long _peak;

    // The number of measurements at the last check. A snapshot that fails is not requested again for a state that has doubled.
    private int _measurements;
    private bool _isRequested;

    private bool HoldsUsersState => context.Settings.ExternalOrder is null
        && context.Versions.CurrentOrNull?.Definition is { Rows: null, MeasuredState: null };

    public void BeforeEntries() => _allocatedAtStart = _heap.Source.AllocatedByThread();

    /// <summary>Called on the same thread, before the entries are reported.</summary>
    public void AfterEntries()
    {
        _allocated += _heap.Source.AllocatedByThread() - _allocatedAtStart;
        if (_allocated < _checkAt || !HoldsUsersState)
            return;
        if (_measurements != _growth.Measurements)
            Restart(isRequested: false);
        _checkAt = _allocated + CheckBytes;
        if (_heap.Measure() is not { } use)
            return;

        // The heap may be nearly full before the next full collection shows the live bytes.
        var size = _heap.Source.Size();
        var unexplained = use.Live - use.Retained - use.Work - use.Objects;
        _leastUnexplained = Math.Min(_leastUnexplained, unexplained);
        var hasGrown = Math.Min(_allocated, Math.Max(unexplained - _leastUnexplained, size - _peak)) >= use.Limit / GrowthDivisor;
        var hasDoubled = !_isRequested && _growth.Objects.SerializedBytes >= Math.Max(2 * _growth.SavedBytes, use.Limit / StateDivisor);
        if (!hasGrown && !hasDoubled)
            return;
        reporter.IsSnapshotOutdated = true;
        _peak = Math.Max(_peak, size);
        Restart(isRequested: true);
    }

    private void Restart(bool isRequested)
    {
        _isRequested = isRequested;
        _measurements = _growth.Measurements;
        _allocated = 0;
        _checkAt = CheckBytes;
        _leastUnexplained = long.MaxValue;
    }
}
