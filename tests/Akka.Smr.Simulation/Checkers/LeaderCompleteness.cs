using Akka.Smr.Raft.Log;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that committed entries are in the log of every later leader (§3.6, figure 3.2). Because of log matching, it is enough to check
/// the last committed entry: at each election, and against the newest leader at each commit.
/// </summary>
internal sealed class LeaderCompleteness
{
    private Func<EntryId, bool>? _newest;
    private long _newestTerm;
    private long _lastCommitTerm;

    /// <summary>A member has become the leader of a term. <paramref name="holds"/> returns whether its log contains an entry.</summary>
    public void Elected(long term, Func<EntryId, bool> holds, EntryId lastCommitted)
    {
        // Votes may arrive after a later term has already committed. A leader elected by such votes need not have that term's entries.
        if (term > _lastCommitTerm)
            Check(term, holds, lastCommitted);
        if (term > _newestTerm)
            (_newestTerm, _newest) = (term, holds);
    }

    /// <summary>A leader has stepped down, so its log may change.</summary>
    public void SteppedDown(long term)
    {
        if (term == _newestTerm)
            _newest = null;
    }

    /// <summary>The leader of a term commits an entry.</summary>
    public void CommittedBy(long term, EntryId entry)
    {
        _lastCommitTerm = Math.Max(_lastCommitTerm, term);
        if (_newest is not null && term < _newestTerm)
            Check(_newestTerm, _newest, entry);
    }

    private static void Check(long term, Func<EntryId, bool> holds, EntryId entry)
    {
        if (!holds(entry))
            throw new RuleViolationException(nameof(LeaderCompleteness), $"the leader of term {term} lacks the committed entry {entry}");
    }
}
