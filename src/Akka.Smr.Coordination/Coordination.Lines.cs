using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    private SpareSessions? _spareSessions;
    private PatientKeys? _patientKeys;

    /// <summary>For what is held: each session holds one thing.</summary>
    internal SpareSessions SpareSessions => LazyInitializer.EnsureInitialized(ref _spareSessions, () => new SpareSessions(OpenSession, Time));

    /// <summary>For whoever waits.</summary>
    internal PatientKeys PatientKeys => LazyInitializer.EnsureInitialized(ref _patientKeys, () => new PatientKeys(this));
}
