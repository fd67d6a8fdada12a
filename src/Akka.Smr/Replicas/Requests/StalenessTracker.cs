using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Computes an upper bound on the age of a replica's state. It relies only on read indexes that the replica requested itself: once it has
/// applied one, its state includes everything that was acknowledged before the request. Nothing else is reliable, because a reply may have
/// been delayed and a sender that claims to be the leader may have been deposed long ago.
/// </summary>
internal sealed class StalenessTracker
{
    // A lagging replica drops later read indexes, and so overestimates its staleness.
    private const int MaxAwaited = 64;

    private readonly Dictionary<long, Instant> _asked = [];
    private readonly Queue<(LogIndex Index, Instant AskedAt)> _awaited = new();
    private LogIndex _applied;
    private Instant? _completeAsOf;

    /// <summary>
    /// Records a request for a quorum-confirmed read index. Lease reads are not used, because they would depend on two clocks.
    /// </summary>
    public void OnRequested(long requestId, Instant now) => _asked.Add(requestId, now);

    /// <summary>Records that a request has failed.</summary>
    public void OnFailed(long requestId) => _asked.Remove(requestId);

    /// <summary>Records the reply to a request. An unknown request is ignored.</summary>
    public void OnConfirmed(long requestId, LogIndex index)
    {
        if (!_asked.Remove(requestId, out var askedAt))
            return;
        if (_awaited.Count < MaxAwaited)
            _awaited.Enqueue((index, askedAt));
        OnApplied(_applied);
    }

    /// <summary>Records that the state has reached this index.</summary>
    public void OnApplied(LogIndex index)
    {
        _applied = index;
        while (_awaited.TryPeek(out var next) && next.Index <= index)
            _completeAsOf = _awaited.Dequeue().AskedAt;
    }

    /// <summary>
    /// Returns true if the state certainly includes everything that was acknowledged up to a time on this machine's wall clock.
    /// </summary>
    public bool IsCompleteAsOf(long utcTicks) => _completeAsOf is { } then && then.UtcTicks >= utcTicks;

    /// <summary>Returns true if the state is certainly no older than the given age.</summary>
    public bool IsWithin(TimeSpan age, Instant now) => _completeAsOf is { } then && Between(then, now) <= age;

    /// <summary>
    /// Returns the longer of the monotonic and the wall-clock interval. Suspending a machine may stop its monotonic clock, and its wall
    /// clock may be set back. The longer interval is either correct or conservative.
    /// </summary>
    private static TimeSpan Between(Instant then, Instant now)
    {
        var (monotonic, wallClock) = (now.Monotonic - then.Monotonic, TimeSpan.FromTicks(now.UtcTicks - then.UtcTicks));
        return monotonic > wallClock ? monotonic : wallClock;
    }
}
