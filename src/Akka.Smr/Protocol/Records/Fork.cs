using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Records;

/// <summary>A restore, a recovery or a promotion: the point at which a group continues a prefix of an earlier group's log.</summary>
/// <param name="Earlier">The group that wrote the prefix; the default for a fork that a version before 1.2.0 has made.</param>
/// <param name="Gap">The end of the prefix, and the indexes that the earlier group may have used for entries that are lost.</param>
internal sealed record Fork(GroupId Earlier, RestoreIndexGap Gap)
{
    /// <summary>True if the earlier group has run no command since its own fork.</summary>
    public bool IsAfterIdleGroup { get; init; }

    /// <summary>True if this record replaces several, so that its gap also covers indexes that were not lost.</summary>
    public bool IsMerged { get; init; }

    /// <summary>The kept log; null for a restore, for a merged record, and below <see cref="Feature.ComparableForks"/>.</summary>
    public KeptLog? Kept { get; init; }
}
