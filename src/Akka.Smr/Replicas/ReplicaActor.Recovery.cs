using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Recovery;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas;

/// <content>
/// The replica's part in a recovery. A replica that must be fenced, superseded or moved to a successor ends its incarnation, reads its
/// journal again, and stores the change as a <see cref="DormantReplica"/>. So what it reports while fenced is exactly what it has stored.
/// </content>
internal sealed partial class ReplicaActor
{
    private const string StoppedState = RoleNames.Stopped;

    private DormantReplica? _dormant;

    // The change that is stored as soon as the journal has been read.
    private StorageChange? _change;

    // The successor that has addressed this replica as a member.
    private GroupId _invitedBy;

    // The log of the last incarnation.
    private SurvivorReport? _lastLog;

    /// <summary>Returns true if the replica does not run a core on what it has read from its journal.</summary>
    private bool TryBecomeDormant(StartupResult startup)
    {
        if (_change?.AppliesTo(startup.Group, startup.Fence) != true)
            _change = null;
        if (_change is null && startup is { Fence.IsSet: false, Restore: null })
            return false;

        var dormant = _dormant = new DormantReplica(
            _host, startup, _stateMachine, OnRecordWritten, (fault, detail) => EndIncarnation(fault, detail));
        _lastStatus = StatusReports.Of(dormant.Report, _settings);
        Become(message =>
        {
            if (!dormant.Receive(message))
                WithoutIncarnation(message, dormant.Stage);
        });
        dormant.ReportFence();
        ReportStoredLog(dormant.Report);
        if (startup.Restore is { } order)
            dormant.Build(order);
        else if (_change is { } change)
            dormant.Write(change);
        else
            RejoinIfDormant();
        return true;
    }

    private void OnRecordWritten(bool hasMoved)
    {
        if (hasMoved)
            Restart(TimeSpan.Zero);
        else if (_dormant is { Report: var report } dormant && _change is { } change && change.AppliesTo(report.Group, report.Fence))
            dormant.Write(change);
        else
            RejoinIfDormant();
    }

    /// <summary>Handles a message that may concern a recovery. Returns false for any other message.</summary>
    private bool OnRecoveryMessage(object message, bool isStopped)
    {
        switch (message)
        {
            case RecoveryRequest request when request.GroupName == _settings.Name:
                OnRecoveryRequest(request, isStopped);
                return true;
            case Envelope envelope:
                OnEnvelope(envelope, isStopped);
                return true;
            case GroupExists exists when exists.GroupName == _settings.Name:
                OnGroupSeen(exists.Group, isStopped);
                return true;
            case GetIdentity request when request.GroupName == _settings.Name && _dormant is { Report: { Fence.IsSet: true } report }:
                Sender.Tell(new BootstrapHello(_settings.Name, report.Self, MayBootstrap: false, report.Group), Self);
                return true;
            default:
                return false;
        }
    }

    private void OnRecoveryRequest(RecoveryRequest request, bool isStopped)
    {
        if (request.Step == RecoveryStep.Fence && !_host.Site.TakesCommands && _host.Site.Role != SiteRole.Promoting)
        {
            const string Why = "Its site is not the primary. A standby is recovered as a whole, with SiteClient.Promote.";
            Sender.Tell(Describe(isStopped) with { Fault = Why }, Self);
            return;
        }

        if (request is { Step: RecoveryStep.Fence, Round: not 0 })
            Require(new StorageChange(StorageChangeKind.Fence, request.Successor, request.Round), isStopped);
        else if (request.Step == RecoveryStep.Supersede)
            OnGroupSeen(request.Successor, isStopped);
        else if (request.Step == RecoveryStep.Found)
            _dormant?.Found(request);
        else if (request is { Step: RecoveryStep.Move, Configuration: { } target } && _host.Site.Record is { IsComplete: false } moving
            && moving.Term == (long)request.Round)
            _incarnation?.MoveTo(target);

        // A deactivated replica does not run on this node, and so does not answer.
        var report = Describe(isStopped) with { ReadsForks = true };
        if (report.Stage == SurvivorStage.Unusable && _host.Health.Fault == ReplicaFault.None)
            return;
        Sender.Tell(report with { Fault = report.Fault ?? _host.Health.Detail, MissingEvents = _host.Health.MissingEvents }, Self);
    }

