using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots;

/// <summary>One row of a slot's journal stream. The row with the highest number names the slot's holder.</summary>
/// <param name="Number">The row's sequence number. The journal's unique key lets only one process write it.</param>
/// <param name="Member">The member whose storage the slot guards. All claims of a slot have the same.</param>
/// <param name="Address">The address of the claimant's node.</param>
/// <param name="Process">A random number that identifies the claimant.</param>
internal sealed record SlotClaim(long Number, string Member, string Address, long Process)
{
    /// <summary>True if the holder writes only through a <see cref="Writing.SlotWriter"/>. Only earlier versions do otherwise.</summary>
    public bool HasWriter { get; init; }

    /// <summary>
    /// The addresses of earlier holders that have not released the slot, separated by spaces; see <see cref="WitnessRules"/>.
    /// </summary>
    public string Predecessors { get; init; } = "";
}

/// <summary>What a node has read of one slot.</summary>
/// <param name="Slot">The slot's number, from 1.</param>
/// <param name="Claim">The latest claim; null if the slot is unused.</param>
internal sealed record SlotView(int Slot, SlotClaim? Claim)
{
    /// <summary>The counter that the holder raises while it runs; zero if none is stored.</summary>
    public long Renewals { get; init; }

    /// <summary>True if the holder has given up the slot.</summary>
    public bool IsReleased { get; init; }

    /// <summary>The holder's cluster; null before its first renewal, and for a holder before version 2.0.0.</summary>
    public ClusterNote? Cluster { get; init; }

    /// <summary>The claims that the holder has seen; null if it has written no such renewal.</summary>
    public WitnessNote? Witness { get; init; }

    /// <summary>The last report on a failover, by any holder of the slot; null for none.</summary>
    public SlotReport? Report { get; init; }

    /// <summary>True if neither the holder nor a member that it lists is in this node's Akka cluster.</summary>
    public bool IsForeign { get; init; }

    /// <summary>True if this node has seen the holder write to the slot.</summary>
    public bool IsActive { get; init; }

    /// <summary>The time since this node first saw the latest claim, renewal or release.</summary>
    public TimeSpan UnchangedFor { get; init; }

    /// <summary>True if this node has seen no renewal for <see cref="SlotExpiry.Timeout"/>.</summary>
    public bool IsExpired { get; init; }

    /// <summary>True if the slot has a member that no node is known to run.</summary>
    public bool IsVacant => Claim is not null && (IsReleased || IsExpired);

    /// <summary>True if a node before version 2.0.0 may still run the member. Only its renewals describe no cluster.</summary>
    public bool HasOutdatedHolder => Holder is not null && Renewals > 0 && Cluster is null;

    /// <summary>The address of the node that runs the member; null for none.</summary>
    public string? Holder => IsVacant ? null : Claim?.Address;
}
