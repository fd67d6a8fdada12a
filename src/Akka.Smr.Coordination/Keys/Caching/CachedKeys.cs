using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>Keys that the group lets nobody change while a session lives and has them.</summary>
/// <param name="all">They.</param>
/// <param name="session">The session.</param>
internal sealed class CachedKeys(KeyList all, Session session)
{
    private readonly Dictionary<string, KeyEntry> _byName = all.Entries.ToDictionary(entry => entry.Key, StringComparer.Ordinal);

    public KeyList All => all;

    public Session Session => session;

    public KeyEntry? Find(string key) => _byName.GetValueOrDefault(key);
}
