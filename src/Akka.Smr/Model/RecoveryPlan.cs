namespace Akka.Smr;

/// <summary>
/// The result of <c>SmrClient.InspectSurvivors</c>: what the reachable replicas of a group hold, and what a recovery would do.
/// </summary>
public sealed record RecoveryPlan
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The epoch of the group as inspected. Each recovery founds a successor with a higher epoch.</summary>
    public long Epoch { get; init; }

    /// <summary>True if the survivors cannot elect a leader, or if an earlier recovery has not finished.</summary>
    public bool NeedsRecovery { get; init; }

    /// <summary>The reason why the group cannot be recovered now, with the remedy; null if it can.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The name of the survivor with the best log, from which the successor is founded; null if no survivor has data.</summary>
    public string? Source { get; init; }

    /// <summary>The index of the last entry in that log. A recovery keeps the whole log, and nothing else.</summary>
    public long LastIndex { get; init; }

    /// <summary>The term of that entry.</summary>
    public long LastTerm { get; init; }

    /// <summary>The wall-clock time at which that entry was logged; null if only a snapshot covers it.</summary>
    public DateTimeOffset? LastEntryAt { get; init; }

    /// <summary>
    /// If the group was itself recovered or restored, the last index that it took over then; see
    /// <see cref="RecoveryReport.RecoveredIndex"/>. Otherwise, or if no survivor is running, zero.
    /// </summary>
    public long RecoveredIndex { get; init; }

    /// <summary>The term of the entry at <see cref="RecoveredIndex"/>; see <see cref="RecoveryReport.RecoveredTerm"/>.</summary>
    public long RecoveredTerm { get; init; }

    /// <summary>True if the missing members may have acknowledged commands that the source does not have.</summary>
    public bool MayLoseCommands { get; init; }

    /// <summary>The replicas that answered, sorted by name.</summary>
    public IReadOnlyList<Survivor> Survivors { get; init; } = [];

    /// <summary>The members in the last configuration of the source's log.</summary>
    public IReadOnlyList<GroupMember> LastMembers { get; init; } = [];

    /// <summary>The members whose data is not available: they did not answer, or their storage is empty or unusable.</summary>
    public IReadOnlyList<GroupMember> Missing { get; init; } = [];

    /// <summary>The names of the successor's voters, unless <see cref="RecoveryOptions.Members"/> names others.</summary>
    public IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>Statements for the operator about what may be lost.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>A replica that answered an inspection.</summary>
public sealed record Survivor
{
    /// <summary>The member's name.</summary>
    public required string Name { get; init; }

    /// <summary>The address of its node.</summary>
    public required string Address { get; init; }

    /// <summary>The part that it can take in a recovery.</summary>
    public SurvivorState State { get; init; }

    /// <summary>True for a witness, whose log has no commands.</summary>
    public bool IsWitness { get; init; }

    /// <summary>The epoch that its data belongs to.</summary>
    public long Epoch { get; init; }

    /// <summary>The term of the last entry in its log.</summary>
    public long LastTerm { get; init; }

    /// <summary>The index of the last entry in its log.</summary>
    public long LastIndex { get; init; }

    /// <summary>The highest index that it knows to be committed. Later entries may have been committed too.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The number of published events that it is known to lack.</summary>
    public long MissingEvents { get; init; }

    /// <summary>A description of its fault; null if there is none.</summary>
    public string? Fault { get; init; }
}

/// <summary>The part that a replica can take in a recovery.</summary>
public enum SurvivorState
{
    /// <summary>It has data of the group.</summary>
    Running = 0,

    /// <summary>It has no data, and can become a member of the successor.</summary>
    Empty = 1,

    /// <summary>It has data, and has stopped for a recovery that has not finished.</summary>
    Fenced = 2,

    /// <summary>It has data of a group that a successor has replaced.</summary>
    Superseded = 3,

    /// <summary>It cannot read its storage, or is still reading it.</summary>
    Unusable = 4,
}
