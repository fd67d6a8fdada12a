namespace Akka.Smr.StateMachines;

/// <summary>
/// Timers of a replicated actor, used in its handlers as <c>IWithTimers</c> is in an actor's. Each runs a command of the state machine's own,
/// through the log: once for the whole group, in the order in which the timers are due, whoever leads, and after fail-over, restart and
/// snapshot.
/// </summary>
/// <remarks>
/// <para>
/// They go by <see cref="ApplyContext.ClusterTime"/>: never early; late by the time that the group was without a leader, and a few
/// milliseconds. A stop of all members delays them further by at most <see cref="GroupSettings.TimerCheckpointInterval"/>.
/// </para>
/// <para>
/// A timer belongs to the state. If the command that starts or cancels it fails, it is as it was before; once cancelled or started anew it never
/// goes off as it was, even if its time had come. It costs its message's bytes.
/// </para>
/// <para>
/// What a timer runs is declared as any command is. Nobody waits for its reply; if its handler throws, the state stays as it was, and each
/// replica writes a warning into its log.
/// </para>
/// </remarks>
public sealed class ReplicatedTimers
{
    private static readonly TimeSpan ShortestInterval = TimeSpan.FromMilliseconds(1);

    private readonly MachineDefinition _machine;

    internal ReplicatedTimers(MachineDefinition machine) => _machine = machine;

    /// <summary>Runs a command once, after a time. A timer of the same name is replaced.</summary>
    /// <param name="key">The state machine's name for the timer.</param>
    /// <param name="message">A command that the state machine declares.</param>
    /// <param name="timeout">From now on; zero for right after this command.</param>
    public void StartSingleTimer(string key, object message, TimeSpan timeout) => _machine.Agenda.StartTimer(key, message, timeout, TimeSpan.Zero);

    /// <summary>Runs a command again and again, the first time after one interval. A timer of the same name is replaced.</summary>
    /// <inheritdoc cref="StartPeriodicTimer(string, object, TimeSpan, TimeSpan)" />
    public void StartPeriodicTimer(string key, object message, TimeSpan interval) => StartPeriodicTimer(key, message, interval, interval);

    /// <summary>
    /// Runs a command again and again, until it is cancelled. Times that were missed are made up for once. A timer of the same name is replaced.
    /// </summary>
    /// <param name="key">The state machine's name for the timer.</param>
    /// <param name="message">A command that the state machine declares.</param>
    /// <param name="initialDelay">Until the first time.</param>
    /// <param name="interval">From one time to the next, at least a millisecond.</param>
    public void StartPeriodicTimer(string key, object message, TimeSpan initialDelay, TimeSpan interval)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(interval, ShortestInterval);
        _machine.Agenda.StartTimer(key, message, initialDelay, interval);
    }

    /// <summary>Whether a timer of this name is still to go off. Queries may ask, too.</summary>
    public bool IsTimerActive(string key) => _machine.Agenda.IsTimerActive(key);

    /// <summary>Calls the timer of this name off, if there is one.</summary>
    public void Cancel(string key) => _machine.Agenda.CancelTimer(key);

    /// <summary>Calls all timers off.</summary>
    public void CancelAll() => _machine.Agenda.CancelAllTimers();
}
