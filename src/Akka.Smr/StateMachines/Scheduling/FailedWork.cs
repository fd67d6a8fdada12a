namespace Akka.Smr.StateMachines.Scheduling;

/// <summary>
/// Sets aside the timers and effect results of a replicated actor whose handlers have thrown; see <see cref="SetAsideCounts"/>. They are
/// not retried automatically, because a deterministic handler would throw again. The keys are stored, so they must never change.
/// </summary>
/// <remarks>
/// The bytes of a timer's command may differ between replicas, so these commands never pass through the digest of a change.
/// </remarks>
internal sealed class FailedWork(TimerQueue timers, WorkChanges changes, WorkUpdates updates)
{
    private const string TimerPrefix = "\0timer:";
    private const string ResultPrefix = "\0result:";
    private const string EscapePrefix = "\0user:";

    /// <summary>Returns the key under which an effect's result is set aside and retried.</summary>
    public static string KeyOf(WorkId effect) => ResultPrefix + effect;

    public static bool IsResult(string key) => key.StartsWith(ResultPrefix, StringComparison.Ordinal);

    /// <summary>Returns the key under which a user's timer is stored at a feature level, so that it cannot pass for failed work.</summary>
    public string KeyOfTimer(string key, int level)
    {
        if (key[0] != '\0' || level < Feature.EscapedTimerKeys.Level)
            return key;
        var isReserved = IsResult(key) || key.StartsWith(TimerPrefix, StringComparison.Ordinal);
        var isOfEarlierLevel = timers.Find(key) is { } pending && !SetAsideCounts.Includes(pending);
        return (isReserved && !isOfEarlierLevel) || key.StartsWith(EscapePrefix, StringComparison.Ordinal) ? EscapePrefix + key : key;
    }

    /// <summary>Sets aside the command that has failed at a log index.</summary>
    /// <param name="key">The key of the timer, or <see cref="KeyOf"/> the effect.</param>
    /// <param name="command">The serialized command.</param>
    /// <param name="index">The log index.</param>
    public void Keep(string key, ReadOnlyMemory<byte> command, long index)
    {
        var isResult = IsResult(key);
        var interval = isResult ? SetAsideCounts.ResultInterval : SetAsideCounts.TimerInterval;
        timers.Put(new PendingTimer(isResult ? key : TimerPrefix + key, long.MaxValue, interval, new WorkId(index, 1), command.ToArray()));
        updates.OnTimersChanged();
    }

    /// <summary>An operator must not retry a timer that the state machine has cancelled or replaced since.</summary>
    public void DiscardTimer(string key)
    {
        if (timers.SetAsideCounts.Timers > 0)
            changes.RemoveTimer(TimerPrefix + key);
    }

    /// <summary>Makes all work due, in the order of its failures. Returns its count.</summary>
    public long RetryAll(long nowTicks, Func<WorkId> nextId)
    {
        var taken = TakeAll();
        foreach (var work in taken)
        {
            var key = IsResult(work.Key) ? work.Key : work.Key[TimerPrefix.Length..];
            timers.Put(new PendingTimer(key, nowTicks, 0, nextId(), work.Command));
        }

        return taken.Count;
    }

    /// <summary>Deletes all work. Returns its count.</summary>
    public long DiscardAll() => TakeAll().Count;

    // The keys of a shard's timers start with a digit, and only its aggregates' commands may change them.
    private List<PendingTimer> TakeAll()
    {
        List<PendingTimer> taken = [.. timers.SetAside.Where(static work => work.Key[0] == '\0').OrderBy(static work => work.Id)];
        foreach (var work in taken)
            timers.Remove(work.Key);
        updates.OnTimersChanged();
        return taken;
    }
}
