using Akka.Smr.Model.Settings;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas.Durability;

/// <summary>
/// Keeps the distance between snapshots in proportion to the state. Otherwise each command would pay for a fixed share of a state of any
/// size.
/// </summary>
internal static class SnapshotProportion
{
    // The approximate size of a record without its entries. Records that have none must lead to a snapshot too.
    private const int RecordBytes = 128;

    /// <summary>Returns true once the journal has half as many bytes as the last snapshot, or if the user has set the limit.</summary>
    /// <param name="settings">The group.</param>
    /// <param name="grown">The journal since the last snapshot.</param>
    /// <param name="snapshotBytes">The size of that snapshot, or of the last checkpoint of tables.</param>
    public static bool IsDue(GroupSettings settings, JournalGrown grown, long snapshotBytes) =>
        settings.SnapshotAfterRecords != GroupSettings.DefaultSnapshotAfterRecords
        || grown.EntryBytes + (grown.Records * RecordBytes) >= snapshotBytes / 2;

    /// <summary>Returns the size of the log at which the next snapshot is due. The log is in memory, so it grows only with room.</summary>
    /// <param name="settings">The group.</param>
    /// <param name="memory">The memory of the process; null for fixed limits.</param>
    /// <param name="snapshotBytes">The size of the last snapshot.</param>
    /// <param name="isLowOnMemory">True if the heap is short.</param>
    public static long AfterBytes(GroupSettings settings, MemoryDefaults? memory, long snapshotBytes, bool isLowOnMemory)
    {
        var maxBytes = isLowOnMemory ? 0 : memory?.MaxSnapshotAfterBytes(settings) ?? 0;
        return Math.Max(settings.Raft.SnapshotAfterBytes, Math.Min(snapshotBytes, maxBytes));
    }
}
