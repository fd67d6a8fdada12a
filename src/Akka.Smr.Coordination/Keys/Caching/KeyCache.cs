using Akka.Actor;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Keys.Caching;

namespace Akka.Smr.Coordination.Caching;

/// <summary>
/// Keys in this node's memory, which are never old: whoever writes one of them, on any node, is answered only after all nodes have let go of them, or are
/// taken for dead. For what is read much more often than it is written.
/// </summary>
/// <remarks>
/// The first read brings the keys into memory. A write takes them out again, for a second at least, and waits for that: as long as a round to all who have
/// them, or until the session of one that is silent has died (<c>cache.time-to-live</c>). What is not in memory is read from the group, as are keys that
/// together are too large for one message of Akka.Remote.
/// </remarks>
public sealed class KeyCache
{
    private readonly KeyStore _store;
    private readonly NodeTime _time;
    private readonly IActorRef _keeper;
    private CachedKeys? _held;
    private long _readAt;

    internal KeyCache(KeyRange keys, KeyStore store, NodeTime time, IActorRef keeper) => (Keys, _store, _time, _keeper) = (keys, store, time, keeper);

    /// <summary>Which keys.</summary>
    public KeyRange Keys { get; }

    /// <summary>Whether they are in memory at this moment.</summary>
    public bool IsHeld => Held is not null;

    /// <summary>When somebody has read last, by the node's monotonic clock.</summary>
    internal TimeSpan ReadAt => new(Volatile.Read(ref _readAt));

    // A session that has ended for its holder protects nothing.
    private CachedKeys? Held => Volatile.Read(ref _held) is { Session.IsAlive: true } held ? held : null;

    /// <summary>Reads a key; null if it is not there. It sees all that was acknowledged before, to anybody.</summary>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="ArgumentException">It is none of <see cref="Keys"/>.</exception>
    public ValueTask<KeyEntry?> Get(string key, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        if (Keys.IsPrefix ? !key.StartsWith(Keys.Key, StringComparison.Ordinal) : key != Keys.Key)
            throw new ArgumentException($"\"{key}\" is none of the keys that this cache is for.", nameof(key));
        return Read() is { } held ? new ValueTask<KeyEntry?>(held.Find(key)) : new ValueTask<KeyEntry?>(_store.Get(key, cancellationToken: cancellationToken));
    }

    /// <summary>Reads all of the keys, as of one revision. It sees all that was acknowledged before, to anybody.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public ValueTask<KeyList> List(CancellationToken cancellationToken = default) =>
        Read() is { } held ? new ValueTask<KeyList>(held.All) : new ValueTask<KeyList>(_store.List(Keys, cancellationToken: cancellationToken));

    /// <summary>From now on they are answered from memory.</summary>
    internal void Hold(CachedKeys keys) => Volatile.Write(ref _held, keys);

    /// <summary>From now on they are asked for. Whoever has read them before this returns was right to.</summary>
    internal void LetGo() => Volatile.Write(ref _held, null);

    private CachedKeys? Read()
    {
        Volatile.Write(ref _readAt, _time.Now.Ticks);
        if (Held is { } held)
            return held;
        _keeper.Tell(new CacheWanted(this), ActorRefs.NoSender);
        return null;
    }
}