    /// <summary>
    /// Handles a Raft message that no core of its group is there to receive. Only a recovery puts the storage of an earlier epoch into a
    /// successor's configuration, so a message to this storage shows that it is a member.
    /// </summary>
    private void OnEnvelope(Envelope envelope, bool isStopped)
    {
        var own = Describe(isStopped);
        if (own is { Stage: SurvivorStage.Bootstrapping } && envelope.To == own.Self.Identity && envelope.Group.Epoch > 0)
        {
            // The sender may not be in this node's list of members. It answers with the id of its group.
            Sender.Tell(new BootstrapHello(_settings.Name, own.Self, MayBootstrap: false, default), Self);
        }
        else if (envelope.Group.Succeeds(own.Group) && envelope.To == own.Self.Identity)
        {
            _invitedBy = envelope.Group;
            Require(new StorageChange(StorageChangeKind.Join, envelope.Group), isStopped);
        }
        else if ((own.Fence.IsSuperseded ? own.Group with { Epoch = own.Fence.Epoch } : own.Group) is var newest
            && newest.Succeeds(envelope.Group))
        {
            Sender.Tell(new GroupExists(_settings.Name, newest, LogIndex.Zero), Self);
        }
        else
        {
            OnGroupSeen(envelope.Group, isStopped);
        }
    }

    /// <summary>Stops permanently if the group is a successor. A replica without data instead waits to be added.</summary>
    private void OnGroupSeen(GroupId group, bool isStopped = false)
    {
        if (Describe(isStopped) is var own && group.Succeeds(own.Group))
        {
            var keepsData = own.HasData && !IsCopyLeftByPromotion(own);
            Require(new StorageChange(keepsData ? StorageChangeKind.Supersede : StorageChangeKind.Join, group), isStopped);
        }
    }

    private void Require(StorageChange change, bool isStopped)
    {
        var own = Describe(isStopped);
        if (!change.Overrides(_change) || own.Stage == SurvivorStage.Unusable
            || (own.Group != default && !change.AppliesTo(own.Group, own.Fence)))
            return;
        _change = change;

        // The delay lets a write that the incarnation has started reach the journal before it is read.
        if (_incarnation is not null || _dormant is { IsBuilding: true } || own.Stage == SurvivorStage.Stopped)
            Restart(own.HasData ? _settings.JournalRestartInterval : _settings.IntroductionInterval);
        else if (_dormant is { IsWriting: false } dormant)
            dormant.Write(change);
    }

    private void Restart(TimeSpan delay)
    {
        ReleaseIncarnation();
        _host.Health.Recover();
        var restart = ReplicaSignals.RestartIncarnation.Instance;
        _host.Timers.StartSingleTimer(restart, restart, delay);
        Become(BackingOff);
    }

    private SurvivorReport Describe(bool isStopped)
    {
        if (_incarnation is { } incarnation)
            return SurvivorReports.Of(incarnation.Core, _host) with { Gap = incarnation.IndexGap, CommitIndex = incarnation.Floor.Value };
        if (_dormant is { } dormant)
            return dormant.Report;
        if (_startup is { IsBootstrapping: true } startup)
            return new SurvivorReport(_host.MemberEntryOf(startup.Self), SurvivorStage.Bootstrapping);
        if (!isStopped || _host.Timers.IsTimerActive(ReplicaSignals.RestartIncarnation.Instance))
            return new SurvivorReport(_host.MemberEntryOf(new Identity(_host.Member, default)), SurvivorStage.Starting);
        return _lastLog is { } log
            && _host.Health.Fault is not (ReplicaFault.None or ReplicaFault.StorageDamaged or ReplicaFault.Quarantined)
            ? log with { Stage = SurvivorStage.Stopped }
            : new SurvivorReport(_host.MemberEntryOf(new Identity(_host.Member, default)), SurvivorStage.Unusable);
    }
}
