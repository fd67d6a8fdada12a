using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Keeps a replica out of service after a result has contradicted the log, and carries out an operator's request to replace its state with
/// the leader's. See <see cref="AcceptanceDriver"/> for the other remedy.
/// </summary>
internal sealed class DivergenceHandler(
    IReplicaIncarnation incarnation, CommandHandler requests, ConfirmationGate gate, MembershipStatus membership) : ReplicaComponent
{
    private const string Remedy =
        "the code has changed without a new state machine version, is not deterministic, or depends on the platform. Nothing was "
        + "overwritten. Restart this node with the previous code, or call ReplaceDivergedState to take the leader's state, or "
        + "AcceptChangedResults to keep the new results.";

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly List<IActorRef> _requesters = [];
    private LogIndex _scanned;
    private bool _isDiverged;

    // False if a snapshot ends the divergence only because the replica has fallen behind.
    private bool _isRepairRequested;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    private string PlatformHint => _host.Health.Platform.Missing is var missing and not PlatformData.None
        ? $" This node lacks {NodePlatform.NameOf(missing)}. If the leader does not, try this first: {NodePlatform.RemedyFor(missing)}"
        : "";

    public override void Register(ComponentRoutes routes) => routes.On<ReplaceState>(_ => Replace(_host.Sender));

    /// <summary>Handles the state machine's report of a contradicted result.</summary>
    public void OnMismatch(MachineFailed failed)
    {
        incarnation.Step(Input.Diverged());
        if (!incarnation.Core.IsDiverged || incarnation.HasEnded)
            return;
        (_isDiverged, _scanned) = (true, incarnation.Core.AppliedIndex);
        var lead = failed.Cause is ResultMismatchException { OtherRuntime: not null } ? "Otherwise," : "Either";
        _host.Health.ReportDivergence(
            $"The replica has stopped applying at entry {failed.At}. {failed.Cause.Message} {lead} {Remedy}{PlatformHint}");
        _host.Publish(new SmrDiverged(_host.Settings.Name, failed.At.Value, _host.Settings.NodeName));
        gate.DropAll();
        requests.FailPending();
        incarnation.SendAnswers();
        Check();
    }

    /// <summary>Handles the state machine's progress. After a divergence, that can only be an installed snapshot.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        if (!_isDiverged || !applied.IsRestored)
            return;
        _isDiverged = false;
        CheckTimer.Cancel();
        _host.Health.EndDivergence();
        if (_isRepairRequested)
            _host.Health.OfProcess.OnRepaired(_host.Settings);
        _isRepairRequested = false;
        _host.Log.Info("Group {0}: the leader's snapshot at {1} has replaced the diverged state.", _host.Settings.Name, applied.UpTo);
        Answer(new AdministrationDone(true, false, "", null));
    }

    /// <summary>Called when the incarnation ends. The next one finds the divergence again if it still exists.</summary>
    public override void Stop()
    {
        if (_host.Acceptance is null)
            _host.Health.ForgetDivergence();
        Answer(new AdministrationDone(false, true, "The replica has stopped. Check its status.", null));
    }

    /// <summary>Handles <see cref="ReplaceState"/>.</summary>
    private void Replace(IActorRef requester)
    {
        if (_host.Acceptance is not null)
        {
            requester.Tell(new AdministrationDone(false, false, "This member's changed results are being accepted.", null), _host.Me);
        }
        else if (!_isDiverged)
        {
            _host.Health.OfProcess.OnRepaired(_host.Settings);
            requester.Tell(new AdministrationDone(true, false, "", null), _host.Me);
        }
        else if (incarnation.Leader is null && !incarnation.IsCopy)
        {
            const string Why = "The group has no leader whose state could be taken. Restart the members with the previous code, or call "
                + "AcceptChangedResults.";
            requester.Tell(new AdministrationDone(false, false, Why, null) { IsRetryable = true }, _host.Me);
        }
        else
        {
            _requesters.Add(requester);
            RequestReplacement();
        }
    }

    /// <summary>Runs periodically while the state is diverged.</summary>
    private void Check()
    {
        if (!_isDiverged)
            return;
        CheckTimer.Start(_host.Settings.Raft.ElectionTimeoutMax);

        // A member that does not campaign has no other way to wake a quiesced leader.
        if (incarnation.Leader is null && !incarnation.IsCopy)
            membership.SendHellos();

        // The operator's acceptance of another member's results covers this member too.
        var entries = incarnation.Core.Read(_scanned.Next, incarnation.Core.CommitIndex, int.MaxValue);
        _scanned = incarnation.Core.CommitIndex;
        foreach (var entry in entries.Span)
        {
            if (Receipt.In(entry) is { Kind: ReceiptKind.Acceptance })
                RequestReplacement();
        }
    }

    private void RequestReplacement()
    {
        _isRepairRequested = true;
        incarnation.Step(Input.ReplacementWanted());
    }

    private void Answer(AdministrationDone answer)
    {
        foreach (var requester in _requesters)
            requester.Tell(answer, _host.Me);
        _requesters.Clear();
    }
}
