namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Decides when the leader sends its periodic rounds and commit notifications. A node hosts many groups, and most are idle most of the
/// time. The leader of an idle group therefore quiesces: it stops sending heartbeats but remains the leader.
/// </summary>
internal sealed class HeartbeatSchedule(RaftState state, Followers followers, HeartbeatRounds rounds, bool isUnused)
{
    private TimeSpan _nextTick;

    // The time at which followers are sent a commit index that no append has carried. MaxValue while there is none to send.
    private TimeSpan _commitNotificationDue = TimeSpan.MaxValue;

    // The time of the last request.
    private TimeSpan _lastActivityAt = state.Now.Monotonic;

    // True until the first request, if the group has had no command before this term.
    private bool _isUnused = isUnused;

    // The time at which the leader quiesced, or null while it is active.
    private TimeSpan? _quiescedSince;

    public bool IsQuiesced => _quiescedSince is not null;

    /// <summary>The last time at which the followers were expected to respond.</summary>
    public TimeSpan ActiveUntil => _quiescedSince ?? state.Now.Monotonic;

    /// <summary>The time of the next heartbeat, unless the leader is quiesced.</summary>
    public TimeSpan Deadline => _commitNotificationDue < _nextTick ? _commitNotificationDue : _nextTick;

    public bool IsTickDue => _nextTick <= state.Now.Monotonic;

    private bool IsIdleLongEnough => state.Now.Monotonic - _lastActivityAt >= state.Options.SleepAfter;

    public void Tick()
    {
        _nextTick = state.Now.Monotonic + state.Options.HeartbeatInterval;
        rounds.Send(isTick: true);
    }

    /// <summary>
    /// Wakes up and sends a heartbeat round immediately. The quorum gets its usual time to respond. Until then the leader assumes that it
    /// still leads, and serves nothing without a round of its own.
    /// </summary>
    public void OnActivity()
    {
        _lastActivityAt = state.Now.Monotonic;
        if (_quiescedSince is not { } since)
            return;
        _quiescedSince = null;
        followers.DiscountQuiescence(state.Now.Monotonic - since);
        Tick();
    }

    /// <summary>Records a command, read or change. Votes and the leader's own entries wake a group too, but leave it unused.</summary>
    public void MarkUsed() => _isUnused = false;

    /// <summary>Quiesces instead of sending another round, if the group is unused or has been idle long enough.</summary>
    public bool TryQuiesce()
    {
        var isDue = _isUnused || IsIdleLongEnough;
        if (!isDue || !QuiescenceRule.Allows(state, followers, rounds.Current, isEarly: !IsIdleLongEnough))
            return false;
        _quiescedSince = state.Now.Monotonic;
        rounds.AnnounceQuiescence();
        return true;
    }

    /// <summary>Sends a commit index that no append has carried, now or after the configured delay.</summary>
    public void ScheduleCommitNotification()
    {
        if (state.Options.CommitNewsDelay == TimeSpan.Zero)
            rounds.NotifyCommit();
        else if (!rounds.HasUnsentCommit())
            _commitNotificationDue = TimeSpan.MaxValue;
        else if (_commitNotificationDue == TimeSpan.MaxValue)
            _commitNotificationDue = state.Now.Monotonic + state.Options.CommitNewsDelay;
    }

    public void NotifyCommitIfDue()
    {
        if (state.Now.Monotonic < _commitNotificationDue)
            return;
        _commitNotificationDue = TimeSpan.MaxValue;
        rounds.NotifyCommit();
    }

    public HeartbeatSchedule Clone(RaftState into, Followers table, HeartbeatRounds ownRounds) => new(into, table, ownRounds, _isUnused)
    {
        _nextTick = _nextTick,
        _commitNotificationDue = _commitNotificationDue,
        _lastActivityAt = _lastActivityAt,
        _quiescedSince = _quiescedSince,
    };

    public void Encode(IStateWriter writer) => writer.Write(
        (IsTickDue ? 1 : 0) + (_commitNotificationDue <= state.Now.Monotonic ? 2 : 0) + (_commitNotificationDue < TimeSpan.MaxValue ? 4 : 0)
            + (IsQuiesced ? 8 : 0) + (IsIdleLongEnough ? 16 : _isUnused ? 32 : 0));
}
