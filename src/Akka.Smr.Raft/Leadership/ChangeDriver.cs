using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Drives a membership change (§4.3). Changes run one at a time. Each configuration is appended only after the previous one is committed,
/// and none before the leader has committed in its term (§4.1). All state except the waiters is in the log, so a new leader resumes the
/// change of its predecessor. While learners are catching up, the change is not final: a new request replaces the pending one, and the
/// earlier waiters keep waiting if the new request includes their change.
/// </summary>
internal sealed class ChangeDriver(RaftState state, Followers followers)
{
    private readonly List<long> _waiters = [];

    /// <summary>Starts a change and outputs its first configuration, or returns the reason for refusing it.</summary>
    public RefusalReason Start(long waiter, MembershipIntent intent, bool force, bool hasCommittedInTerm, out Configuration? next)
    {
        next = null;
        var current = state.Configurations.Latest!;
        if (!hasCommittedInTerm)
            return RefusalReason.TermNotCommitted;

        if (state.Configurations.LatestIndex > state.Commit || current.IsJoint)
            return RefusalReason.ChangeInProgress;
        if (!MembershipChange.IsValid(current, intent, state.Options.MaxWitnesses) || !VersionRule.Allows(intent, state, followers))
            return RefusalReason.Invalid;
        if (!force && LiveMajorityRule.Check(intent, state, followers) is not RefusalReason.None and var refusal)
            return refusal;

        if (current.Intent is { } waiting && !MembershipChange.Includes(current, intent, waiting))
            Complete(ChangeOutcome.Abandoned, RefusalReason.None);
        _waiters.Add(waiter);
        next = MembershipChange.FirstConfiguration(current, intent);
        return RefusalReason.None;
    }

    /// <summary>
    /// Restarts catch-up for every learner that is to be promoted. Having caught up earlier does not show that a learner is still alive,
    /// and as a voter it may be needed for every quorum (§4.2.1).
    /// </summary>
    public void RestartCatchUp()
    {
        if (state.Configurations.Latest is not { IsJoint: false, Intent: { } intent })
            return;
        foreach (var member in followers.All)
        {
            if (MembershipChange.IsToBePromoted(member.Member, intent))
                member.CatchUp = new CatchUp(state.Log.Last.Index, state.Now.Monotonic);
        }
    }

    /// <summary>Returns the next configuration of the change, or null if none is due.</summary>
    public Configuration? Next(bool hasCommittedInTerm)
    {
        var current = state.Configurations.Latest!;
        if (!hasCommittedInTerm || state.Configurations.LatestIndex > state.Commit)
            return null;
        if (current.IsJoint)
            return MembershipChange.LeaveJoint(current);
        if (current.Intent is { } intent)
        {
            var isReady = HaveCaughtUp(intent) && LiveMajorityRule.StillHolds(intent, state, followers);
            return isReady ? MembershipChange.Joint(current, intent) : null;
        }

        Complete(ChangeOutcome.Succeeded, RefusalReason.None);
        return null;
    }

    /// <summary>True if the leader has removed itself from the voters and that change is complete (§4.2.2).</summary>
    public bool HasRemovedLeader() =>
        state.Configurations.LatestIndex <= state.Commit && state.Configurations.Latest is { IsJoint: false }
            && state.Own is not { IsVoter: true };

    public void OnLeadershipLost() => Complete(ChangeOutcome.Unknown, RefusalReason.NotLeader);

    public ChangeDriver Clone(RaftState into, Followers table)
    {
        var clone = new ChangeDriver(into, table);
        clone._waiters.AddRange(_waiters);
        return clone;
    }

    public void Encode(IStateWriter writer)
    {
        writer.Write(_waiters.Count);
        foreach (var waiter in _waiters)
            writer.Write(waiter);
    }

    private bool HaveCaughtUp(MembershipIntent intent)
    {
        foreach (var member in followers.All)
        {
            if (MembershipChange.IsToBePromoted(member.Member, intent) && !member.CatchUp.IsDone)
                return false;
        }

        return true;
    }

    private void Complete(ChangeOutcome outcome, RefusalReason reason)
    {
        foreach (var waiter in _waiters)
            state.Effects.Add(Effect.ChangeDone(waiter, outcome, reason, state.Leader));
        _waiters.Clear();
    }
}
