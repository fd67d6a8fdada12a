namespace Akka.Smr;

/// <summary>The result of a completed recovery.</summary>
public sealed record RecoveryReport
{
    /// <summary>The group's name.</summary>
    public required string Group { get; init; }

    /// <summary>The successor's epoch.</summary>
    public long Epoch { get; init; }

    /// <summary>
    /// The last index of the old group that the successor has. A command is lost if its <see cref="SmrResult{T}.Index"/> is above this
    /// index and below <see cref="FirstIndex"/>.
    /// </summary>
    public long RecoveredIndex { get; init; }

    /// <summary>The index at which the successor's log begins.</summary>
    public long FirstIndex { get; init; }

    /// <summary>The successor's members.</summary>
    public IReadOnlyList<GroupMember> Members { get; init; } = [];
}
