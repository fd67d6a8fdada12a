using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Tests.Store;

/// <summary>The sessions of <see cref="NaiveStore"/>: a list of ids with their expiry times and lock delays.</summary>
internal sealed class NaiveSessions
{
    private readonly List<(long Id, long TimeToLive, long LockDelay, long DiesAt)> _all = [];

    public bool IsAlive(long id, long ticks) => _all.Exists(session => session.Id == id && ticks < session.DiesAt);

    public string? Open(OpenSession open, long ticks)
    {
        if (_all.Exists(session => session.Id == open.Id))
            return StoreError.SessionExists;
        var timeToLive = Math.Max(1000, open.TimeToLiveMs) * TimeSpan.TicksPerMillisecond;
        _all.Add((open.Id, timeToLive, open.LockDelayMs * TimeSpan.TicksPerMillisecond, ticks + timeToLive));
        return null;
    }

    /// <summary>Renews the requested sessions that are still alive and returns their ids in request order.</summary>
    public long[] KeepAlive(KeepAlive request, long ticks)
    {
        long[] living = [.. request.Ids.Where(id => IsAlive(id, ticks))];
        for (var i = 0; i < _all.Count; i++)
        {
            if (living.Contains(_all[i].Id))
                _all[i] = _all[i] with { DiesAt = ticks + _all[i].TimeToLive };
        }

        return living;
    }

    public long? Close(long id) => _all.RemoveAll(session => session.Id == id) == 1 ? id : null;

    /// <summary>Removes and returns the session whose keys are due for deletion first, or null if none is due.</summary>
    public long? TakeDue(long ticks)
    {
        var due = _all.Where(session => session.DiesAt + session.LockDelay <= ticks)
            .OrderBy(session => (session.DiesAt + session.LockDelay, session.Id)).ToList();
        return due.Count == 0 ? null : Close(due[0].Id);
    }
}
