using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    private SessionPool? _sessionPool;
    private RetryingKeyClient? _retryingKeys;

    /// <summary>The sessions used for locks and similar primitives. Each session holds one of them at a time.</summary>
    internal SessionPool SessionPool => LazyInitializer.EnsureInitialized(ref _sessionPool, () => new SessionPool(OpenSession, Time));

    /// <summary>The key client for waiters, which retries transient failures.</summary>
    internal RetryingKeyClient RetryingKeys => LazyInitializer.EnsureInitialized(ref _retryingKeys, () => new RetryingKeyClient(this));
}
