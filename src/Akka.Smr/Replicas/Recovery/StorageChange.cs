using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>The kinds of <see cref="StorageChange"/>. For one successor, a later kind overrides an earlier one.</summary>
internal enum StorageChangeKind
{
    /// <summary>The replica stops, because the successor is about to be founded.</summary>
    Fence,

    /// <summary>The replica stops and keeps its data, because the successor exists.</summary>
    Supersede,

    /// <summary>The replica gives up its log and waits for the successor's snapshot.</summary>
    Join,
}

/// <summary>A change that a successor of its group requires of a replica. It takes one journal record.</summary>
/// <param name="Kind">The kind of change.</param>
/// <param name="Successor">The successor's id.</param>
/// <param name="Round">For a fence, see <see cref="RecoveryFence.Round"/>; otherwise zero.</param>
internal sealed record StorageChange(StorageChangeKind Kind, GroupId Successor, ulong Round = 0)
{
    public RecoveryFence RecoveryFence => Kind == StorageChangeKind.Join ? default : new RecoveryFence(Successor.Epoch, Round);

    /// <summary>Returns true if this change replaces another that is not stored yet.</summary>
    public bool Overrides(StorageChange? other) =>
        other is null || (Successor.Epoch, Kind).CompareTo((other.Successor.Epoch, other.Kind)) > 0;

    /// <summary>Returns true if a replica with this group and fence has yet to make the change, and may make it.</summary>
    public bool AppliesTo(GroupId group, RecoveryFence fence) => Successor.Succeeds(group) && Overrides(
        new StorageChange(fence.IsSuperseded ? StorageChangeKind.Supersede : StorageChangeKind.Fence, group with { Epoch = fence.Epoch }));
}
