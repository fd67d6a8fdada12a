using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>Cached keys. The group refuses to change them while the session is alive and holds their range.</summary>
/// <param name="all">The keys.</param>
/// <param name="session">The session.</param>
internal sealed class CachedKeys(KeyList all, Session session)
{
    private readonly Dictionary<string, KeyEntry> _byName = all.Entries.ToDictionary(entry => entry.Key, StringComparer.Ordinal);

    public KeyList All => all;

    public Session Session => session;

    public KeyEntry? Find(string key) => _byName.GetValueOrDefault(key);
}
