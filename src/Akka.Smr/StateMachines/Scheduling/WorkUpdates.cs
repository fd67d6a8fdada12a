namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>Collects the changes to timers and effects that the replica, which executes them, has not been told yet.</summary>
internal sealed class WorkUpdates(TimerQueue timers, EffectTable effects)
{
    private const int MaxReportedDueTimes = 32;

    private readonly List<PendingEffect> _opened = [];
    private readonly List<WorkId> _closed = [];
    private readonly List<WorkId> _withdrawn = [];
    private readonly List<PendingTell> _tells = [];
    private (int Count, string? Last) _lost;
    private int _elapsed;
    private bool _hasUpdate;

    // The next update must contain the full state.
    private bool _needsFullUpdate;

    public void OnAccepted(List<PendingEffect> opened, List<PendingTell> tells)
    {
        _opened.AddRange(opened);
        _tells.AddRange(tells);
        _hasUpdate = true;
    }

    public void OnEffectClosed(WorkId effect)
    {
        _closed.Add(effect);
        _hasUpdate = true;
    }

    public void OnEffectWithdrawn(WorkId effect) => _withdrawn.Add(effect);

    public void OnTimeElapsed() => (_elapsed, _hasUpdate) = (_elapsed + 1, true);

    public void OnTimersChanged() => _hasUpdate = true;

    public void OnLost(string description)
    {
        _lost = (_lost.Count + 1, description);
        _hasUpdate = true;
    }

    public void RequireFullUpdate() => (_hasUpdate, _needsFullUpdate) = (true, true);

    /// <summary>Returns the changes since the last call, or null if there are none.</summary>
    public ScheduledWorkChanged? Take(bool isSuspended)
    {
        if (!_hasUpdate)
            return null;
        if (_needsFullUpdate || isSuspended)
            return Describe(isSuspended);
        var update = new ScheduledWorkChanged(timers.FirstDue(MaxReportedDueTimes))
        {
            Elapsed = _elapsed,
            Opened = [.. _opened],
            Closed = [.. _closed],
            Withdrawn = [.. _withdrawn],
            PendingEffects = effects.Count,
            Tells = [.. _tells],
            SetAside = timers.SetAsideCounts,
            Lost = _lost,
        };
        Clear();
        return update;
    }

    /// <summary>Returns the full state as an update.</summary>
    public ScheduledWorkChanged Describe(bool isSuspended)
    {
        // Pending tells are dropped: only the leader at the time of their commit sends them.
        var update = new ScheduledWorkChanged(default)
        {
            IsFull = true,
            PendingEffects = effects.Count,
            SetAside = timers.SetAsideCounts,
            Lost = _lost,
        };
        Clear();
        return isSuspended
            ? update with { IsSuspended = true }
            : update with { Due = timers.FirstDue(MaxReportedDueTimes), Opened = [.. effects.Values] };
    }

    public void Clear()
    {
        _opened.Clear();
        _closed.Clear();
        _withdrawn.Clear();
        _tells.Clear();
        _lost = default;
        (_elapsed, _hasUpdate, _needsFullUpdate) = (0, false, false);
    }
}
