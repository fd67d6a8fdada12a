using Akka.Smr.Raft;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Delays the timer of an idle leader that waits to quiesce, while timers or answers are late or other groups wait to start. A leader
/// quiesces only if a round of heartbeats is answered before the next is due. On overloaded nodes no group would, and their heartbeats
/// would sustain the overload. The core's safety does not depend on when its timer fires.
/// </summary>
internal sealed class IdleHeartbeatPacing(RaftOptions options, RecoveryPermits starting)
{
    private TimeSpan _deadline;
    private TimeSpan _firesAt;
    private TimeSpan _nextDelay;
    private long _lastRound;
    private bool _isIdle;
    private bool _hasLateAnswer;

    // A follower can still miss one round without starting an election.
    private TimeSpan LongestInterval => options.ElectionTimeoutMin * 0.4;

    /// <summary>Returns null for a group that never quiesces.</summary>
    public static IdleHeartbeatPacing? For(ReplicaContext host) => host.Settings.Raft.SleepAfter > TimeSpan.Zero
        ? new IdleHeartbeatPacing(host.Settings.Raft, RecoveryPermits.For(host.Context.System, host.Settings.JournalPluginId))
        : null;

    /// <summary>Returns the time at which the timer should fire for a deadline of the core.</summary>
    public TimeSpan Schedule(TimeSpan deadline)
    {
        (_deadline, _firesAt, _nextDelay) = (deadline, deadline + _nextDelay, TimeSpan.Zero);
        return _firesAt;
    }

    /// <summary>Chooses the delay of the next deadline. Called before the core learns that its timer has fired.</summary>
    public void OnTimer(TimeSpan now, RoleKind role)
    {
        var lateness = now - _firesAt;
        var isSlow = _hasLateAnswer || lateness > options.HeartbeatInterval / 5 || starting.HasBacklog;
        var room = LongestInterval - options.HeartbeatInterval - lateness;
        _nextDelay = role == RoleKind.Leader && _isIdle && isSlow && room > TimeSpan.Zero ? room : TimeSpan.Zero;
        (_firesAt, _isIdle, _hasLateAnswer) = (_deadline, true, false);
    }

    public void OnSent(Message message)
    {
        if (message is Heartbeat { Round: > 0 } heartbeat)
            _lastRound = heartbeat.Round;
    }

    /// <summary>Observes an input of the core. If it ends a delay, returns the deadline that must be scheduled again.</summary>
    public TimeSpan? OnInput(in Input input)
    {
        if (input.Kind == InputKind.TimerFired)
            return null;
        if (input.Kind == InputKind.Received && input.Envelope.Body is HeartbeatResponse answer)
        {
            _hasLateAnswer |= answer.Round > 0 && answer.Round < _lastRound;
            return null;
        }

        (_isIdle, _nextDelay) = (false, TimeSpan.Zero);
        return _firesAt > _deadline ? _deadline : null;
    }
}
