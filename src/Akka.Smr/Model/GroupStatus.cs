using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;

namespace Akka.Smr;

/// <summary>One instant's view of a group, from one replica.</summary>
public sealed record GroupStatus
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The member's name.</summary>
    public required string Node { get; init; }

    /// <summary>Its Raft role, or "Recovering", "Founding", "Stopped".</summary>
    public required string Role { get; init; }

    /// <summary>Its current term.</summary>
    public long Term { get; init; }

    /// <summary>The name of the member that leads, as far as it knows.</summary>
    public string? Leader { get; init; }

    /// <summary>Whether it sleeps, as its group does while nobody wants anything of it; see <see cref="Raft.RaftOptions.SleepAfter"/>.</summary>
    public bool IsAsleep { get; init; }

    /// <summary>What it knows to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>What its state machine has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The end of its log.</summary>
    public long LastLogIndex { get; init; }

    /// <summary>The first entry that it still holds.</summary>
    public long FirstLogIndex { get; init; }

    /// <summary>The size of the entries that it still holds, in bytes; 0 also from a member of a version that does not say.</summary>
    public long LogBytes { get; init; }

    /// <summary>The last entry that its snapshot covers.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The size of its snapshot, in bytes; 0 without one, and from a member of a version that does not say.</summary>
    public long SnapshotBytes { get; init; }

    /// <summary>The configuration in force.</summary>
    public required IReadOnlyList<GroupMember> Members { get; init; }

    /// <summary>
    /// The members that the group is on its way to have, while a change is under way; otherwise empty. A member that is being added
    /// stands here as what it will be, and in <see cref="Members"/> as a learner until it has caught up.
    /// </summary>
    public IReadOnlyList<GroupMember> IntendedMembers { get; init; } = [];

    /// <summary>The terms of lease reads that are in force; null for none.</summary>
    public LeaseTerms? Lease { get; init; }

    /// <summary>The limits of sessions that are in force; null for a group that has not agreed on any, whose members have their own.</summary>
    public SessionOptions? Sessions { get; init; }

    /// <summary>
    /// The version of the state machine in force, see <see cref="StateMachines.StateMachineVersionAttribute"/>; zero where it is not known.
    /// </summary>
    public int StateMachineVersion { get; init; }

    /// <summary>Whether it takes part; <see cref="Fault"/> says why not.</summary>
    public bool IsHealthy { get; init; }

    /// <summary>What is wrong, in a sentence; null if nothing is.</summary>
    public string? Fault { get; init; }

    /// <summary>What kind of fault it is.</summary>
    public ReplicaFault FaultKind { get; init; }

    /// <summary>
    /// Why the last snapshot of this replica failed, in a sentence; null if it did not. The replica goes on, and keeps its log; when that
    /// reaches <c>raft.max-log-bytes</c>, a leader refuses commands.
    /// </summary>
    public string? SnapshotFault { get; init; }

    /// <summary>
    /// How many published events this replica still has to fetch from others, as after a snapshot that it was sent. Until it has them, don't let the
    /// others lose their disks.
    /// </summary>
    public long MissingEvents { get; init; }

    /// <summary>
    /// Whether <see cref="MissingEvents"/> may be too low for now: the replica is reading a snapshot, or is looking which of its events it has. False from a
    /// member of a version that does not say.
    /// </summary>
    public bool IsCountingEvents { get; init; }
}

/// <summary>One member of a group, as the configuration in force has it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Where it is.</param>
/// <param name="Kind">"voter", "learner", "witness", or in a joint configuration "incoming" or "outgoing".</param>
public sealed record GroupMember(string Name, string Address, string Kind)
{
    /// <summary>From 0 to 3: for each step below the highest in the group it waits longer before it stands for election.</summary>
    public int Priority { get; init; }
}

/// <summary>What is wrong with a replica.</summary>
public enum ReplicaFault : byte
{
    /// <summary>Nothing.</summary>
    None = 0,

    /// <summary>What is on its disk is damaged or incomplete: it stays out until it rejoins as a new member.</summary>
    StorageDamaged = 1,

    /// <summary>Its disk refuses or stalls; it comes back by itself.</summary>
    DiskFault = 2,

    /// <summary>Its actor system was quarantined by a peer: the process must be restarted.</summary>
    Quarantined = 3,

    /// <summary>Its state machine can't go on, on this replica alone; or it is of a version that does not know a command in the log.</summary>
    MachineFailed = 4,

    /// <summary>Its group does not count it: it does not know this disk, which waits to be added, or has removed it.</summary>
    NotAMember = 5,

    /// <summary>Two groups met under one name.</summary>
    TwoGroups = 6,

    /// <summary>An invariant is broken: the code is wrong, and going on could lose data.</summary>
    InvariantBroken = 7,

    /// <summary>Its state differs from the other replicas' at the same index: the state machine is not deterministic.</summary>
    Diverged = 8,
}
