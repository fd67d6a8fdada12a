using System.Runtime.InteropServices;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Checks that a leader's match index for a follower never decreases within a term and replication session. It is observable from outside:
/// a heartbeat carries min(commit, match), and neither value may decrease.
/// </summary>
internal sealed class MatchMonotonic
{
    private readonly Dictionary<(int Leader, long Term, int Follower, long Session), long> _lastSent = [];

    /// <summary>A leader has processed a message from a follower.</summary>
    public static void OnResponse(int leader, Envelope received, LogIndex before, LogIndex after)
    {
        var isRestart = received.Body is HeartbeatResponse { RepairIncarnation: > 0 } or AppendResponse { RepairIncarnation: > 0 };
        if (after < before && !isRestart)
            throw new RuleViolationException(
                nameof(MatchMonotonic), $"disk {leader} takes {received.From} back from {before} to {after} by {received}");
    }

    /// <summary>A leader sends a heartbeat.</summary>
    public void Heartbeat(int leader, long term, int follower, long session, long commit)
    {
        ref var lastSent = ref CollectionsMarshal.GetValueRefOrAddDefault(_lastSent, (leader, term, follower, session), out _);
        if (commit < lastSent)
            throw new RuleViolationException(
                nameof(MatchMonotonic), $"the leader of term {term} told disk {follower} {lastSent} and then {commit}");
        lastSent = commit;
    }
}
