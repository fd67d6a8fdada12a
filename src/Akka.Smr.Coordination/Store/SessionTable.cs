using System.Collections.Immutable;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>All sessions that have not ended. Immutable.</summary>
internal sealed class SessionTable
{
    private readonly ImmutableSortedDictionary<long, StoreSession> _byId;
    private readonly ImmutableSortedSet<(long EndsAt, long Id)> _byEnd;

    private SessionTable(ImmutableSortedDictionary<long, StoreSession> byId, ImmutableSortedSet<(long EndsAt, long Id)> byEnd) =>
        (_byId, _byEnd) = (byId, byEnd);

    /// <summary>No sessions.</summary>
    public static SessionTable Empty { get; } = new(ImmutableSortedDictionary<long, StoreSession>.Empty, []);

    /// <summary>The number of sessions, including expired ones whose keys still exist.</summary>
    public int Count => _byId.Count;

    /// <summary>All sessions, ordered by id.</summary>
    public IEnumerable<StoreSession> All => _byId.Values;

    /// <summary>The session whose keys are deleted next unless it is renewed; null if there are no sessions.</summary>
    public StoreSession? Next => _byEnd.IsEmpty ? null : _byId[_byEnd.Min.Id];

    /// <summary>Returns a session, whether alive or expired; null if it does not exist.</summary>
    public StoreSession? Find(long id) => _byId.GetValueOrDefault(id);

    /// <summary>Returns true if the session exists and has not expired.</summary>
    public bool IsAlive(long id, long ticks) => Find(id)?.IsAliveAt(ticks) == true;

    /// <summary>Adds or replaces a session.</summary>
    public SessionTable Set(StoreSession session)
    {
        var ends = _byEnd;
        if (Find(session.Id) is not { } before)
            ends = ends.Add((session.EndsAt, session.Id));
        else if (before.EndsAt != session.EndsAt)
            ends = ends.Remove((before.EndsAt, before.Id)).Add((session.EndsAt, session.Id));
        return new SessionTable(_byId.SetItem(session.Id, session), ends);
    }

    /// <summary>Removes a session that must exist.</summary>
    public SessionTable Remove(StoreSession session) => new(_byId.Remove(session.Id), _byEnd.Remove((session.EndsAt, session.Id)));

    /// <summary>Removes distinct keys from the session that owns them.</summary>
    public SessionTable Release(long id, ByteString[] keys) => Find(id) is { } owner
        ? Set(owner with { Keys = keys.Length == owner.Keys.Count ? StoreSession.NoKeys : owner.Keys.Except(keys) })
        : this;

    /// <summary>Moves a key from one session to another. Id 0 means no session.</summary>
    public SessionTable Move(ByteString key, long from, long to)
    {
        if (from == to)
            return this;
        var sessions = this;
        if (sessions.Find(from) is { } oldOwner)
            sessions = sessions.Set(oldOwner with { Keys = oldOwner.Keys.Remove(key) });
        if (sessions.Find(to) is { } newOwner)
            sessions = sessions.Set(newOwner with { Keys = newOwner.Keys.Add(key) });
        return sessions;
    }
}
