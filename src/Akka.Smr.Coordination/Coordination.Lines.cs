using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    private SessionPool? _spareSessions;
    private RetryingKeyClient? _patientKeys;

    /// <summary>For what is held: each session holds one thing.</summary>
    internal SessionPool SpareSessions => LazyInitializer.EnsureInitialized(ref _spareSessions, () => new SessionPool(OpenSession, Time));

    /// <summary>For whoever waits.</summary>
    internal RetryingKeyClient PatientKeys => LazyInitializer.EnsureInitialized(ref _patientKeys, () => new RetryingKeyClient(this));
}
