using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Receipts;

/// <summary>
/// Makes the results of this diverged member those of the group. A new incarnation replays the log without comparing, becomes the leader
/// and logs the acceptance. It serves nothing until then. All other members then install its snapshot. They cannot simply replay too,
/// because their own snapshots contain the earlier results of different entries.
/// </summary>
internal sealed class AcceptanceDriver(IReplicaIncarnation incarnation, ReceiptWriter writer) : ReplicaComponent
{
    // The number of election timeouts for which the member tries to become the leader.
    private const int MaxAttempts = 10;

    private readonly ReplicaContext _host = incarnation.Host;
    private Term _loggedIn;
    private int _attempts;

    // Once the acceptance is applied: its requester, and the index that a snapshot must reach before the reply.
    private (IActorRef Requester, LogIndex Index)? _unsaved;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override void Register(ComponentRoutes routes) => routes.On<AcceptResults>(_ => Accept(_host.Sender));

    public override void OnStarted() => Check();

    /// <summary>Handles the state machine's progress.</summary>
    public void OnApplied(EntriesApplied applied)
    {
        if (_host.Acceptance is not { } acceptance)
            return;
        if (applied.IsAccepting)
        {
            LogOnce();
            return;
        }

        (_host.Acceptance, _unsaved) = (null, (acceptance.Requester, applied.UpTo));
        _host.Health.EndDivergence();
        _host.Health.OfProcess.OnRepaired(_host.Settings);
        _host.Log.Warning(
            "Group {0}: the changed results of member {1} replace the recorded ones up to entry {2}, as an operator has requested.",
            _host.Settings.Name, _host.Settings.NodeName, applied.UpTo);
        incarnation.Step(Input.SnapshotWanted());
    }

    /// <summary>Fails a pending acceptance, because the replay cannot continue. Returns true if that has ended the incarnation.</summary>
    public bool OnMachineFailed(MachineFailed failed)
    {
        if (_host.Acceptance is null)
            return false;
        var why = $"Member {_host.Settings.NodeName} cannot apply entry {failed.At}, so it has no result to accept. "
            + $"{failed.Cause.Message} Deploy code that can apply the entry.";
        Reject(why);
        if (failed.Cause is not ResultMismatchException)
            return false;

        // This state machine would not compare results even after a snapshot has replaced its state.
        Restart($"The changed results were not accepted. {why}");
        return true;
    }

    /// <summary>Called when the incarnation ends.</summary>
    public override void Stop() => Finish(new AdministrationDone(
        false, true, "The replica has stopped before it could save the accepted state. Repeat the call if it reports Diverged.", null));

    /// <summary>Handles <see cref="AcceptResults"/>.</summary>
    private void Accept(IActorRef requester)
    {
        var name = _host.Settings.NodeName;
        var refusal = _host.Acceptance is not null ? $"The results of member {name} are already being accepted."
            : !incarnation.Core.IsDiverged ? $"Member {name} has not diverged. Choose a member whose status reports the fault Diverged."
            : incarnation.Core.Configuration?.Find(incarnation.Self) is not { IsVoter: true }
                ? $"Member {name} cannot become the leader. Choose a diverged voter."
            : null;
        if (refusal is not null)
        {
            requester.Tell(new AdministrationDone(false, false, refusal, null), _host.Me);
            return;
        }

        _host.Acceptance = new Acceptance((long)_host.Random.NextULong(), requester);
        Restart("An operator has accepted this member's changed results. It replays its log and then becomes the leader.");
    }

    /// <summary>Called when the incarnation starts, and then periodically until the acceptance is complete.</summary>
    private void Check()
    {
        if (_host.Acceptance is null && _unsaved is null)
            return;
        CheckTimer.Start(_host.Settings.Raft.ElectionTimeoutMax);
        if (_unsaved is var (_, index))
        {
            if (incarnation.Core.SnapshotId.Index < index)
                incarnation.Step(Input.SnapshotWanted());
            else
                Finish(new AdministrationDone(true, false, "", null));
        }
        else if (incarnation.Role == RoleKind.Leader)
        {
            LogOnce();
        }
        else if (incarnation.Core.CommitIndex.Value - incarnation.Core.AppliedIndex.Value < _host.Settings.Raft.MaxApplyingEntries)
        {
            // A long replay does not count against the attempts.
            SeekLeadership();
        }
    }

    private void LogOnce()
    {
        if (incarnation.Role == RoleKind.Leader && _loggedIn != incarnation.Core.Term
            && writer.TryLog(Receipt.Encode(ReceiptKind.Acceptance, _host.Acceptance!.Id)))
            _loggedIn = incarnation.Core.Term;
    }

    private void SeekLeadership()
    {
        if (++_attempts <= MaxAttempts)
        {
            // The leader's reply goes to this replica, which ignores it.
            if (incarnation.Leader is not null)
                _host.Peers.Tell(incarnation.Core.Leader, new TransferLeadership(_host.Settings.NodeName), _host.Me);
            return;
        }

        var why = $"Member {_host.Settings.NodeName} did not become the leader. Make sure that a majority of the members is running, and "
            + "choose the diverged voter with the highest LastLogIndex.";
        Reject(why);
        Restart($"The changed results were not accepted. {why}");
    }

    private void Reject(string why)
    {
        _host.Acceptance!.Requester.Tell(new AdministrationDone(false, _loggedIn > Term.Zero, why, null), _host.Me);
        _host.Acceptance = null;
    }

    private void Restart(string detail)
    {
        _host.Health.ReportDivergence(detail);
        _host.RestartsOnRequest = true;
        incarnation.End(ReplicaFault.Diverged, detail);
    }

    private void Finish(AdministrationDone answer)
    {
        _unsaved?.Requester.Tell(answer, _host.Me);
        _unsaved = null;
    }
}
