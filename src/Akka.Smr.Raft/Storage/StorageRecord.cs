using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft.Storage;

/// <summary>
/// One atomic write. The journal makes a record durable completely or not at all, in the order of the record numbers, which are contiguous.
/// One record is in flight at a time. Replaying the records in order (see <see cref="RecoveredState"/>) yields the durable state. The parts
/// of a record apply in the order in which they are declared here.
/// </summary>
internal sealed class StorageRecord
{
    /// <summary>Creates a record.</summary>
    public StorageRecord(long number, HardState? hardState, SnapshotMeta? snapshot, LogIndex? truncateFrom, ReadOnlyMemory<Entry> entries)
    {
        Number = number;
        HardState = hardState;
        Snapshot = snapshot;
        TruncateFrom = truncateFrom;
        Entries = entries;
    }

    /// <summary>The record number, which is neither a log index nor the journal's sequence number.</summary>
    public long Number { get; }

    /// <summary>Replaces the hard state, if present.</summary>
    public HardState? HardState { get; }

    /// <summary>
    /// If present, refers to a snapshot whose bytes are already durable. It covers the entries up to its index. Later entries are kept
    /// unless <see cref="TruncateFrom"/> removes them.
    /// </summary>
    public SnapshotMeta? Snapshot { get; }

    /// <summary>If present, removes every entry at or after this index.</summary>
    public LogIndex? TruncateFrom { get; }

    /// <summary>The entries to append to the resulting log.</summary>
    public ReadOnlyMemory<Entry> Entries { get; }

    /// <summary>The index up to which the resulting log is known to be committed; zero if the record does not say.</summary>
    public LogIndex Committed { get; init; }

    /// <summary>If present, the evidence with which the replica has halted; see <see cref="HaltReason.TwoHistories"/>.</summary>
    public string? Conflict { get; init; }

    /// <summary>What remains of the resulting log if it is lost; null if the record does not say.</summary>
    public LogPromises? Promises { get; init; }

    /// <summary>True if the snapshot and the entries of all earlier records are discarded, before the other parts apply.</summary>
    public bool DiscardsLog { get; init; }

    /// <summary>Creates the record with which a member gives up its corrupt log, from the values of its last record.</summary>
    /// <param name="last">The number of that record.</param>
    /// <param name="hard">Its term and vote.</param>
    /// <param name="promises">Its promises.</param>
    /// <param name="founding">The group's initial snapshot, which is needed if no entry repeats its configuration.</param>
    public static StorageRecord Discarding(long last, HardState hard, LogPromises promises, SnapshotMeta? founding = null) =>
        new(last + 1, hard, founding, null, default) { Promises = promises with { IsRepairing = true }, DiscardsLog = true };

    /// <inheritdoc />
    public override string ToString()
    {
        var parts = new List<string>(5) { $"#{Number}" };
        if (HardState is { } hard)
            parts.Add(hard.ToString());
        if (Snapshot is not null)
            parts.Add($"snapshot {Snapshot.Id}");
        if (TruncateFrom is { } from)
            parts.Add($"truncate {from}");
        if (!Entries.IsEmpty)
            parts.Add($"append {Entries.Span[0].Id}..{Entries.Span[^1].Id}");
        if (Conflict is not null)
            parts.Add("conflict");
        return string.Join(", ", parts);
    }
}
