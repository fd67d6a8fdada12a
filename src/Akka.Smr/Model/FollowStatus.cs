namespace Akka.Smr;

/// <summary>How the members of a group or region follow its Akka cluster; see <see cref="GroupSettings.FollowCluster"/>.</summary>
public enum FollowMode : byte
{
    /// <summary>The members have lasting names and storage.</summary>
    None = 0,

    /// <summary>The members are kept in a shared database, and nodes claim them.</summary>
    Slots = 1,

    /// <summary>Each node has a folder, and the members move to other nodes.</summary>
    Moves = 2,
}

/// <summary>One node's view of a group or region that follows its Akka cluster.</summary>
/// <param name="Mode">The mechanism, which the journal selects.</param>
/// <param name="Size">The number of nodes that are to run replicas.</param>
public sealed record FollowStatus(FollowMode Mode, int Size)
{
    /// <summary>True if this node has begun to leave the cluster in order.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>The slots in the shared database; empty with <see cref="FollowMode.Moves"/>.</summary>
    public IReadOnlyList<SlotStatus> Slots { get; init; } = [];

    /// <summary>The addresses of the nodes that are up and could run replicas, but run none.</summary>
    public IReadOnlyList<string> Spares { get; init; } = [];

    /// <summary>The change that is in progress, or what prevents a necessary one, as a sentence; null for none.</summary>
    public string? Move { get; init; }

    /// <summary>The possible losses from the database's failovers, and the repeated writes, with the next step; null for none.</summary>
    public string? Failover { get; init; }

    /// <summary>True if <see cref="Size"/> counts the nodes of a region, and not the voters of one group.</summary>
    internal bool IsOfRegion { get; init; }
}

/// <summary>A member whose data is in a shared database, and the node that runs it.</summary>
/// <param name="Number">The slot's number, from 1.</param>
/// <param name="Member">The member's name; null if the slot has never been claimed.</param>
/// <param name="Holder">The address of the node that runs the member; null if the slot is vacant.</param>
public sealed record SlotStatus(int Number, string? Member, string? Holder);
