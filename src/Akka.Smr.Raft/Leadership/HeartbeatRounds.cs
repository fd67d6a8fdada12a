using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// The leader's heartbeat rounds (§3.4, §6.4). Each round has a unique number and a send time, from which a lease is counted (§6.4.1).
/// </summary>
internal sealed class HeartbeatRounds(RaftState state, Followers followers, ClusterClock clock)
{
    private const int RetainedRounds = 64;

    private readonly TimeSpan[] _sentAt = new TimeSpan[RetainedRounds];

    /// <summary>The last round sent.</summary>
    public long Current { get; private set; }

    /// <summary>Sends a round to all followers.</summary>
    /// <param name="isTick">True for the periodic round, after which outstanding responses to earlier rounds are no longer awaited.</param>
    public void Send(bool isTick)
    {
        Current++;
        _sentAt[Current % RetainedRounds] = state.Now.Monotonic;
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

    /// <summary>Sends the new commit index to the followers that have not received it with an append. No response is expected.</summary>
    public void NotifyCommit()
    {
        foreach (var follower in followers.All)
        {
            if (!NeedsCommitNotification(follower))
                continue;
            follower.CommitSent = LogIndex.Min(state.Commit, follower.Match);
            state.Send(follower.Identity, new Heartbeat(follower.Session, 0, follower.CommitSent, clock.Read(state.Now)));
        }
    }

    /// <summary>Sends a follower its <see cref="Progress.Announced"/> index. No response is expected.</summary>
    public void SendAnnouncement(Progress follower)
    {
        var notification = new Heartbeat(follower.Session, 0, LogIndex.Min(follower.Match, state.Commit), clock.Read(state.Now));
        state.Send(follower.Identity, notification with { Announced = follower.Announced });
    }

    /// <summary>Announces quiescence: no more rounds follow until there is work to do. No response is expected.</summary>
    public void AnnounceQuiescence()
    {
        foreach (var follower in followers.All)
        {
            if (follower.IsSelf)
                continue;
            follower.CommitSent = LogIndex.Min(state.Commit, follower.Match);

            // A voter that was considered down may receive this, and cannot tell from the commit index that it lags. It gets a plain
            // heartbeat, which wakes it if it is quiesced. When no further heartbeat follows, it requests votes and so wakes the leader.
            var sleep = QuiescenceRule.IsCaughtUp(state, follower) && !QuiescenceRule.IsDownVoter(state, follower);
            state.Send(follower.Identity, new Heartbeat(follower.Session, 0, follower.CommitSent, clock.Read(state.Now)) { Sleep = sleep });
        }
    }

    /// <summary>True if a follower has not yet been sent the current commit index.</summary>
    public bool HasUnsentCommit()
    {
        foreach (var follower in followers.All)
        {
            if (NeedsCommitNotification(follower))
                return true;
        }

        return false;
    }

    /// <summary>Returns the send time of a round, or null if the round is too old to matter.</summary>
    public TimeSpan? SentAt(long round) =>
        round > 0 && round <= Current && round > Current - RetainedRounds ? _sentAt[round % RetainedRounds] : null;

    private bool NeedsCommitNotification(Progress follower) =>
        !follower.IsSelf && LogIndex.Min(state.Commit, follower.Match) > follower.CommitSent;

    public HeartbeatRounds Clone(RaftState into, Followers table, ClusterClock time)
    {
        var clone = new HeartbeatRounds(into, table, time) { Current = Current };
        _sentAt.CopyTo(clone._sentAt, 0);
        return clone;
    }
}
