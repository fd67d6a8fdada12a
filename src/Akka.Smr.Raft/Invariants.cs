using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Roles;

namespace Akka.Smr.Raft;

/// <summary>
/// Checks the invariants of one replica. <see cref="CheckStep"/> runs in constant time at the end of every step, also in release builds.
/// <see cref="CheckAll"/> scans the log and is for tests. Some invariants are instead checked where they could be violated: one vote per
/// term (<see cref="RaftState.Vote"/>) and no truncation of committed entries (<see cref="RaftState.Truncate"/>).
/// </summary>
internal sealed class Invariants
{
    private Term _term;
    private Identity _vote;
    private LogIndex _commit;
    private LogIndex _issued;
    private Role? _role;
    private LogIndex _last;

    public void CheckStep(RaftState state, Role role)
    {
        // Invariants of the transition from the previous step.
        Require(state.Term >= _term, "the term never decreases");
        Require(state.Term > _term || _vote == Identity.None || state.Hard.Vote == _vote, "a vote is never withdrawn");
        Require(state.Commit >= _commit, "the commit index never decreases");
        Require(state.Machine.Issued >= _issued, "no entry is applied twice");
        Require(
            role is not Leader || !ReferenceEquals(role, _role) || state.Log.Last.Index >= _last, "a leader never truncates its own log");

        // Invariants of every state.
        Require(state.Log.Base.Index <= state.Commit, "only committed entries are compacted");
        Require(state.Commit <= state.Log.Last.Index, "committed entries are in the log");
        Require(state.Machine.Issued <= state.Commit, "applied entries are committed");
        Require(state.Machine.Issued <= state.Storage.Durable, "applied entries are locally durable");
        Require(state.Machine.Applied <= state.Machine.Issued, "applied entries were issued to the host");
        Require(state.Storage.Durable <= state.Log.Last.Index, "durable entries are in the log");
        Require(state.Log.Last.Term <= state.Term, "the log holds no entry of a later term");
        Require(state.Configurations.LatestIndex <= state.Log.Last.Index, "the active configuration is in the log");
        Require((role is Leader) == (state.Leader == state.Self), "a replica names itself as leader exactly when it has the leader role");
        Require(role is Follower or PreCandidate || state.Hard.Vote == state.Self, "a candidate or leader has voted for itself");
        Require(role is not (PreCandidate or Candidate or Leader) || state.Kind == MemberKind.Full, "a witness never campaigns or leads");
        Require(role is Follower || !state.Divergence.IsDiverged, "a diverged member never campaigns or leads");

        _term = state.Term;
        _vote = state.Hard.Vote;
        _commit = state.Commit;
        _issued = state.Machine.Issued;
        _last = state.Log.Last.Index;
        _role = role;
    }

    /// <summary>Checks the invariants that require a scan of the whole log.</summary>
    public static void CheckAll(RaftState state)
    {
        var bytes = 0L;
        var last = state.Log.Base;
        var time = long.MinValue;
        var configurations = 0;
        for (var index = state.Log.Base.Index.Next; index <= state.Log.Last.Index; index = index.Next)
        {
            var entry = state.Log[index];
            Require(entry.Index == last.Index.Next, "the log has no gap");
            Require(entry.Term >= last.Term, "terms never decrease along the log");
            Require(entry.ClusterTimeTicks >= time, "cluster time never decreases along the log");
            Require(entry.IsSound, "every entry matches its hash");
            Require(state.Log.TermAt(index) == entry.Term, "the term lookup agrees with the entries");
            Require(state.Log.LastWithTermAtMost(entry.Term, index) == entry.Id, "the index of term runs agrees with the entries");
            bytes += entry.Size;
            time = entry.ClusterTimeTicks;
            last = entry.Id;
            if (entry.Kind == EntryKind.Configuration && index > state.Configurations.AsOf(LogIndex.Zero).Index)
                configurations++;
        }

        Require(last == state.Log.Last, "the recorded last entry is the last entry of the log");
        Require(bytes == state.Log.Bytes, "the recorded size of the log is the sum of its entries");
        Require(configurations == state.Configurations.Count - 1, "the configuration history holds exactly the configurations of the log");
    }

    private static void Require(bool condition, string invariant)
    {
        if (!condition)
            throw new InvariantException($"Invariant violated: {invariant}.");
    }

    public Invariants Clone(Role role) =>
        new() { _term = _term, _vote = _vote, _commit = _commit, _issued = _issued, _last = _last, _role = _role is null ? null : role };
}
