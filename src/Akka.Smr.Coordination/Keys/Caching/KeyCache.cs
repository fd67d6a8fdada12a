using Akka.Actor;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Keys.Caching;

namespace Akka.Smr.Coordination.Caching;

/// <summary>
/// An in-memory cache of keys that is never stale. A write to a cached key, on any node, completes only after every node has invalidated
/// its copy or its cache session has expired. Use it for keys that are read much more often than they are written.
/// </summary>
/// <remarks>
/// The first read loads the keys. A write evicts them for at least one second, and waits for the eviction: one round trip to all nodes that
/// cache them, or until the session of an unresponsive node expires (<c>cache.time-to-live</c>). Keys that are not cached are read from the
/// group, as are ranges above 64 MiB.
/// </remarks>
public sealed class KeyCache
{
    private readonly KeyStore _store;
    private readonly NodeTime _time;
    private readonly IActorRef _manager;
    private CachedKeys? _held;
    private long _readAt;

    internal KeyCache(KeyRange keys, KeyStore store, NodeTime time, IActorRef manager) =>
        (Keys, _store, _time, _manager) = (keys, store, time, manager);

    /// <summary>The range of keys that this cache covers.</summary>
    public KeyRange Keys { get; }

    /// <summary>True if the keys are currently in memory.</summary>
    public bool IsHeld => Held is not null;

    /// <summary>The time of the last read, on the node's monotonic clock.</summary>
    internal TimeSpan ReadAt => new(Volatile.Read(ref _readAt));

    // Once the session has ended locally, it no longer protects the keys from writes.
    private CachedKeys? Held => Volatile.Read(ref _held) is { Session.IsAlive: true } held ? held : null;

    /// <summary>
    /// Reads a key, or returns null if it does not exist. Reflects all writes that were acknowledged to any client before the call.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The key is outside <see cref="Keys"/>.</exception>
    public ValueTask<KeyEntry?> Get(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (Keys.IsPrefix ? !key.StartsWith(Keys.Key, StringComparison.Ordinal) : key != Keys.Key)
            throw new ArgumentException($"\"{key}\" is outside the key range of this cache.", nameof(key));
        return Read() is { } held
            ? new ValueTask<KeyEntry?>(held.Find(key))
            : new ValueTask<KeyEntry?>(_store.Get(key, cancellationToken: cancellationToken));
    }

    /// <summary>Reads all keys at one revision. Reflects all writes that were acknowledged to any client before the call.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public ValueTask<KeyList> List(CancellationToken cancellationToken = default) =>
        Read() is { } held
            ? new ValueTask<KeyList>(held.All)
            : new ValueTask<KeyList>(_store.List(Keys, cancellationToken: cancellationToken));

    /// <summary>Serves subsequent reads from memory.</summary>
    internal void Hold(CachedKeys keys) => Volatile.Write(ref _held, keys);

    /// <summary>Sends subsequent reads to the group. Reads from memory that happened before this method returns are still valid.</summary>
    internal void Invalidate() => Volatile.Write(ref _held, null);

    private CachedKeys? Read()
    {
        Volatile.Write(ref _readAt, _time.Now.Ticks);
        if (Held is { } held)
            return held;
        _manager.Tell(new KeyCacheMissed(this), ActorRefs.NoSender);
        return null;
    }
}
