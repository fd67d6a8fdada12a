using System.Runtime.Serialization;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Storage.Journal;

/// <summary>Classifies a recovery failure as corruption or as a failure that may pass.</summary>
internal static class RecoveryFailureClassifier
{
    /// <summary>
    /// Only permanently unreadable data counts as corrupt: wrong checksums, gaps and evidence of two writers. Data that another
    /// configuration or a retry may be able to read is kept.
    /// </summary>
    public static ILocalMessage Of(Exception reason, string persistenceId)
    {
        // A journal may also report that its own file is corrupt.
        if (StoreFailures.Find(
            reason, static cause => cause is CorruptJournalException or CorruptBytesException or InvalidDataException
                || IsOfReplayFilter(cause)) is { } damage)
        {
            var what = IsOfReplayFilter(damage) ? $"{damage.Message} {ReplayFilters.Advice}" : damage.Message;
            return Damaged(what, persistenceId) with
            {
                HasOtherWriter = damage is CorruptJournalException { HasOtherWriter: true } || IsOfReplayFilter(damage),
                IsEndUncertain = JournalLoss.IsEndUncertain(reason),
                IsMalformed = JournalLoss.IsMalformed(reason),
            };
        }

        if (StoreFailures.Find(reason, static cause => cause is SerializationException) is { } unreadable)
            return JournalFailed.Of(reason, StorageEnvelope.Unreadable($"The journal {persistenceId}", unreadable));
        return JournalFailed.Of(reason, $"The journal {persistenceId} could not be read: {reason.Message}");
    }

    /// <summary>Creates the report of a corrupt journal, with the remedy.</summary>
    public static JournalCorrupt Damaged(string what, string persistenceId) => new(
        $"The journal {persistenceId} is corrupt. {what} This replica has stopped, because it may have lost votes or entries that it "
        + $"acknowledged. {StoreFailures.Remedy}");

    /// <summary>
    /// Creates the report of a journal that has records but no high-water mark. Its snapshot store was lost, or a different one is
    /// configured.
    /// </summary>
    public static JournalFailed MissingHighWaterMark(StorageId storage, long last) => new(
        $"The journal of storage id {storage} has records up to {last}, but its high-water mark is missing from the snapshot store, "
        + "although it was saved before the first record. Restore the configuration or volume of the snapshot store that it had before, "
        + $"and no data is lost. If that store is permanently lost, the member must be replaced. {StoreFailures.Remedy}");

    /// <summary>
    /// Returns true if Akka.NET's replay filter has detected two writers. Akka.Streams throws the same type if a journal's materializer has
    /// stopped.
    /// </summary>
    private static bool IsOfReplayFilter(Exception cause) =>
        cause is Pattern.IllegalStateException && cause.Message.StartsWith("Invalid replayed event", StringComparison.Ordinal);
}
