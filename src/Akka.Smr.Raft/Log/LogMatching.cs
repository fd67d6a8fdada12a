namespace Akka.Smr.Raft.Log;

/// <summary>Finds the point at which the logs of follower and leader diverge (§3.5).</summary>
internal static class LogMatching
{
    /// <summary>
    /// Returns the follower's hint: its last entry that can possibly match, given that the leader has <paramref name="previous"/>. Skips
    /// whole terms that the leader cannot have at that index.
    /// </summary>
    public static EntryId Hint(RaftLog log, EntryId previous) => log.LastWithTermAtMost(previous.Term, previous.Index);

    /// <summary>Returns the leader's last index that can possibly match, given the follower's hint.</summary>
    public static LogIndex BackUp(RaftLog log, EntryId hint) => log.LastWithTermAtMost(hint.Term, hint.Index).Index;

    /// <summary>
    /// Counts the leading entries that the log already contains. Sets <paramref name="isCorrupt"/>, on which the caller must halt, if an
    /// entry has the same index and term as a stored one but different content.
    /// </summary>
    public static int CountContained(RaftLog log, ReadOnlySpan<Entry> entries, out bool isCorrupt)
    {
        isCorrupt = false;
        if (entries.IsEmpty || entries[0].Index > log.Last.Index)
            return 0;

        var contained = 0;
        while (contained < entries.Length && log.Contains(entries[contained].Id))
        {
            if (entries[contained].Index > log.Base.Index && log[entries[contained].Index].Hash != entries[contained].Hash)
            {
                isCorrupt = true;
                return contained;
            }

            contained++;
        }

        return contained;
    }

    /// <summary>
    /// True if the entries form a valid append: they are contiguous after <paramref name="previous"/>, and their terms never decrease or
    /// exceed the sender's term.
    /// </summary>
    public static bool IsWellFormed(EntryId previous, ReadOnlySpan<Entry> entries, Term sender)
    {
        if (previous.Index.Value < 0 || previous.Term > sender || (previous.Index == LogIndex.Zero && previous.Term != Term.Zero))
            return false;

        var last = previous;
        foreach (var entry in entries)
        {
            if (entry.Index != last.Index.Next || entry.Term < last.Term || entry.Term > sender || entry.Term == Term.Zero)
                return false;
            last = entry.Id;
        }

        return true;
    }
}
