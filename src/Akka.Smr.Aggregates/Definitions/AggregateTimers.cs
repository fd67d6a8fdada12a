using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>
/// The timers of one aggregate, used in its handlers like <c>IWithTimers</c> in an actor. Each firing runs a command of the same aggregate
/// exactly once, across leader changes and restarts. The timers of a passivated aggregate keep only their serialized messages in memory.
/// </summary>
/// <remarks>
/// Timers use <see cref="ApplyContext.ClusterTime"/>. They never fire early, and are late by a few milliseconds plus the time that the
/// group had no leader. If the command that starts or cancels a timer is refused or throws, the timer is unchanged. The reply to a timer's
/// command is discarded; if the command fails, a warning is logged. Ending an aggregate cancels its timers.
/// </remarks>
public sealed class AggregateTimers
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(1);

    private readonly AggregateContext _context;

    internal AggregateTimers(AggregateContext context) => _context = context;

    /// <summary>Runs a command once after a delay. Replaces a timer with the same key.</summary>
    /// <param name="key">The name of the timer within the aggregate.</param>
    /// <param name="message">A command that the aggregate declares.</param>
    /// <param name="timeout">The delay; zero or less to run right after the current command.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is <see cref="Timeout.InfiniteTimeSpan"/>.</exception>
    public void StartSingleTimer(string key, object message, TimeSpan timeout) => _context.StartTimer(key, message, timeout, TimeSpan.Zero);

    /// <summary>Runs a command periodically, starting after one interval. Replaces a timer with the same key.</summary>
    /// <inheritdoc cref="StartPeriodicTimer(string, object, TimeSpan, TimeSpan)" />
    public void StartPeriodicTimer(string key, object message, TimeSpan interval) => StartPeriodicTimer(key, message, interval, interval);

    /// <summary>
    /// Runs a command periodically until the timer is cancelled. Missed firings are coalesced into one. Replaces a timer with the same key.
    /// </summary>
    /// <param name="key">The name of the timer within the aggregate.</param>
    /// <param name="message">A command that the aggregate declares.</param>
    /// <param name="initialDelay">The delay before the first firing; zero or less to run right after the current command.</param>
    /// <param name="interval">The time between firings, at least one millisecond.</param>
    public void StartPeriodicTimer(string key, object message, TimeSpan initialDelay, TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, MinInterval);
        _context.StartTimer(key, message, initialDelay, interval);
    }

    /// <summary>Returns true if a timer with this key is pending. May also be called in queries.</summary>
    public bool IsTimerActive(string key) => _context.IsTimerActive(key);

    /// <summary>Cancels the aggregate's timer with this key, if there is one.</summary>
    public void Cancel(string key) => _context.CancelTimer(key);

    /// <summary>Cancels all timers of the aggregate.</summary>
    public void CancelAll() => _context.CancelAllTimers();
}
