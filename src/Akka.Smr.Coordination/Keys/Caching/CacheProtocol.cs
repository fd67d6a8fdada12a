using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>Notifies the cache manager that a read missed the cache.</summary>
/// <param name="Cache">The cache that was read.</param>
internal sealed record KeyCacheMissed(KeyCache Cache) : ILocalMessage;

/// <summary>Delivers to the cache manager the session under which it acquires ranges.</summary>
/// <param name="Session">The session, or null if it could not be opened.</param>
internal sealed record CacheSessionOpened(Session? Session) : ILocalMessage;
