using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The last committed entry of a group, in a backup or on its leader.</summary>
/// <param name="Group">The group.</param>
/// <param name="Last">The entry.</param>
/// <param name="Ancestry">The way to that entry; empty before version 1.2.0.</param>
/// <param name="UtcTicks">The time at which it was the last.</param>
internal sealed record LogEnd(GroupId Group, EntryId Last, LogAncestry Ancestry, long UtcTicks)
{
    public EntryFingerprint Fingerprint => new(Last, Ancestry.Lineage.StartAt(Last.Index).TermHash);

    /// <summary>Returns false if another log is known to lack an entry of this one.</summary>
    public bool IsPrefixOf(LogEnd later) => Group == later.Group
        ? Last.Index <= later.Last.Index && !later.Ancestry.Lineage.Contradicts(Fingerprint)
        : later.Group.Succeeds(Group) && !IsAbandonedBy(later.Ancestry);

    /// <summary>
    /// Returns true if this term still ran after a later one had begun. An idle group's log stays a prefix of its copy's, so only the time
    /// shows that they are two.
    /// </summary>
    public bool Outlasts(LogEnd other) => Group.Id == other.Group.Id && Last.Term < other.Last.Term && UtcTicks > other.UtcTicks;

    private bool IsAbandonedBy(LogAncestry successor) =>
        LogComparison.Compare(new LocalLog(Group, Last) { Committed = Last.Index, Terms = Ancestry.Lineage }, successor)
            is LogRelation.Diverged or LogRelation.Rival;
}
