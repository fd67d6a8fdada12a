namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>The timers of a state machine, indexed by key and by due time.</summary>
internal sealed class TimerQueue
{
    private readonly Dictionary<string, PendingTimer> _byKey = new(StringComparer.Ordinal);
    private readonly SortedSet<PendingTimer> _byDue = [];
    private readonly SortedDictionary<string, PendingTimer> _setAside = new(StringComparer.Ordinal);

    public int Count => _byKey.Count;

    /// <summary>All timers, ordered by due time.</summary>
    public IReadOnlyCollection<PendingTimer> ByDue => _byDue;

    /// <summary>The total length of their keys and commands.</summary>
    public long PayloadBytes { get; private set; }

    /// <summary>The timers that stand for work that is set aside, ordered by key.</summary>
    public IEnumerable<PendingTimer> SetAside => _setAside.Values;

    public SetAsideCounts SetAsideCounts { get; private set; }

    public PendingTimer? Find(string key) => _byKey.GetValueOrDefault(key);

    /// <summary>Adds a timer. Replaces and returns any timer with the same key.</summary>
    public PendingTimer? Put(PendingTimer timer)
    {
        var before = Remove(timer.Key);
        _byKey.Add(timer.Key, timer);
        _byDue.Add(timer);
        PayloadBytes += SizeOf(timer);
        if (SetAsideCounts.Includes(timer) && _setAside.TryAdd(timer.Key, timer))
            SetAsideCounts = SetAsideCounts.Add(timer, 1);
        return before;
    }

    /// <summary>Removes the timer of this name and returns it; null if there is none.</summary>
    public PendingTimer? Remove(string key)
    {
        if (!_byKey.Remove(key, out var timer))
            return null;
        _byDue.Remove(timer);
        PayloadBytes -= SizeOf(timer);
        if (SetAsideCounts.Includes(timer) && _setAside.Remove(key))
            SetAsideCounts = SetAsideCounts.Add(timer, -1);
        return timer;
    }

    /// <summary>
    /// Removes and returns the first timer that is due, or null. A periodic timer is rescheduled by <see cref="PendingTimer.After"/>.
    /// </summary>
    public PendingTimer? TakeDue(long nowTicks, bool saturate)
    {
        if (_byDue.Min is not { } timer || timer.DueTicks > nowTicks)
            return null;
        Remove(timer.Key);
        if (timer.IntervalTicks > 0)
            Put(timer.After(nowTicks, saturate));
        return timer;
    }

    /// <summary>Returns the due times of the first timers that can fire, at most <paramref name="maxCount"/> of them.</summary>
    public long[] FirstDue(int maxCount)
    {
        var due = new long[Math.Min(maxCount, _byDue.Count - _setAside.Count)];
        var i = 0;
        foreach (var timer in _byDue)
        {
            if (i == due.Length)
                break;
            if (!SetAsideCounts.Includes(timer))
                due[i++] = timer.DueTicks;
        }

        return due;
    }

    public void Clear()
    {
        _byKey.Clear();
        _byDue.Clear();
        _setAside.Clear();
        SetAsideCounts = default;
        PayloadBytes = 0;
    }

    private static int SizeOf(PendingTimer timer) => timer.Key.Length + timer.Command.Length;
}
