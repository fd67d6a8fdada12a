using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Messages;

/// <summary>
/// Asks a replica for a step of a backup. The reply is a <see cref="BackupPart"/> or an <see cref="AdministrationDone"/> with an error.
/// Every step is idempotent.
/// </summary>
/// <param name="Cursor">The cursor that the previous part returned; empty for the first part.</param>
internal sealed record ReadBackup(ReadOnlyMemory<byte> Cursor) : ISmrMessage, IReplicaRequest
{
    public BackupStep Step { get; init; }

    /// <summary>The caller's random number for this attempt; zero if it only asks for the group's id.</summary>
    public long Id { get; init; }

    /// <summary>The <see cref="BackupPart.Token"/> of the previous step.</summary>
    public long Token { get; init; }

    /// <summary>True if the backup includes the stored events.</summary>
    public bool WithEvents { get; init; }

    /// <summary>True if the caller stores the parts after the events, which hold the tables of a state on disk.</summary>
    public bool WithTables { get; init; }

    /// <summary>Set if the data is for a segment of an archive.</summary>
    public ArchivePosition? Archived { get; init; }

    bool IReplicaRequest.NeedsState => Cursor.IsEmpty;

    // Retryable, so that a group without a healthy member is backed up from a diverged replica's log, and a cut looks for the leader.
    void IReplicaRequest.Refuse(IRefusingReplica replica) => replica.Reply(
        new AdministrationDone(false, false, replica.Reason, null) { IsRetryable = replica.IsDiverged || Step == BackupStep.Prepare });
}

/// <summary>The steps of a backup. A group starts with <see cref="Read"/>, and a shard with <see cref="Prepare"/>.</summary>
internal enum BackupStep : byte
{
    /// <summary>Pins the replica's data and returns the header, or returns the part at the cursor.</summary>
    Read = 0,

    /// <summary>Finds the leader, which confirms that it is ready.</summary>
    Prepare = 1,

    /// <summary>Makes the leader hold back new commands, for at most <c>backup.max-pause</c>.</summary>
    Pause = 2,

    /// <summary>Pins the leader's data at its commit index, and ends the pause. It fails if the pause has already ended.</summary>
    Cut = 3,

    /// <summary>Keeps the pinned data for another <c>backup.pin-timeout</c>, and the log that an archive lacks.</summary>
    Renew = 4,

    /// <summary>Ends the pause and releases the pinned data.</summary>
    Release = 5,
}

/// <summary>The answer to <see cref="ReadBackup"/>. The parts of a backup are its header, snapshot, log entries and event chunks.</summary>
/// <param name="Bytes">The bytes of this part.</param>
/// <param name="Next">The cursor of the next part; empty after the last part.</param>
/// <param name="Address">The node that serves the next part.</param>
/// <param name="Index">The last log index in the backup.</param>
internal sealed record BackupPart(ReadOnlyMemory<byte> Bytes, ReadOnlyMemory<byte> Next, string Address, long Index) : ISmrMessage
{
    /// <summary>
    /// The leader's term after <see cref="BackupStep.Prepare"/>, and the pause's number after <see cref="BackupStep.Pause"/>.
    /// </summary>
    public long Token { get; init; }

    /// <summary>Set in the first part.</summary>
    public BackupContents? Contents { get; init; }

    /// <summary>In the first part, the cursor of the receipts that follow the last index; empty if there are none.</summary>
    public ReadOnlyMemory<byte> Receipts { get; init; }

    /// <summary>After <see cref="BackupStep.Prepare"/> for an archive, the group's id.</summary>
    public GroupId Group { get; init; }

    /// <summary>In the first part, true if the data is only the log after <see cref="ReadBackup.Archived"/>.</summary>
    public bool IsIncrement { get; init; }

    /// <summary>After <see cref="BackupStep.Prepare"/>, true if the leader remembers <see cref="ArchivePosition.Segment"/>.</summary>
    public bool HasServed { get; init; }

    /// <summary>In the first part, true if the archive ends with an entry that has this group's id, but was never in its log.</summary>
    public bool ContradictsArchive { get; init; }

    /// <summary>In the first part, and with <see cref="Group"/>: an encoded <see cref="Records.LogAncestry"/>.</summary>
    public ReadOnlyMemory<byte> Ancestry { get; init; }
}

/// <summary>The data that a replica has pinned for a backup, beyond what the header states.</summary>
/// <param name="Term">The term of the last entry.</param>
/// <param name="LogBytes">The size of the entries.</param>
/// <param name="EventBytes">The size of the event chunks.</param>
/// <param name="FirstChunk">The number of the first chunk; zero if there is none.</param>
/// <param name="Chunks">The number of chunks.</param>
/// <param name="LastEvent">The last event that the replica had applied.</param>
internal sealed record BackupContents(long Term, long LogBytes, long EventBytes, long FirstChunk, long Chunks, long LastEvent);

/// <summary>The end of a group's log in an archive. Only the archive's number is set if it lacks the group.</summary>
/// <param name="Archive">Identifies the archive; zero if the caller only asks for the group's id.</param>
/// <param name="Group">The group that wrote the log.</param>
/// <param name="Last">The last entry.</param>
/// <param name="ClusterTimeTicks">Its cluster time, because a group that has lost entries may have reused the index and term.</param>
/// <param name="Segment">The id of the segment that the caller writes, or about which it asks.</param>
/// <param name="TermHash">Identifies the election of the last entry's term; zero if it is unknown.</param>
internal sealed record ArchivePosition(
    uint Archive, GroupId Group = default, EntryId Last = default, long ClusterTimeTicks = 0, uint Segment = 0, ulong TermHash = 0)
{
    /// <summary>True for the final cut of a stopping node. A leader whose own node has left the cluster admits no later command.</summary>
    public bool IsFinal { get; init; }
}
