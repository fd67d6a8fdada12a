using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Storage;

/// <summary>
/// The stored state, rebuilt by replaying the records in order. Hosts and simulated disks share this code, so that both interpret records
/// identically. Start from <see cref="Blank"/> for empty storage, or from <see cref="Founded"/> for storage that holds only the group's
/// initial snapshot.
/// </summary>
internal sealed class RecoveredState
{
    private readonly List<Entry> _entries = [];

    private RecoveredState(SnapshotMeta? snapshot)
    {
        Snapshot = snapshot;
        if (snapshot is not null)
            HardState = new HardState(snapshot.Id.Term, default);
    }

    /// <summary>The number of the last record; zero before the first.</summary>
    public long LastRecord { get; private set; }

    /// <summary>Term and vote.</summary>
    public HardState HardState { get; private set; }

    /// <summary>The snapshot that the log starts from, or null if the member has not joined a group yet.</summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>The contiguous entries after the snapshot.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The index up to which the log is known to be committed. It may lag, and never exceeds the last index.</summary>
    public LogIndex Committed { get; private set; }

    /// <summary>The evidence of a second history with which the replica has halted, or null.</summary>
    public string? Conflict { get; private set; }

    /// <summary>The promises of the last record; null if it has none.</summary>
    public LogPromises? Promises { get; private set; }

    private LogIndex Last => _entries.Count > 0 ? _entries[^1].Index : Snapshot?.Id.Index ?? LogIndex.Zero;

    /// <summary>Returns the state of storage that was never written, for a member that is waiting to be added to a group.</summary>
    public static RecoveredState Blank() => new(null);

    /// <summary>Returns the state of storage on which a group was bootstrapped, either empty or from a restored snapshot.</summary>
    public static RecoveredState Founded(SnapshotMeta founding)
    {
        ArgumentNullException.ThrowIfNull(founding);
        return new RecoveredState(founding);
    }

    /// <summary>
    /// Applies the next record. Throws <see cref="InvalidDataException"/> if it cannot follow the records replayed so far.
    /// </summary>
    public void Replay(StorageRecord record)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (LastRecord != 0 && record.Number != LastRecord + 1)
            throw new InvalidDataException($"Record {record.Number} follows record {LastRecord}: the journal has a gap.");

        LastRecord = record.Number;
        HardState = record.HardState ?? HardState;
        Promises = record.Promises;
        if (record.DiscardsLog)
        {
            (Snapshot, Committed) = (null, LogIndex.Zero);
            _entries.Clear();
        }

        if (record.Snapshot is { } snapshot)
        {
            Snapshot = snapshot;
            _entries.RemoveAll(entry => entry.Index <= snapshot.Id.Index);
        }

        if (record.TruncateFrom is { } from)
            _entries.RemoveAll(entry => entry.Index >= from);

        foreach (var entry in record.Entries.Span)
        {
            // Entries that the snapshot covers no longer matter once the start of the journal has been deleted.
            if (Snapshot is not null && entry.Index <= Snapshot.Id.Index)
                continue;

            if (entry.Index != Last.Next)
                throw new InvalidDataException($"Entry {entry.Id} of record {record.Number} follows entry {Last}: the log has a gap.");
            _entries.Add(entry);
        }

        // An older version stores no commit index, and may have truncated below an earlier one.
        var earlier = record.TruncateFrom is { } cut && cut <= Committed ? LogIndex.Zero : Committed;
        Committed = LogIndex.Min(LogIndex.Max(earlier, record.Committed), Last);
        Conflict ??= record.Conflict;
    }
}
