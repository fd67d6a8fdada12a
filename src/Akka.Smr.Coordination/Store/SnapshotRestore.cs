using Akka.Smr.Coordination.Protos;
using Google.Protobuf.Collections;

namespace Akka.Smr.Coordination.Store;

/// <summary>Rebuilds the state from a snapshot part. Changes are replayed, which also recovers their previous values.</summary>
internal sealed class SnapshotRestore(StoreState state)
{
    private KeyTree _keys = state.Keys;
    private SessionTable _sessions = state.Sessions;
    private History _history = state.History;
    private CacheTable _caches = state.Caches;
    private long _keyBytes = state.KeyBytes;

    /// <summary>Adds a session, without its keys.</summary>
    public void Add(StoredSession session) =>
        _sessions = _sessions.Set(
            new StoreSession(session.Id, session.TimeToLiveMs, session.LockDelayMs, session.DiesAt, session.EndsAt, StoreSession.NoKeys)
            {
                GraceEndsAt = session.GraceEndsAt,
            });

    /// <summary>Adds a span that a session has cached.</summary>
    public void Add(StoredCache cache) => _caches = _caches.Add(cache.Session, KeyBounds.Of(cache.Span));

    /// <summary>Adds a recalled span.</summary>
    public void Add(StoredRecall recall) => _caches = _caches.Recall(KeyBounds.Of(recall.Span), recall.Until);

    /// <summary>Adds the next keys, as of the oldest retained revision.</summary>
    public void Add(RepeatedField<KeyValue> keys)
    {
        _keys = _keys.Append(keys);
        foreach (var entry in keys)
        {
            _keyBytes += WriteBatch.SizeOf(entry);
            _sessions = _sessions.Move(entry.Key, 0, entry.Lease);
        }
    }

    /// <summary>Replays the next changes. They may belong to the revision with which the previous part ended.</summary>
    public void Add(RepeatedField<Protos.Event> changes)
    {
        var revisionChanges = new List<Protos.Event>();
        foreach (var change in changes)
        {
            if (revisionChanges.Count > 0 && revisionChanges[0].Kv.ModRevision != change.Kv.ModRevision)
                AppendToHistory(revisionChanges);
            Replay(change);
            revisionChanges.Add(change);
        }

        if (revisionChanges.Count > 0)
            AppendToHistory(revisionChanges);
    }

    /// <summary>Returns the state with everything that was added.</summary>
    public StoreState Finish() =>
        state with { Keys = _keys, KeyBytes = _keyBytes, Sessions = _sessions, Caches = _caches, History = _history };

    private void Replay(Protos.Event change)
    {
        var before = _keys.Find(change.Kv.Key);
        if (change.Kv.ModRevision == _history.First && !state.StartsWithJump)
        {
            // The keys already include this change.
            change.Kv = before ?? change.Kv;
            return;
        }

        change.PrevKv = before;
        if (change.Type == Protos.Event.Types.EventType.Delete)
        {
            _keys = _keys.Remove(change.Kv.Key);
        }
        else
        {
            change.Kv.Key = before?.Key ?? change.Kv.Key;
            _keys = before is null ? _keys.Set(change.Kv) : _keys.Replace(change.Kv);
            _keyBytes += WriteBatch.SizeOf(change.Kv);
        }

        _keyBytes -= WriteBatch.SizeOf(before);
        _sessions = _sessions.Move(change.Kv.Key, before?.Lease ?? 0, change.Kv.Lease);
    }

    private void AppendToHistory(List<Protos.Event> revisionChanges)
    {
        _history = revisionChanges[0].Kv.ModRevision == _history.Last
            ? _history.AddToLast([.. revisionChanges], _keys)
            : _history.Add([.. revisionChanges], _keys);
        revisionChanges.Clear();
    }
}
