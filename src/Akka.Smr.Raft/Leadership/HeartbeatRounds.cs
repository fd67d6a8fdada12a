using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// The leader's rounds of heartbeats (§3.4, §6.4): each has a number of its own, and the time at which it was sent, from
/// which a lease is counted (§6.4.1).
/// </summary>
internal sealed class HeartbeatRounds(RaftState state, Followers followers, ClusterClock clock)
{
    private const int Remembered = 64;

    private readonly TimeSpan[] _sentAt = new TimeSpan[Remembered];

    /// <summary>The last round sent.</summary>
    public long Current { get; private set; }

    /// <summary>Sends a round to everybody.</summary>
    /// <param name="isTick">Whether it is the regular one, after which answers still owed to earlier ones are no longer awaited.</param>
    public void Send(bool isTick)
    {
        Current++;
        _sentAt[Current % Remembered] = state.Now.Monotonic;
        foreach (var follower in followers.All)
        {
            if (follower.IsSelf)
                continue;
            follower.Round = Current;
            if (isTick || follower.MarkedRound == 0)
            {
                follower.MarkedRound = Current;
                follower.MarkedNext = follower.Next;
            }

            var commit = LogIndex.Min(state.Commit, follower.Match);
            follower.CommitSent = LogIndex.Max(follower.CommitSent, commit);
            state.Send(follower.Identity, new Heartbeat(follower.Session, Current, commit, clock.Read(state.Now)) { MayWait = isTick });
        }
    }

    /// <summary>Tells followers what is newly committed, unless an append has told them; no answer is wanted.</summary>
    public void TellCommit()
    {
        foreach (var follower in followers.All)
        {
            if (!IsOwedCommit(follower))
                continue;
            follower.CommitSent = LogIndex.Min(state.Commit, follower.Match);
            state.Send(follower.Identity, new Heartbeat(follower.Session, 0, follower.CommitSent, clock.Read(state.Now)));
        }
    }

    /// <summary>Says that no more rounds follow until somebody wants something. No answer is wanted.</summary>
    public void End()
    {
        foreach (var follower in followers.All)
        {
            if (follower.IsSelf)
                continue;
            follower.CommitSent = LogIndex.Min(state.Commit, follower.Match);

            // A voter that was held for gone may hear this, and can't tell from its commit index that it is behind. It gets a plain
            // heartbeat, which wakes it if it sleeps: when no other follows it asks for votes, and so wakes the leader.
            var sleep = QuiescenceRule.LacksNothing(state, follower);
            state.Send(follower.Identity, new Heartbeat(follower.Session, 0, follower.CommitSent, clock.Read(state.Now)) { Sleep = sleep });
        }
    }

    /// <summary>Whether a follower has yet to be told.</summary>
    public bool OwesCommit()
    {
        foreach (var follower in followers.All)
        {
            if (IsOwedCommit(follower))
                return true;
        }

        return false;
    }

    /// <summary>When a round was sent, or null if that is too long ago to matter.</summary>
    public TimeSpan? SentAt(long round) => round > 0 && round <= Current && round > Current - Remembered ? _sentAt[round % Remembered] : null;

    private bool IsOwedCommit(Progress follower) => !follower.IsSelf && LogIndex.Min(state.Commit, follower.Match) > follower.CommitSent;

    public HeartbeatRounds Clone(RaftState into, Followers table, ClusterClock time)
    {
        var clone = new HeartbeatRounds(into, table, time) { Current = Current };
        _sentAt.CopyTo(clone._sentAt, 0);
        return clone;
    }
}
