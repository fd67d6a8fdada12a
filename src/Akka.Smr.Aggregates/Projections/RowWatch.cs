namespace Akka.Smr.Aggregates.Projections;

/// <summary>Measures on this node's clock how long no runner has written or checked a projection's row.</summary>
internal sealed class RowWatch(TimeSpan takeoverAfter)
{
    private (long Token, long Renewals)? _last;
    private (long Token, long Count) _checks;
    private TimeSpan _since;

    /// <summary>True from the start of a read until a read has returned.</summary>
    public bool IsUnread { get; private set; }

    /// <summary>Reads the row, and notes whether it has changed.</summary>
    public async Task<ProjectionRow> Read(Func<Task<ProjectionRow>> load, Func<TimeSpan> now)
    {
        var isAfterOutage = IsUnread && _last is not null;
        IsUnread = true;
        var row = await load().ConfigureAwait(false);
        IsUnread = false;

        // A failover takes the row back without a runner. One that has survived needs much less than half the time to write it again.
        if (_last != (row.Token, row.Renewals))
            _since = isAfterOutage ? now() - (takeoverAfter / 2) : now();
        _last = (row.Token, row.Renewals);
        return row;
    }

    /// <summary>Notes how often the runner has checked the row that was last read.</summary>
    public void OnChecks(long count, TimeSpan now)
    {
        var token = _last!.Value.Token;
        if (count <= (_checks.Token == token ? _checks.Count : 0))
            return;
        _checks = (token, count);
        _since = now;
    }

    public TimeSpan UnchangedAt(TimeSpan now) => now - _since;
}
