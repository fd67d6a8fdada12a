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

    /// <summary>True if its replica may have tables whose index <see cref="Committed"/> does not include yet.</summary>
    public bool HasUnreadTables { get; init; }

    /// <summary>Returns true if entries of a kind have no command, such as the one with which a leader begins its term.</summary>
    public static bool IsBookkeeping(EntryKind kind) =>
        kind == EntryKind.Noop || kind == EntryKind.Configuration || kind == EntryKind.OpenSession || kind == EntryKind.Receipt
        || kind == EntryKind.MachineVersion || kind == EntryKind.DecisionsOn || kind == EntryKind.AllUpgraded
        || kind == EntryKind.FeatureLevel;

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

    /// <summary>Returns this log with the index of its tables' checkpoint, which has only committed entries.</summary>
    public LocalLog WithTablesAt(long index) => this with { Committed = LogIndex.Max(Committed, new LogIndex(index)) };

    /// <summary>Returns this log up to its last command, because nothing is lost with the entries after that.</summary>
    /// <param name="start">The entry before the given ones. A snapshot does not tell whether that is a command.</param>
    /// <param name="newestFirst">The log's entries, from the last one backwards.</param>
    public LocalLog UpToLastCommand(EntryId start, IEnumerable<Entry> newestFirst) =>
        UpTo(newestFirst.FirstOrDefault(static entry => !IsBookkeeping(entry.Kind))?.Id ?? start);

    /// <summary>Returns this log up to an entry. Tables that are ahead of the whole log may have commands, so they still count.</summary>
    public LocalLog UpTo(EntryId last) =>
        this with { Last = last, Committed = Committed > Last?.Index ? Committed : LogIndex.Min(Committed, last.Index) };
}
