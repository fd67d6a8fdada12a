using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Store;

/// <summary>Collects the key changes of one command, all under one revision. They take effect only through <see cref="Finish"/>.</summary>
internal sealed class WriteBatch(StoreState state)
{
    private readonly List<Protos.Event> _changes = [];
    private KeyTree _keys = state.Keys;
    private SessionTable _sessions = state.Sessions;
    private long _keyBytes = state.KeyBytes;

    /// <summary>The state before the command.</summary>
    public StoreState Before => state;

    /// <summary>The keys, including the changes so far.</summary>
    public KeyTree Keys => _keys;

    /// <summary>The store's revision, including the changes so far.</summary>
    public long Revision => _changes.Count == 0 ? state.Revision : state.Revision + 1;

    /// <summary>Puts a value and returns the new entry.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">The live session that owns the key; 0 for none.</param>
    /// <param name="before">The key's previous entry.</param>
    public KeyValue Put(ByteString key, ByteString value, long session, KeyValue? before)
    {
        var revision = state.Revision + 1;
        var entry = new KeyValue
        {
            Key = before?.Key ?? key,
            Value = value,
            CreateRevision = before?.CreateRevision ?? revision,
            ModRevision = revision,
            Version = (before?.Version ?? 0) + 1,
            Lease = session,
        };
        _keys = before is null ? _keys.Set(entry) : _keys.Replace(entry);
        _keyBytes += SizeOf(entry) - SizeOf(before);
        _sessions = _sessions.Move(entry.Key, before?.Lease ?? 0, session);
        _changes.Add(new Protos.Event { Type = Protos.Event.Types.EventType.Put, Kv = entry, PrevKv = before });
        return entry;
    }

    /// <summary>Deletes keys and returns their previous entries in key order.</summary>
    public IReadOnlyList<KeyValue> Delete(in KeyBounds bounds)
    {
        KeyValue[] deleted = !bounds.IsOne ? [.. _keys.In(bounds)] : _keys.Find(bounds.From) is { } one ? [one] : [];
        foreach (var owned in deleted.Where(static entry => entry.Lease != 0).GroupBy(static entry => entry.Lease))
            _sessions = _sessions.Release(owned.Key, [.. owned.Select(static entry => entry.Key)]);
        Remove(deleted);
        return deleted;
    }

    /// <summary>Removes a session and deletes its keys.</summary>
    public void End(StoreSession session)
    {
        _sessions = _sessions.Remove(session);
        Remove([.. session.Keys.Select(_keys.Find).OfType<KeyValue>()]);
    }

    /// <summary>Returns the new state and the reply. If a changed key is cached, returns the old state and an error instead.</summary>
    public (StoreState Next, object Reply) Finish(object reply, in CommandContext now)
    {
        if (_changes.Count == 0)
            return (state with { Sessions = _sessions }, reply);
        var caches = state.Caches;
        if (!caches.IsEmpty)
        {
            if (CacheCommands.Check(state, _changes, now) is { } error)
                return (state, error);
            caches = caches.Written(_changes);
        }

        var next = state with
        {
            Revision = state.Revision + 1,
            Keys = _keys,
            KeyBytes = _keyBytes,
            Sessions = _sessions,
            Caches = caches,
            History = state.History.Add([.. _changes], _keys),
        };
        return (next.Trim(), reply);
    }

    /// <summary>The bytes of a key and its value; 0 for none.</summary>
    public static long SizeOf(KeyValue? entry) => entry is null ? 0 : entry.Key.Length + entry.Value.Length;

    private void Remove(KeyValue[] sorted)
    {
        _keys = _keys.RemoveAll(sorted);
        _changes.EnsureCapacity(_changes.Count + sorted.Length);
        foreach (var entry in sorted)
        {
            _keyBytes -= SizeOf(entry);
            var tombstone = new KeyValue { Key = entry.Key, ModRevision = state.Revision + 1 };
            _changes.Add(new Protos.Event { Type = Protos.Event.Types.EventType.Delete, Kv = tombstone, PrevKv = entry });
        }
    }
}
