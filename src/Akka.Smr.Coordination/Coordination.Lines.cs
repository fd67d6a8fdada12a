using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    private SessionPool? _spareSessions;
    private RetryingKeyClient? _patientKeys;

    /// <summary>The sessions used for locks and similar primitives. Each session holds one of them at a time.</summary>
    internal SessionPool SpareSessions => LazyInitializer.EnsureInitialized(ref _spareSessions, () => new SessionPool(OpenSession, Time));

    /// <summary>The key client for waiters, which retries transient failures.</summary>
    internal RetryingKeyClient PatientKeys => LazyInitializer.EnsureInitialized(ref _patientKeys, () => new RetryingKeyClient(this));
}
