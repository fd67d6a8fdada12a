using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>Decides when a leader may commit an entry (§3.6.2).</summary>
internal static class CommitRule
{
    /// <summary>
    /// Returns the new commit index, which may equal the old one. Only an entry of the leader's own term is committed by counting replicas.
    /// Earlier entries are committed with it, never on their own (figure 3.7).
    /// </summary>
    public static LogIndex Next(RaftLog log, Term term, LogIndex commit, LogIndex matchedByQuorum)
    {
        if (matchedByQuorum <= commit)
            return commit;
        return log.TermAt(matchedByQuorum) == term ? matchedByQuorum : commit;
    }
}
