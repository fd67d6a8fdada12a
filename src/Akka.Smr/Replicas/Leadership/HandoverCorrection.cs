using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Leadership;

/// <summary>
/// Passes leadership on if this replica was handed it while it was replaying. A leader whose storage stalls, whose state machine stops or
/// that has removed itself cannot wait for a <see cref="NextLeaderSurvey"/>, so its core chooses by the stored log alone.
/// </summary>
internal sealed class HandoverCorrection(IReplicaIncarnation incarnation, NextLeaderSurvey nextLeaders) : ReplicaComponent
{
    // The term that the last handover has started; zero once this replica has applied its log in that term.
    private Term _term;
    private bool _isSearching;

    private bool IsDue => incarnation is { Role: RoleKind.Leader, HasEnded: false } && incarnation.Core.Term == _term;

    /// <summary>Called when the leader of a term has asked this replica to take over.</summary>
    public void OnHandedOver(Term term) => _term = term.Next;

    /// <summary>Called when this replica leads, and has applied the entries of earlier terms.</summary>
    public override void OnLeaderReady() => _term = Term.Zero;

    /// <summary>Called at the core's deadlines. A replica that accepts changed results must lead although its log is not applied.</summary>
    public void Check()
    {
        if (!IsDue || _isSearching || incarnation.Host.Acceptance is not null || !LogLag.IsReplaying(incarnation))
            return;
        _isSearching = true;
        nextLeaders.Find("", isOnlyChoice: false, fit =>
        {
            _isSearching = false;
            if (fit is not null && IsDue && LogLag.IsReplaying(incarnation))
                incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), MemberNames.IdOf(fit)));
        });
    }
}
