using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates;

/// <summary>
/// Timers of one aggregate, used in its handlers as <c>IWithTimers</c> is in an actor's. Each runs a command of the same aggregate, once, whoever leads, and
/// after fail-over and restart. They rest while the aggregate does, and keep nothing in memory but their message's bytes.
/// </summary>
/// <remarks>
/// They go by <see cref="ApplyContext.ClusterTime"/>: never early; late by the time that the group was without a leader, and a few milliseconds. If the command
/// that starts or cancels a timer is refused or throws, the timer is as it was before. Nobody waits for the reply to what a timer runs; if that
/// fails, each replica writes a warning into its log. An aggregate that ends has no timers any more.
/// </remarks>
public sealed class AggregateTimers
{
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(1);

    private readonly AggregateContext _turn;

    internal AggregateTimers(AggregateContext turn) => _turn = turn;

    /// <summary>Runs a command once, after a time. A timer of the same name is replaced.</summary>
    /// <param name="key">The aggregate's name for the timer.</param>
    /// <param name="message">A command that the aggregate declares.</param>
    /// <param name="timeout">From now on; zero for right after this command.</param>
    public void StartSingleTimer(string key, object message, TimeSpan timeout) => _turn.StartTimer(key, message, timeout, TimeSpan.Zero);

    /// <summary>Runs a command again and again, the first time after one interval. A timer of the same name is replaced.</summary>
    /// <inheritdoc cref="StartPeriodicTimer(string, object, TimeSpan, TimeSpan)" />
    public void StartPeriodicTimer(string key, object message, TimeSpan interval) => StartPeriodicTimer(key, message, interval, interval);

    /// <summary>Runs a command again and again, until it is cancelled. Times that were missed are made up for once. A timer of the same name is replaced.</summary>
    /// <param name="key">The aggregate's name for the timer.</param>
    /// <param name="message">A command that the aggregate declares.</param>
    /// <param name="initialDelay">Until the first time.</param>
    /// <param name="interval">From one time to the next, at least a millisecond.</param>
    public void StartPeriodicTimer(string key, object message, TimeSpan initialDelay, TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, ShortestInterval);
        _turn.StartTimer(key, message, initialDelay, interval);
    }

    /// <summary>Whether a timer of this name is still to go off. Queries may ask, too.</summary>
    public bool IsTimerActive(string key) => _turn.IsTimerActive(key);

    /// <summary>Calls the aggregate's timer of this name off, if there is one.</summary>
    public void Cancel(string key) => _turn.CancelTimer(key);

    /// <summary>Calls all timers of the aggregate off.</summary>
    public void CancelAll() => _turn.CancelAllTimers();
}
