using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Tests.Nemesis;

namespace Akka.Smr.Product.Simulation.Workloads.Locks;

/// <summary>The revisions of the store between two forks, from a listing on.</summary>
internal sealed class StoreHistory(KeyList start)
{
    // A fork moves the revisions to the time in microseconds.
    private const long MaxRevisions = 50_000;

    public long Start => start.Revision;

    public RevisionHistoryChecker Revisions { get; } = new(start);

    /// <summary>Returns true if no fork lies between two revisions or fencing tokens.</summary>
    public static bool AreClose(long first, long second) => Math.Abs(first - second) < MaxRevisions;
}
