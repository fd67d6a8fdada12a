using Akka.Smr.Protocol.Discarding.Earlier;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;

namespace Akka.Smr.Protocol.Discarding;

/// <summary>The ways in which a log of an earlier epoch relates to a successor.</summary>
internal enum LogRelation
{
    /// <summary>The log cannot be read, or the forks do not record enough.</summary>
    Unknown,

    /// <summary>The successor has kept every entry.</summary>
    Prefix,

    /// <summary>The last index and term are no higher than those of a fork that records no terms. That proves nothing.</summary>
    PresumedPrefix,

    /// <summary>The other entries were never committed: the kept log has a committed entry in the place of the first.</summary>
    Overwritten,

    /// <summary>The successor lacks an entry that may have been committed.</summary>
    Diverged,

    /// <summary>The successor does not descend from the log's epoch.</summary>
    Rival,
}

/// <summary>Compares a log with the part of it that a successor has kept. All methods are pure functions.</summary>
internal static class LogComparison
{
    public static LogRelation Compare(LocalLog own, LogAncestry successor)
    {
        if (own.Last is not { } last)
            return LogRelation.Unknown;
        var at = successor.ForkAfter(own.Group);
        if (at < 0)
            return NamesAllEpochs(successor) ? LogRelation.Rival : EarlierForks.CompareByGaps(last, successor);
        var fork = successor.Forks[at];
        if (fork.IsMerged)
            return LogRelation.Unknown;
        if (fork.Kept is not { } kept)
            return EarlierForks.Compare(last, fork.Gap);

        var logs = new Pair(LogTerms.EndingAt(own.Terms, last), kept.Terms, fork.Gap.After);
        if (logs.HaveTermOfTwoLeaders())
            return LogRelation.Diverged;
        var hasUnprovenTables = own.Committed > last.Index && own.Committed.Value > kept.Committed;
        if (hasUnprovenTables || logs.ShareEntryAt(last.Index) is not { } isKept)
            return LogRelation.Unknown;
        if (isKept)
            return LogRelation.Prefix;

        // Two logs that differ at an index differ at all later ones (§3.5).
        var lastFinal = LogIndex.Min(last.Index, new LogIndex(kept.Committed));
        var isOverwritten = logs.ShareEntryAt(lastFinal) == false && logs.ShareEntryAt(own.Committed) == true;
        return isOverwritten ? LogRelation.Overwritten : LogRelation.Diverged;
    }

    /// <summary>Returns the first index at which a log is known to have an entry that the successor lacks; zero if none is known.</summary>
    public static long FirstMissing(LocalLog own, LogAncestry successor)
    {
        if (own.Last is not { } last || successor.NearestFork(own.Group) is not { } fork)
            return 0;
        var logs = new Pair(LogTerms.EndingAt(own.Terms, last), fork.Kept?.Terms ?? LogLineage.Unknown, fork.Gap.After);
        return logs.Own.Starts.ToArray().Concat(logs.Kept.Starts.ToArray()).Select(static start => start.Id.Index.Value)
            .Append(logs.KeptUpTo + 1).Where(index => index <= last.Index.Value).Order()
            .FirstOrDefault(index => logs.ShareEntryAt(new LogIndex(index)) == false);
    }

    private static bool NamesAllEpochs(LogAncestry successor) =>
        successor.Forks.Count > 0 && successor.Forks.All(static fork => fork.Earlier != default && !fork.IsMerged);

    private readonly record struct Pair(LogLineage Own, LogLineage Kept, long KeptUpTo)
    {
        /// <summary>Compares the entries at an index of the own log. Returns null if the term of one is unknown.</summary>
        public bool? ShareEntryAt(LogIndex index)
        {
            if (index == LogIndex.Zero || index.Value > KeptUpTo)
                return index == LogIndex.Zero;
            var (own, kept) = (Own.StartAt(index).Id.Term, Kept.StartAt(index).Id.Term);
            return own == default || kept == default ? null : own == kept;
        }

        /// <summary>Members that have started from old copies of their storage may use a term twice, for other entries.</summary>
        public bool HaveTermOfTwoLeaders()
        {
            foreach (var own in Own.Starts)
            {
                foreach (var kept in Kept.Starts)
                {
                    if (own.Id.Term == kept.Id.Term && own.TermHash != 0 && kept.TermHash != 0 && own.TermHash != kept.TermHash)
                        return true;
                }
            }

            return false;
        }
    }
}
