using Akka.Smr.Raft.Log;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Tracks whether a new server has caught up (§4.2.1). Replication proceeds in rounds, each up to the index that ended the log when the
/// round started. Once a round takes less than an election timeout, the server will not delay the group for long as a voter.
/// </summary>
/// <param name="Target">The index at which the current round ends.</param>
/// <param name="Since">The start time of the current round.</param>
/// <param name="IsDone">True if a round was short enough.</param>
internal readonly record struct CatchUp(LogIndex Target, TimeSpan Since, bool IsDone = false)
{
    public CatchUp Reached(LogIndex match, LogIndex last, TimeSpan now, TimeSpan limit)
    {
        if (IsDone || match < Target)
            return this;

        // The next round may have nothing left to replicate.
        return now - Since <= limit || match >= last ? this with { IsDone = true } : new CatchUp(last, now);
    }
}
