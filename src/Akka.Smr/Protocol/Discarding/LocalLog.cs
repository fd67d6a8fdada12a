using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Storage;

namespace Akka.Smr.Protocol.Discarding;

/// <summary>Describes a log that may have to give way to a successor's.</summary>
/// <param name="Group">The group that has written it.</param>
/// <param name="Last">Its last entry; null if the log cannot be read.</param>
internal sealed record LocalLog(GroupId Group, EntryId? Last)
{
    /// <summary>The index up to which it is known to be committed. Tables that were copied may be ahead of the log.</summary>
    public LogIndex Committed { get; init; }

    public LogLineage Terms { get; init; } = LogLineage.Unknown;

    /// <summary>True if its replica has stopped with <see cref="ReplicaFault.TwoHistories"/>.</summary>
    public bool HasOtherHistory { get; init; }

    /// <summary>Describes a log as it is stored.</summary>
    public static LocalLog Of(GroupId group, RecoveredState state)
    {
        var start = state.Snapshot?.Id ?? default;
        return new LocalLog(group, state.Entries.Count > 0 ? state.Entries[^1].Id : start)
        {
            Committed = LogIndex.Max(state.Committed, start.Index),
            Terms = LogTerms.Of(state),
            HasOtherHistory = state.Conflict is not null,
        };
    }
}
