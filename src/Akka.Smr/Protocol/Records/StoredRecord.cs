using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Protocol.Records;

/// <summary>The content of one journal record.</summary>
/// <param name="Group">The group that owns the record.</param>
/// <param name="Self">The member id and storage id of the writer, to detect a journal that was copied from another member.</param>
/// <param name="Incarnation">The journal's incarnation number, to detect two concurrent writers.</param>
/// <param name="NeededFrom">When this record was written, only records below this number may have been deleted.</param>
/// <param name="HardState">
/// The term and vote as of this record. Every record has them, because any record may become the oldest one after trimming.
/// </param>
/// <param name="Record">The record itself.</param>
internal sealed record StoredRecord(
    GroupId Group, Identity Self, long Incarnation, long NeededFrom, HardState HardState, StorageRecord Record)
{
    /// <summary>The fence that applies as long as this is the last record.</summary>
    public RecoveryFence RecoveryFence { get; init; }

    /// <summary>
    /// True if the storage was once used at another address, and has addresses that its node's member list lacks. Those may belong to the
    /// source of a clone. The last record counts, because the log forgets the move when it is compacted.
    /// </summary>
    public bool MayBeClone { get; init; }

    /// <summary>The promises as of this record; null if a version before 1.2.0 wrote it, or no core has run on this log.</summary>
    public LogPromises? Promises { get; init; } = Record.Promises;
}
