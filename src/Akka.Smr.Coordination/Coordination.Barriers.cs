using Akka.Smr.Coordination.Barriers;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination;

public sealed partial class Coordination
{
    /// <summary>Returns a reusable double barrier, which a fixed number of parties enter together and leave together.</summary>
    /// <param name="name">The name of the barrier, shared by all parties.</param>
    /// <param name="parties">
    /// The number of parties, from 1 to <see cref="ClusterBarrier.MostParties"/>. All concurrent users must pass the same number.
    /// </param>
    /// <param name="options">
    /// Session options that determine how soon an unresponsive party is dropped; null for the configured defaults.
    /// </param>
    public ClusterBarrier Barrier(string name, int parties, SessionOptions? options = null)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(parties, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(parties, ClusterBarrier.MostParties);
        return new ClusterBarrier(this, name, parties, CreateSessionQueue(name, ".barrier/in/", options));
    }
}
