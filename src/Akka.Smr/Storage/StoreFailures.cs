using Akka.Pattern;

namespace Akka.Smr.Storage;

/// <summary>Examines the exceptions of journals and snapshot stores.</summary>
internal static class StoreFailures
{
    /// <summary>The remedy for lost or corrupt data. The other members may have lost the same, or use the same database.</summary>
    public const string Remedy =
        "If a majority of the group is healthy without this member, remove it from the group, wipe its journal and its snapshots, and add "
        + "it again. In a shared database, delete only this member's rows. Without such a majority, keep all storage, which may have the "
        + "last copy.";

    /// <summary>
    /// Returns the outermost exception that matches, or null. The search ends at an open circuit breaker, which wraps the failure of an
    /// earlier call, possibly for another persistence id.
    /// </summary>
    public static Exception? Find(Exception failure, Predicate<Exception> matches)
    {
        for (var cause = failure; cause is not (null or OpenCircuitException); cause = cause.InnerException)
        {
            if (matches(cause))
                return cause;
        }

        return null;
    }

    /// <summary>Returns the fault of a replica whose storage has failed. A lack of memory says nothing about the disk.</summary>
    /// <param name="cause">The exception; null if it is unknown.</param>
    /// <param name="detail">Describes what has failed.</param>
    public static (ReplicaFault Fault, string Detail) FaultOf(Exception? cause, string detail) =>
        cause is not null && Find(cause, static one => one is OutOfMemoryException) is not null
            ? (ReplicaFault.MachineFailed, $"The process has run out of memory. Give it more, or make the state smaller. {detail}")
            : (ReplicaFault.DiskFault, detail);
}
