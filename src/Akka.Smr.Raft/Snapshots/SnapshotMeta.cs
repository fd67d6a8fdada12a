using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Snapshots;

/// <summary>
/// The metadata of a snapshot (§5.1). A group's initial state is also a snapshot: at index zero with an empty state, or at the starting
/// index of a group that was restored or split off.
/// </summary>
/// <param name="Group">The group that the snapshot belongs to.</param>
/// <param name="Id">The last entry that the snapshot covers.</param>
/// <param name="Configuration">The configuration that is active at that entry, possibly joint.</param>
/// <param name="ConfigurationIndex">The log index of that configuration.</param>
/// <param name="ClusterTimeTicks">The cluster time of that entry.</param>
/// <param name="Creator">
/// The storage on which the snapshot was created. Two members' snapshots of the same index may have different bytes.
/// </param>
/// <param name="Length">Number of bytes.</param>
/// <param name="Digest">Hash of the bytes.</param>
internal sealed record SnapshotMeta(
    GroupId Group,
    EntryId Id,
    Configuration Configuration,
    LogIndex ConfigurationIndex,
    long ClusterTimeTicks,
    StorageId Creator,
    long Length,
    ulong Digest)
{
    /// <summary>The terms of the entries that the snapshot covers.</summary>
    public LogLineage Lineage { get; init; } = LogLineage.Unknown;

    /// <summary>Identifies the snapshot's bytes.</summary>
    public TransferId Transfer => new(Creator, Id, Length, Digest);

    /// <summary>Returns the initial snapshot of a new group, with an empty state and an empty log.</summary>
    public static SnapshotMeta Founding(GroupId group, Configuration configuration) =>
        new(group, EntryId.Zero, configuration, LogIndex.Zero, 0, default, 0, 0);

    /// <inheritdoc />
    public override string ToString() => $"snapshot {Id} of {Creator}";
}
