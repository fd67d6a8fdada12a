using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Transfers leadership to a member that has caught up (§3.10). The leader accepts no commands during a transfer, and a timeout ensures
/// that the transfer ends. Once it has sent <see cref="TimeoutNow"/>, the leader has no lease for the rest of the term, even if the
/// transfer fails.
/// </summary>
internal sealed class LeadershipTransfer(RaftState state, Followers followers)
{
    private long? _waiter;
    private Identity _target;
    private TimeSpan _deadline;
    private bool _timeoutNowSent;

    public bool IsInProgress => _target != Identity.None;

    /// <summary>True if <see cref="TimeoutNow"/> was sent to the current target.</summary>
    public bool IsTimeoutNowSent => _timeoutNowSent;

    /// <summary>True if <see cref="TimeoutNow"/> was sent to any member in this term (§6.4.1).</summary>
    public bool HasSentTimeoutNowInTerm { get; private set; }

    /// <summary>True if a responsive member is eligible to lead and has this entry, so that it can catch up without a snapshot.</summary>
    public bool HasTargetWithEntry(LogIndex index) => Choose(MemberId.None) is { } best && IsResponsive(best) && best.Match >= index;

    /// <summary>Starts a transfer, or returns the reason for refusing it. A transfer that the leader initiates has no waiter.</summary>
    public RefusalReason Start(long? waiter, MemberId to)
    {
        if (IsInProgress)
            return RefusalReason.Transferring;
        if (waiter is { } requester && to == state.Self.Member)
        {
            // The target is already the leader. This also answers a request that is retried because its first response was lost.
            state.Effects.Add(Effect.TransferDone(requester, ChangeOutcome.Succeeded, RefusalReason.None, state.Self));
            return RefusalReason.None;
        }

        if (Choose(to) is not { } target)
            return RefusalReason.Invalid;
        if (!HasElectorsSince(state.Now.Monotonic - state.Options.ElectionTimeoutMin))
            return RefusalReason.NoLiveMajority;

        _waiter = waiter;
        _target = target.Identity;
        _deadline = state.Now.Monotonic + state.Options.LeadershipTransferTimeout;
        return RefusalReason.None;
    }

    /// <summary>Sends <see cref="TimeoutNow"/> to the target once it has the whole log durably.</summary>
    public void Advance()
    {
        if (!IsInProgress)
            return;
        if (followers.Find(_target) is not { } target || !MayLead(target))
        {
            Complete(ChangeOutcome.Abandoned, RefusalReason.Invalid);
            return;
        }

        if (!HasElectorsSince(_deadline - state.Options.LeadershipTransferTimeout))
            return;
        if (target.Match == state.Log.Last.Index && !_timeoutNowSent)
            SendTimeoutNow(target);
    }

    /// <summary>Abandons a transfer that has timed out. Returns true if it did so in this call.</summary>
    public bool OnTick()
    {
        if (!IsInProgress || state.Now.Monotonic < _deadline)
            return false;
        Complete(ChangeOutcome.Abandoned, RefusalReason.TimedOut);
        return true;
    }

    /// <summary>
    /// Sends <see cref="TimeoutNow"/> to the best target if it has caught up. Used when the storage has stalled and the leader steps down
    /// without waiting.
    /// </summary>
    public void HandOverImmediately()
    {
        if (Choose(MemberId.None) is { } target && target.Match == state.Log.Last.Index)
            SendTimeoutNow(target);
    }

    /// <summary>
    /// Ends the transfer when leadership is lost. It has succeeded if a later term started after <see cref="TimeoutNow"/> was sent.
    /// </summary>
    public void OnLeadershipLost(Term leaderTerm)
    {
        if (IsInProgress)
            Complete(_timeoutNowSent && state.Term > leaderTerm ? ChangeOutcome.Succeeded : ChangeOutcome.Unknown, RefusalReason.None);
    }

    public LeadershipTransfer Clone(RaftState into, Followers table) => new(into, table)
    {
        _waiter = _waiter,
        _target = _target,
        _deadline = _deadline,
        _timeoutNowSent = _timeoutNowSent,
        HasSentTimeoutNowInTerm = HasSentTimeoutNowInTerm,
    };

    public void Encode(IStateWriter writer)
    {
        writer.WriteMember(_target);
        writer.Write((HasSentTimeoutNowInTerm ? 1 : 0) + (_timeoutNowSent ? 2 : 0) + (_deadline <= state.Now.Monotonic ? 4 : 0));
    }

    private static bool MayLead(Progress member) =>
        !member.IsSelf && member.Member.IsIncomingVoter && !member.Member.IsWitness && !member.IsDiverged;

    /// <summary>
    /// Returns false if too few voters have responded after a time to elect a successor. A commit quorum keeps a leader in office without
    /// them, and the transfer would then stop the group.
    /// </summary>
    private bool HasElectorsSince(TimeSpan time) => followers.Quorum.Configuration is not { HasCommitQuorum: true } configuration
        || configuration.CanElect(member => member.Identity == state.Self || followers.Find(member.Identity)!.ContactAt > time);

    private Progress? Choose(MemberId to)
    {
        Progress? best = null;
        foreach (var member in followers.All)
        {
            if (!MayLead(member) || (to != MemberId.None && member.Member.Id != to))
                continue;
            if (best is null || RankOf(member).CompareTo(RankOf(best)) > 0)
                best = member;
        }

        return best;
    }

    /// <summary>Ranks responsive members first: a member that is down may be fully caught up, but would never take over.</summary>
    private (bool IsResponsive, LogIndex Match, byte Priority) RankOf(Progress member) =>
        (IsResponsive(member), member.Match, member.Member.Priority);

    private bool IsResponsive(Progress member) => state.Now.Monotonic < member.ContactAt + state.Options.ElectionTimeoutMin;

    private void SendTimeoutNow(Progress target)
    {
        _timeoutNowSent = true;
        HasSentTimeoutNowInTerm = true;
        state.Send(target.Identity, new TimeoutNow());
    }

    private void Complete(ChangeOutcome outcome, RefusalReason reason)
    {
        if (_waiter is { } waiter)
            state.Effects.Add(Effect.TransferDone(waiter, outcome, reason, state.Leader));
        _waiter = null;
        _target = Identity.None;
        _timeoutNowSent = false;
    }
}
