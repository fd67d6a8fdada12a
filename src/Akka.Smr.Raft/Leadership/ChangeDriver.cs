using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Raft.Leadership;

/// <summary>
/// Carries a change of membership through (§4.3): one at a time, each configuration only when the one before is committed, and
/// none before the leader has committed in its term (§4.1). All it goes by stands in the log, so a new leader goes on where
/// the old one fell; only who waits for the outcome is its own. While learners are caught up nothing is decided yet: what is asked for
/// then takes the place of what was, and whoever waits for a part of it goes on waiting.
/// </summary>
internal sealed class ChangeDriver(RaftState state, Followers followers)
{
    private readonly List<long> _waiters = [];

    /// <summary>The first configuration of a change, or the reason why there is none.</summary>
    public RefusalReason Begin(long waiter, MembershipIntent intent, bool force, bool hasCommittedInTerm, out Configuration? next)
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
            End(ChangeOutcome.Abandoned, RefusalReason.None);
        _waiters.Add(waiter);
        next = MembershipChange.Begin(current, intent);
        return RefusalReason.None;
    }

    /// <summary>
    /// Whoever is to be promoted has to catch up from now on: that a learner kept up once says nothing of whether it lives, and as a
    /// voter it may be needed for everything (§4.2.1).
    /// </summary>
    public void Await()
    {
        if (state.Configurations.Latest is not { IsJoint: false, Intent: { } intent })
            return;
        foreach (var member in followers.All)
        {
            if (MembershipChange.IsToBePromoted(member.Member, intent))
                member.CatchUp = new CatchUp(state.Log.Last.Index, state.Now.Monotonic);
        }
    }

    /// <summary>The next configuration on the way, if it is its time.</summary>
    public Configuration? Next(bool hasCommittedInTerm)
    {
        var current = state.Configurations.Latest!;
        if (!hasCommittedInTerm || state.Configurations.LatestIndex > state.Commit)
            return null;
        if (current.IsJoint)
            return MembershipChange.Leave(current);
        if (current.Intent is { } intent)
        {
            var isReady = HaveCaughtUp(intent) && LiveMajorityRule.StillHolds(intent, state, followers);
            return isReady ? MembershipChange.Joint(current, intent) : null;
        }

        End(ChangeOutcome.Succeeded, RefusalReason.None);
        return null;
    }

    /// <summary>Whether the leader has led itself out of the configuration, and all is done (§4.2.2).</summary>
    public bool HasRemovedLeader() =>
        state.Configurations.LatestIndex <= state.Commit && state.Configurations.Latest is { IsJoint: false } && state.Own is not { IsVoter: true };

    public void OnLeft() => End(ChangeOutcome.Unknown, RefusalReason.NotLeader);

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

    private void End(ChangeOutcome outcome, RefusalReason reason)
    {
        foreach (var waiter in _waiters)
            state.Effects.Add(Effect.ChangeDone(waiter, outcome, reason, state.Leader));
        _waiters.Clear();
    }
}
