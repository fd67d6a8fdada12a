using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Snapshots;

namespace Akka.Smr.Raft;

/// <summary>
/// Detects a second history. Every committed entry is in the log of every later leader (§3.6.3), unless members have lost what they
/// acknowledged, as after a start from an old copy of a disk (§3.8). So the entries of such a leader, and the committed entries of any
/// replica, must fit the entries that this replica knows to be committed. No run with intact storage can break these rules.
/// </summary>
internal static class HistoryRule
{
    /// <summary>Compares the start of a leader's term, before the message that carries it has any effect.</summary>
    /// <param name="state">The recipient.</param>
    /// <param name="envelope">The message.</param>
    /// <param name="hasLeader">
    /// True if the recipient is in contact with a leader. It then only rejects the leader of an earlier term, which steps down and finds
    /// the conflict itself. So the members that have a majority continue.
    /// </param>
    public static void CheckSender(RaftState state, Envelope envelope, bool hasLeader)
    {
        if (envelope.TermStart != default && (envelope.Term >= state.Term || (envelope.IsTermStartCommitted && !hasLeader)))
            Check(state, envelope.TermStart);
    }

    /// <summary>Compares an append from the leader of the current term, as far as it overlaps the log.</summary>
    public static void CheckAppend(RaftState state, AppendEntries append)
    {
        Check(state, new EntryFingerprint(append.Previous, append.PreviousTermHash));
        var term = append.Previous.Term;
        foreach (var entry in append.Entries.Span)
        {
            if (entry.Index > state.Log.Last.Index)
                return;
            Check(state, new EntryFingerprint(entry.Id, entry.Term == term ? 0 : entry.Hash));
            if (entry.Index > state.Log.Base.Index && state.Log[entry.Index] is var own && own.Id == entry.Id && own.Hash != entry.Hash)
                throw new TwoHistoriesException(TermUsedTwice(entry.Term));
            term = entry.Term;
        }
    }

    /// <summary>Compares the index up to which a follower reports that its log matches that of this leader.</summary>
    public static void CheckVerified(RaftState state, LogIndex verified)
    {
        if (verified > state.Log.Last.Index)
        {
            throw new TwoHistoriesException(
                $"A follower has committed entries up to index {verified}, but the log of this leader ends at {state.Log.Last}.");
        }
    }

    /// <summary>Halts the replica if <see cref="FindConflict(RaftState, EntryFingerprint)"/> finds a conflict.</summary>
    public static void Check(RaftState state, EntryFingerprint other)
    {
        if (FindConflict(state, other) is { } conflict)
            throw new TwoHistoriesException(conflict);
    }

    /// <summary>Halts the replica if <see cref="FindConflict(RaftState, SnapshotMeta)"/> finds a conflict.</summary>
    public static void Check(RaftState state, SnapshotMeta other)
    {
        if (FindConflict(state, other) is { } conflict)
            throw new TwoHistoriesException(conflict);
    }

    /// <summary>Halts the replica if the log that another has committed up to an entry contradicts its own.</summary>
    public static void Check(RaftState state, EntryId committed, LogLineage lineage)
    {
        if (FindConflict(state, committed, lineage.UpTo(committed.Index), "has committed the entries up to") is { } conflict)
            throw new TwoHistoriesException(conflict);
    }

    /// <summary>Describes how an entry contradicts the log, or returns null if it does not.</summary>
    /// <param name="state">This replica.</param>
    /// <param name="other">A committed entry, or any entry of a leader whose term is not before this replica's.</param>
    public static string? FindConflict(RaftState state, EntryFingerprint other)
    {
        if (state.Log.Lineage.HasOtherElection(other))
            return TermUsedTwice(other.Id.Term);
        var own = state.LastCommitted.Id;
        return (other.Id.Index <= own.Index ? state.Log.Lineage.HasOtherTerm(other.Id) : other.Id.Term < own.Term)
            ? $"This replica has committed the entries up to {own}, and another has the entry {other.Id}, which does not fit them."
            : null;
    }

    /// <summary>Describes how a snapshot contradicts the log, or returns null if it does not.</summary>
    public static string? FindConflict(RaftState state, SnapshotMeta other) =>
        FindConflict(state, other.Id, other.Lineage, "has a snapshot at");

    private static string? FindConflict(RaftState state, EntryId last, LogLineage terms, string evidence)
    {
        var (own, lineage) = (state.LastCommitted, terms.EndingAt(last));
        foreach (var start in lineage.Starts)
        {
            if (state.Log.Lineage.HasOtherElection(start))
                return TermUsedTwice(start.Id.Term);
        }

        return own.Id.Index <= last.Index && lineage.HasOtherTerm(own.Id)
            ? $"This replica has committed the entries up to {own.Id}, and another {evidence} {last} without that entry."
            : FindConflict(state, lineage.FingerprintOf(last));
    }

    private static string TermUsedTwice(Term term) => $"This replica and another have entries of two different leaders of term {term}.";
}
