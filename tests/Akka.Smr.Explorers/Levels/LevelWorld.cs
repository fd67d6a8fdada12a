using Akka.Smr.Explorers.Slots;

namespace Akka.Smr.Explorers.Levels;

/// <summary>A member or a node of the standby.</summary>
/// <param name="Reads">The level of its release.</param>
/// <param name="Announces">That level, or the one that it holds.</param>
internal readonly record struct LevelNode(byte Reads, byte Announces)
{
    public bool IsDown { get; init; }

    /// <summary>True if the leader has its announcement. That expires before a stopped node can return.</summary>
    public bool IsHeard { get; init; }

    public bool IsCurrent => Reads == FeatureLevels.Newest;

    /// <summary>True if a leader of this release gets its acknowledgements.</summary>
    public bool IsAdmitted => !IsDown && Reads >= FeatureLevels.Previous;
}

/// <summary>How far the first entry of the leader's term has come.</summary>
internal enum TermStart : byte
{
    Logged,
    Committed,
    Applied,
}

/// <summary>Three members, of which the first leads, and one node of a standby. The log is reduced to its levels.</summary>
/// <param name="Members">The members.</param>
/// <param name="Standby">The node of the standby.</param>
/// <param name="Committed">The level of the committed log.</param>
internal readonly record struct LevelWorld(Three<LevelNode> Members, LevelNode Standby, byte Committed)
{
    /// <summary>The level at the end of the leader's log, at which its next entry would run.</summary>
    public byte Logged { get; init; } = Committed;

    /// <summary>The level that the leader's state machine has reported; zero before its first report.</summary>
    public byte Applied { get; init; }

    /// <summary>The level that the leader has logged in its term.</summary>
    public byte Proposed { get; init; }

    public TermStart Start { get; init; }

    public bool IsTermNew { get; init; } = true;

    public bool IsNewGroup { get; init; }

    public bool IsPaused { get; init; }

    /// <summary>The number of times that a node may still stop, or the leader change.</summary>
    public byte Faults { get; init; }

    public LevelNode Leader => Members.First;

    /// <summary>All nodes but the leader.</summary>
    public LevelNode[] Others => [Members.Second, Members.Third, Standby];

    public bool CanCommit => Members.Second.IsAdmitted || Members.Third.IsAdmitted;

    /// <summary>Sets one of the <see cref="Others"/>.</summary>
    public LevelWorld WithOther(int index, LevelNode node) =>
        index == 2 ? this with { Standby = node } : this with { Members = Members.With(index + 1, node) };
}
