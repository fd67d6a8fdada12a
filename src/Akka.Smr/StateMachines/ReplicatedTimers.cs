namespace Akka.Smr.StateMachines;

/// <summary>
/// The timers of a replicated actor, used in its handlers like <c>IWithTimers</c> in an ordinary actor. A timer runs one of the state
/// machine's commands through the log, once for the whole group. Timers fire in order of their due time, and survive leader changes,
/// restarts and snapshots.
/// </summary>
/// <remarks>
/// <para>
/// Timers use <see cref="ApplyContext.ClusterTime"/>. They never fire early. They fire late by the time that the group had no leader, plus
/// a few milliseconds. Stopping all members delays them further, by at most the setting <c>timer-checkpoint-interval</c>.
/// </para>
/// <para>
/// A timer is part of the state, and takes up the serialized size of its message. If the command that starts or cancels it fails, the timer
/// is unchanged. A timer that was cancelled or replaced never fires, even if it was already due.
/// </para>
/// <para>
/// Declare a timer's command like any other command. Its reply is discarded. If its handler throws, the state is unchanged and each replica
/// logs a warning.
/// </para>
/// </remarks>
public sealed class ReplicatedTimers
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(1);

    private readonly MachineDefinition _machine;

    internal ReplicatedTimers(MachineDefinition machine) => _machine = machine;

    /// <summary>Runs a command once, after a delay. Replaces any timer with the same key.</summary>
    /// <param name="key">The state machine's name for the timer.</param>
    /// <param name="message">A command that the state machine declares.</param>
    /// <param name="timeout">The delay from now. Zero or less fires the timer right after the current command.</param>
    /// <exception cref="ArgumentOutOfRangeException">The delay is <see cref="Timeout.InfiniteTimeSpan"/>.</exception>
    public void StartSingleTimer(string key, object message, TimeSpan timeout) =>
        _machine.WorkOfHandler.StartTimer(key, message, timeout, TimeSpan.Zero);

    /// <summary>Runs a command periodically, starting after one interval. Replaces any timer with the same key.</summary>
    /// <inheritdoc cref="StartPeriodicTimer(string, object, TimeSpan, TimeSpan)" />
    public void StartPeriodicTimer(string key, object message, TimeSpan interval) => StartPeriodicTimer(key, message, interval, interval);

    /// <summary>
    /// Runs a command periodically until the timer is cancelled. If several periods were missed, the timer fires once for all of them.
    /// Replaces any timer with the same key.
    /// </summary>
    /// <param name="key">The state machine's name for the timer.</param>
    /// <param name="message">A command that the state machine declares.</param>
    /// <param name="initialDelay">The delay before the first run; zero or less to run right after the current command.</param>
    /// <param name="interval">The time between runs; at least one millisecond.</param>
    public void StartPeriodicTimer(string key, object message, TimeSpan initialDelay, TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, MinInterval);
        _machine.WorkOfHandler.StartTimer(key, message, initialDelay, interval);
    }

    /// <summary>Returns true if a timer with this key is pending. It can also be called in a query.</summary>
    public bool IsTimerActive(string key) => _machine.WorkOfHandler.IsTimerActive(key);

    /// <summary>Cancels the timer with this key, if there is one.</summary>
    public void Cancel(string key) => _machine.WorkOfHandler.CancelTimer(key);

    /// <summary>Cancels all timers.</summary>
    public void CancelAll() => _machine.WorkOfHandler.CancelAllTimers();
}
