namespace Akka.Smr;

/// <summary>The result of a completed recovery.</summary>
public sealed record RecoveryReport
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The successor's epoch.</summary>
    public long Epoch { get; init; }

    /// <summary>
    /// The last index of the old group that the successor has. It has every command that was acknowledged up to this index by a leader up
    /// to <see cref="RecoveredTerm"/>. A command of the old group is lost if its <see cref="SmrResult{T}.Index"/> is higher.
    /// </summary>
    public long RecoveredIndex { get; init; }

    /// <summary>
    /// The term of the entry at <see cref="RecoveredIndex"/>. A command of the old group is lost if its <see cref="SmrResult{T}.Term"/> is
    /// higher, whatever its index: the survivor never heard from that leader.
    /// </summary>
    public long RecoveredTerm { get; init; }

    /// <summary>The index at which the successor's log begins.</summary>
    public long FirstIndex { get; init; }

    /// <summary>The successor's members.</summary>
    public IReadOnlyList<GroupMember> Members { get; init; } = [];
}
