using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Shards.Erasures;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards.Stamps;

/// <summary>
/// Follows everything that changes a shard's aggregates. It advances the replicated <see cref="StampClock"/>, keeps the replaced records
/// if this node has <c>past-states</c>, and knows the oldest stamp at which each slice can be read.
/// </summary>
/// <remarks>
/// A change without a stamp, such as the arrival of a slice, makes a gap. Nothing before the gap can be read, and the next stamped decision
/// ends it. Safety needs only that the oldest readable stamp then exceeds all stamps before the gap.
/// </remarks>
internal sealed class ShardPast(
    HandoverParticipant slices, StateMachineApi shard, AggregateRecordCodec codec, ShardOptions options, ActorSystem system)
{
    private const long InGap = long.MaxValue;
    private const int ChangesPerLimitCheck = 256;

    private const string Restarted = "it has restarted, got a snapshot or a new version, or begun to keep past states since";
    private const string Recovered = "a recovery of the region has checked its slices since";

    private static readonly StampClockPart NoStamp = new(0, false, 0);

    private readonly IScheduler _scheduler = system.Scheduler;
    private (long Stamp, string Cause) _oldest = (InGap, Restarted);

    // The oldest readable stamps of the slices that have arrived.
    private readonly Dictionary<int, long> _arrivals = [];

    // This node's time at the last change without a stamp, or zero if it has seen none; null if there is no gap.
    private long? _gapAt = 0;
    private long _loadedAt = system.Scheduler.Now.UtcTicks;
    private long _changes;
    private long _maxBytes;

    public StampClock Clock { get; } = new(slices, SeenStamp.Of(system));

    /// <summary>The replaced records; null if this node keeps none.</summary>
    public PastRecords? Records { get; } = options.PastStates > TimeSpan.Zero ? new(codec) : null;

    /// <summary>The stamp of the decision that is being applied; zero if it has none.</summary>
    public long Applying { get; private set; }

    // Without any of these, the shard has always been empty.
    private bool HasHistory =>
        shard.LastEvent > 0 || shard.LastForkIndex != 0 || !ReferenceEquals(slices.Ownership, SliceOwnership.Untouched);

    /// <summary>The clock with the records of calls. A shard without a stamp has those only if a resume has accepted a loss.</summary>
    public StampClockPart[] Parts => slices.Calls.IsComplete || slices.Calls.HasPositions
        ? [Clock.Parts.FirstOrDefault(NoStamp) with { Calls = slices.Calls.Describe() }]
        : Clock.Parts;

    public void BeginDecision(long stamp)
    {
        if (Clock.Closed == 0)
            slices.Calls.IsComplete = shard.Has(Feature.RecordedCalls);
        if (_gapAt is { } changedAt && stamp > Clock.Applied)
            EndGap(Math.Clamp(Math.Max(changedAt, HasHistory ? _loadedAt : 0), Clock.Applied + 1, stamp));
        Clock.Advance(Applying = stamp);
    }

    public void EndDecision() => Applying = 0;

    /// <summary>Records that a closed stamp will be read, unless its states are gone already.</summary>
    public void Pin(long stamp)
    {
        if (stamp >= _oldest.Stamp)
            Records?.Pinned.Add(stamp);
    }

    /// <summary>Records a decision's change to an aggregate.</summary>
    public void OnChange(Staged staged)
    {
        var change = staged.Change;
        if (Applying == 0 && (change.Sequence > 0 || change.IsEnd))
            Interrupt();
        else if (Applying == 0)
            Clock.MarkUnstamped();
        if (Records is null || _oldest.Stamp == InGap)
            return;

        // The failure of a timer's or an effect's command has no stamp. It counts as the first change after the closed stamp.
        var until = Applying == 0 ? Clock.Applied + 1 : staged.CommittedAt > 0 ? staged.CommittedAt : Applying;
        var now = _scheduler.MonotonicClock;
        Records.Add(change.Id, staged.Before, until, now);
        if (ErasureRules.IsErasure(change))
            Records.Erase(change.Id);
        if (_changes++ % ChangesPerLimitCheck == 0)
            _maxBytes = options.MaxPastBytes(system);
        Evict(now);
    }

    /// <summary>Records that aggregates have changed without a stamp.</summary>
    public void Interrupt() => Interrupt(Restarted);

    public void OnAssigned() => Interrupt(Recovered);

    public void OnArrival(IEnumerable<int> arrived)
    {
        Clock.MarkUnstamped();
        if (Records is null)
            return;
        _gapAt = _scheduler.Now.UtcTicks;
        foreach (var slice in arrived)
            _arrivals[slice] = InGap;
    }

    public void OnSuccession(Succession succession)
    {
        Clock.Fork(DateTime.UnixEpoch.Ticks + (succession.UtcMicroseconds * TimeSpan.TicksPerMicrosecond));
        Interrupt();
    }

    /// <summary>Begins to load a snapshot.</summary>
    public void Reset()
    {
        Clock.Restore(NoStamp);
        slices.Calls.Restore(CallRecords.None);
        Records?.Clear();
        _arrivals.Clear();
        (_oldest, _gapAt, _loadedAt) = ((InGap, Restarted), 0, _scheduler.Now.UtcTicks);
    }

    /// <summary>Loads the clock. The clock of transactions must have been loaded.</summary>
    public void Restore(StampClockPart part)
    {
        Clock.Restore(part);
        slices.Calls.Restore(part.Calls ?? CallRecords.None);
        (_oldest, _gapAt) = Clock.IsSettled ? ((part.Stamp, Restarted), (long?)null) : ((InGap, Restarted), _scheduler.Now.UtcTicks);
    }

    /// <summary>Applies the limits, also if nothing has changed.</summary>
    public void Evict()
    {
        if (Records is null)
            return;
        _maxBytes = options.MaxPastBytes(system);
        Evict(_scheduler.MonotonicClock);
    }

    /// <summary>Returns the reason why a slice cannot be read at a closed stamp; null if it can.</summary>
    public string? CauseOfLoss(int slice, long stamp) =>
        stamp < Clock.ForkedAt ? "it was restored, recovered or promoted since, which may have lost that state"
        : stamp < _oldest.Stamp && Records?.Pinned.Contains(stamp) != true ? _oldest.Cause
        : stamp < _arrivals.GetValueOrDefault(slice) ? "a split or merge has moved aggregates to it since"
        : null;

    private void Interrupt(string cause)
    {
        Clock.MarkUnstamped();
        if (Records is null)
            return;
        Records.Clear();
        (_oldest, _gapAt) = ((InGap, cause), _scheduler.Now.UtcTicks);
    }

    private void EndGap(long oldest)
    {
        _gapAt = null;
        if (_oldest.Stamp == InGap)
            _oldest.Stamp = oldest;
        foreach (var slice in _arrivals.Where(static arrival => arrival.Value == InGap).Select(static arrival => arrival.Key).ToList())
            _arrivals[slice] = oldest;
    }

    private void Evict(TimeSpan now)
    {
        while (Records!.OldestAddedAt is { } addedAt && (now - addedAt > options.PastStates || Records.Bytes > _maxBytes))
        {
            var (until, cause) = now - addedAt > options.PastStates
                ? (Records.RemoveOldest(), "the state was replaced longer ago than the region's past-states")
                : (Records.Thin(_maxBytes), "its past states have reached the region's max-past-state-bytes");
            if (until > _oldest.Stamp)
                _oldest = (until, cause);
        }
    }
}
