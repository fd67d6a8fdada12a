using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>What a failed recovery means.</summary>
internal static class RecoveryFailureClassifier
{
    /// <summary>
    /// Damaged is only what nobody can read any more: wrong checksums, gaps, the traces of two writers. What another configuration could
    /// read is kept, and so is what may be readable when it is tried again.
    /// </summary>
    public static ILocalMessage Of(Exception reason, string persistenceId)
    {
        // Akka's replay filter has found two writers when it throws an IllegalStateException, and a journal may find its own file damaged.
        if (Find(reason, static cause => cause is CorruptJournalException or CorruptBytesException or InvalidDataException or Pattern.IllegalStateException) is { } damage)
            return Damaged(damage.Message, persistenceId);
        if (Find(reason, static cause => cause is SerializationException) is { } unreadable)
            return new JournalFailed(StorageEnvelope.Unreadable($"The journal {persistenceId}", unreadable));
        return new JournalFailed($"The journal {persistenceId} could not be read: {reason.Message}");
    }

    /// <summary>What is damaged, and what to do.</summary>
    public static JournalDamaged Damaged(string what, string persistenceId) => new(
        $"The journal {persistenceId} is damaged. {what} This replica stays out, for it may have promised what it no longer knows. Remove its member " +
        "from the group, wipe its journal and its snapshots, and add it again: it gets everything from the others.");

    /// <summary>The records are there, and the snapshot store that belongs to them is not: it may be lost, or another one is configured.</summary>
    public static JournalFailed Unmarked(StorageId storage, long last) => new(
        $"The snapshot store knows nothing of disk {storage}, whose journal has records up to {last}: the high-water mark is missing, which stood there before the " +
        "first record. Give this node the snapshot store that it had, by its configuration or its volume, and nothing is lost. If that one is lost for good, remove " +
        "this member from the group, wipe its journal, and add it again: it gets everything from the others.");

    private static Exception? Find(Exception? reason, Predicate<Exception> isIt)
    {
        while (reason is not null && !isIt(reason))
            reason = reason.InnerException;
        return reason;
    }
}
