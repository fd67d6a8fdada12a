using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Runtime;

/// <summary>
/// Caches what many groups derive from the configuration of their actor system. Akka.NET merges all fallback layers on each read of a
/// section, which costs more than creating a replica. A change of the configuration empties the cache. Thread-safe.
/// </summary>
internal sealed class ConfigCache : IExtension
{
    private volatile Entries? _entries;

    /// <summary>Returns the cached value, or computes it. An exception is not cached.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="key">Names the computation and all its inputs other than the configuration.</param>
    /// <param name="compute">Derives the value. Concurrent callers may each run it.</param>
    public static T Get<T>(ActorSystem system, object key, Func<Config, T> compute)
    {
        var (cache, config) = (PerSystem.Get(system, static _ => new ConfigCache()), system.Settings.Config);
        if (cache._entries is not { } entries || !ReferenceEquals(entries.Config, config))
            cache._entries = entries = new Entries(config, new());
        return (T)entries.Values.GetOrAdd(key, _ => compute(config))!;
    }

    private sealed record Entries(Config Config, ConcurrentDictionary<object, object?> Values);
}
