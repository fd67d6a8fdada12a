using Akka.Smr.Coordination.Caching;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.Runtime;

namespace Akka.Smr.Coordination.Keys.Caching;

/// <summary>To the keeper of caches: somebody has read these keys, and they were not in memory.</summary>
/// <param name="Cache">The keys.</param>
internal sealed record CacheWanted(KeyCache Cache) : ILocalMessage;

/// <summary>To the keeper of caches: the session in whose name it takes keys, or null if there could be none.</summary>
/// <param name="Session">The session.</param>
internal sealed record CacheSession(Session? Session) : ILocalMessage;
