using System.Globalization;
using Akka.Smr.TestKit.Loop;

namespace Akka.Smr.TestKit;

/// <summary>
/// A node's clocks. The monotonic clock starts at an arbitrary value, never goes backwards, and may run fast or slow; timers follow it. The
/// wall clock follows the monotonic clock at an offset that may jump.
/// </summary>
public sealed class SimulatedClock
{
    private const int Million = 1_000_000;

    private readonly SimulatedNode _node;
    private readonly EventLoop _loop;
    private long _anchor;
    private long _monotonicAtAnchor;
    private long _wallOffset;
    private long _skipped;
    private int _drift;

    internal SimulatedClock(SimulatedNode node, EventLoop loop, SeededRandom random)
    {
        (_node, _loop) = (node, loop);

        // The monotonic clocks of different machines have different origins.
        _monotonicAtAnchor = random.Next(TimeSpan.FromMinutes(1), TimeSpan.FromDays(30)).Ticks;
        _wallOffset = SimulatedWorld.Epoch.Ticks - _monotonicAtAnchor;
    }

    /// <summary>The node's wall-clock time, as returned by <c>Scheduler.Now</c>.</summary>
    public DateTimeOffset UtcNow => new(MonotonicTicks + _wallOffset + _skipped, TimeSpan.Zero);

    /// <summary>The node's monotonic time, as returned by <c>Scheduler.MonotonicClock</c>.</summary>
    public TimeSpan Monotonic => new(MonotonicTicks);

    internal long MonotonicTicks => _monotonicAtAnchor + (long)((Int128)(_loop.Now - _anchor) * (Million + _drift) / Million);

    /// <summary>Sets the wall clock to the world's time plus <paramref name="offset"/>.</summary>
    public void Skew(TimeSpan offset)
    {
        _wallOffset = SimulatedWorld.Epoch.Ticks + _loop.Now + offset.Ticks - MonotonicTicks;
        Record("skew", offset.Ticks);
    }

    /// <summary>
    /// Moves the wall clock forwards or backwards by <paramref name="distance"/>. Timers and the monotonic clock are not affected.
    /// </summary>
    public void Jump(TimeSpan distance)
    {
        _wallOffset += distance.Ticks;
        _loop.CountFault("clock jumped");
        Record("jump", distance.Ticks);
    }

    /// <summary>
    /// Makes both clocks run fast, or slow if the value is negative, by the given parts per million. Timers fire earlier or later
    /// accordingly.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The clocks would stop or run backwards.</exception>
    public void Drift(int partsPerMillion)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(partsPerMillion, -Million);
        (_monotonicAtAnchor, _anchor, _drift) = (MonotonicTicks, _loop.Now, partsPerMillion);
        _loop.Reschedule((loopEvent, due) =>
            loopEvent is SimulatedTimer timer && timer.Owner?.Node == _node ? WorldTime(timer.Deadline) : due.Time);
        if (partsPerMillion != 0)
            _loop.CountFault("clock drifts");
        Record("drift", partsPerMillion);
    }

    /// <summary>Advances the wall clock with the time that a script skips. <see cref="Skew"/> does not undo that.</summary>
    internal void Skip(TimeSpan time)
    {
        _skipped += time.Ticks;
        Record("skip", time.Ticks);
    }

    /// <summary>Returns the first world time at which the monotonic clock reaches <paramref name="monotonic"/>.</summary>
    internal long WorldTime(long monotonic)
    {
        var rate = (Int128)(Million + _drift);
        return _anchor + (long)((((Int128)(monotonic - _monotonicAtAnchor) * Million) + rate - 1) / rate);
    }

    private void Record(string what, long amount) =>
        _loop.Record(
            TraceKind.Node,
            _node,
            StableHash.Of(what) ^ (ulong)amount,
            string.Create(CultureInfo.InvariantCulture, $"clock {what} {amount}"));
}
