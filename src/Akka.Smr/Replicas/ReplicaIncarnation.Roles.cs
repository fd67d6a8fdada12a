using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Tables;
using Akka.Smr.StateMachines.Watchdog;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas;

/// <summary>The actor's behaviours, one per Raft role, which dispatch each message to a component.</summary>
internal sealed partial class ReplicaIncarnation
{
    public ForkHistory Forks { get; private set; } = ForkHistory.None;

    private void Become(RoleKind role)
    {
        Role = role;
        switch (role)
        {
            case RoleKind.Leader:
                Host.Context.Become(AsLeader);
                break;
            case RoleKind.Follower or RoleKind.PreCandidate or RoleKind.Candidate:
                Host.Context.Become(AsNonLeader);
                break;
            case RoleKind.Halted:
                break;
            default:
                throw new InvalidOperationException($"The replica has no behaviour for the role {role}.");
        }
    }

    private bool IsOurs(string group) => group == Host.Settings.Name;

    private void AsLeader(object message)
    {
        switch (message)
        {
            case ChangeMembership change:
                MemberChanges.Start(change);
                break;
            case ChangeLease change:
                MemberChanges.Start(change);
                break;
            case ChangeSessions change:
                MemberChanges.Start(change);
                break;
            case ReplicaSignals.PendingAddition adding:
                MemberChanges.RequestIdentity(adding);
                break;
            case BootstrapHello hello when IsOurs(hello.GroupName):
                Membership.OnHello(hello);
                MemberChanges.OnHello(hello);
                break;
            case TransferLeadership when Requests.Decisions.IsUnresponsive:
                // The next leader would get the retries of a stuck command before its failure is logged.
                Host.Sender.Tell(
                    new AdministrationDone(false, false, "A command handler is running.", null) { IsRetryable = true }, Host.Me);
                break;
            case TransferLeadership transfer:
                Transfer(transfer, Host.Sender);
                break;
            case ResumeScheduledWork:
                ScheduledWork.Resume(Host.Sender);
                break;
            case PrepareToLeave:
                Host.IsLeaving = true;
                TransferBeforeShutdown(Host.Sender);
                break;
            case DisassociatedEvent lost:
                Requests.Admission.MarkOutdated(Host.Peers.MemberAt(lost.RemoteAddress));
                break;
            default:
                OnCommonMessage(message);
                break;
        }
    }

    private void AsNonLeader(object message)
    {
        switch (message)
        {
            case DisassociatedEvent lost:
                LeaderFailureDetector.OnConnectionLost(lost.RemoteAddress);
                break;
            case ReplicaSignals.HintDue hint:
                LeaderFailureDetector.OnHintDue(hint);
                break;
            case BootstrapHello hello when IsOurs(hello.GroupName):
                Membership.OnHello(hello);
                break;
            case ChangeMembership or ChangeLease or ChangeSessions or TransferLeadership or ResumeScheduledWork:
                AdminRequests.RedirectToLeader();
                break;
            case PrepareToLeave:
                Host.IsLeaving = true;
                Host.Sender.Tell(ReadyToLeave.Instance, Host.Me);
                break;
            default:
                OnCommonMessage(message);
                break;
        }
    }

    /// <summary>Handles the messages that are common to all roles, the most frequent first.</summary>
    private void OnCommonMessage(object message)
    {
        if (Host.Health.Divergence is not null && Divergence.TryRefuse(message))
            return;
        switch (message)
        {
            case Envelope envelope:
                OnRaftMessage(envelope);
                break;
            case RecordWritten written when IsFrom(Journal):
                Writer.OnWritten(written.Number);
                break;
            case EntriesApplied applied when IsFrom(Machine):
                OnEntriesApplied(applied);
                break;
            case CommandBatch batch:
                Requests.OnBatch(batch);
                break;
            case CommandsDecided decided when IsFrom(Machine):
                Requests.Decisions.OnDecided(decided);
                break;
            case QueryBatch batch when Tables.AreUnusable:
                Host.Replies.RefuseAll(batch.Requests);
                break;
            case QueryBatch batch:
                Requests.Queries.OnBatch(batch);
                break;
            case QueriesRun run when IsFrom(Machine):
                Requests.Queries.Answer(run);
                break;
            case ReplicaSignals.Flush:
                Requests.Flush();
                break;
            case ReplicaSignals.DeadlineDue:
                Requests.Decisions.KeepAwake();
                Step(Input.TimerFired());
                Log.CheckFollowers();
                LeaderZone.OnCoreActive();
                Handover.Check();
                break;
            case ReplicaSignals.TimerDue:
                ScheduledWork.TimerDue();
                break;
            case ReplicaSignals.CheckJournalStall:
                Writer.CheckForStall();
                break;
            case ReplicaSignals.RecordCommit:
                Step(Input.CommitRecordWanted());
                break;
            case ILocalMessage local when IsFrom(Journal) || IsFrom(Machine) || IsFrom(Store) || Feed.IsFrom(Host.Sender):
                OnChildMessage(local);
                break;
            default:
                OnInfrequentMessage(message);
                break;
        }
    }

    private void OnChildMessage(ILocalMessage message)
    {
        switch (message)
        {
            case SnapshotStored stored when IsFrom(Store):
                Confirmations.OnSnapshotStored(stored.Snapshot);
                break;
            case ChunksStored stored when Feed.IsFrom(Host.Sender):
                if (!Tables.OnChunksStored(stored))
                    Feed.ChunksStored(stored);
                break;
            case EventsMissing missing when Feed.IsFrom(Host.Sender):
                Host.Health.MissingEvents = missing.Count;
                break;
            case EventsCounted when Feed.IsFrom(Host.Sender):
                Feed.OnEventsCounted();
                break;
            case GetPeerReplicas when Feed.IsFrom(Host.Sender):
                Feed.SendPeerReplicas();
                break;
            case SnapshotNotStored failed when IsFrom(Store):
                Snapshots.OnNotStored(failed);
                break;
            case SnapshotSent sent when IsFrom(Store):
                Fetches.OnSnapshotSent(sent);
                Snapshots.OnSent(sent);
                break;
            case SnapshotStagedHere staged when IsFrom(Store):
                // A promotion relies on the state that the snapshot would replace.
                if (Host.Site.Role != SiteRole.Promoting || !IsCopy || Core.Leader != Raft.Membership.Identity.None)
                    Tables.OnStaged(staged.Transfer);
                break;
            case JournalGrown when IsFrom(Journal):
                Step(Input.SnapshotWanted());
                break;
            case JournalFailed failed when IsFrom(Journal):
                Writer.OnJournalFailed(failed.Detail);
                break;
            case JournalCorrupt damaged when IsFrom(Journal):
                End(ReplicaFault.StorageDamaged, damaged.Detail);
                break;
            case MachineStarted started when IsFrom(Machine):
                var hasChanged = started.Version != Versions.ActiveVersion || started.AwaitsBackup
                    || started.Forks.LastGap != IndexGap;
                _handled = started.Handled;
                Requests.Switch.CanDecide = started.CanDecide;
                Forks = started.Forks;
                if (!started.AwaitsBackup)
                    Restoring.Finish();
                Feed.OnMachineStarted(started);
                Tables.OnMachineStarted(started);
                Versions.OnVersionReport(started);
                Requests.Admission.SetReader(started.Reader);
                if (hasChanged)
                    Host.Replies.NotifyLocalProxy(Describe());
                break;
            case MachineFailed failed when IsFrom(Machine):
                OnMachineFailed(failed);
                break;
            case HandlerStuck stuck when IsFrom(Machine):
                StuckHandlers.OnStuck(stuck);
                break;
            case HandlerReturned when IsFrom(Machine):
                StuckHandlers.OnReturned();
                break;
            case UpgradeTried tried when IsFrom(Machine):
                Versions.OnTried(tried);
                Requests.Admission.ProposeAgain();
                break;
            case SerializationLossFound found when IsFrom(Machine):
                Host.Health.ReportLoss(found.Report);
                break;
            case BackupAwaited awaited when IsFrom(Machine):
                Restoring.OnProgress(awaited);
                break;
            case ScheduledWorkBlocked blocked when IsFrom(Machine) && Requests.Decisions.IsActive:
                Host.Health.BlockedWork = blocked.Reason;
                break;
            case ScheduledWorkChanged update when IsFrom(Machine):
                ScheduledWork.OnUpdate(update);
                break;
            case DigestReached reached when IsFrom(Machine):
                Digests.OnDigestReached(reached);
                break;
            default:
                // Any other message is from an incarnation that has ended.
                Tables.Receive(message);
                break;
        }
    }

    private bool IsFrom(IActorRef child) => Host.Sender.Equals(child);

    private void OnRaftMessage(Envelope envelope)
    {
        if (envelope.Group != Core.Group)
        {
            OnForeignGroupMessage(envelope);
            return;
        }

        if (!AdmitSender(envelope.From))
            return;
        Quiescence.OnMessage(envelope);
        if (envelope.Body is Raft.Messages.TimeoutNow)
            Handover.OnHandedOver(envelope.Term);
        var dropped = Core.DroppedMessages;
        Step(Input.Received(envelope));
        if (HasEnded)
            return;

        // This must follow the step, because a leader's first message is what makes it the known leader.
        if (envelope.From == Core.Leader)
            LeaderFailureDetector.OnLeaderMessage();
        if (Core.DroppedMessages > dropped)
            Host.Metrics.Drop("protocol");
        Membership.NotifyIfRemoved(envelope);
        Requests.Admission.ProposeAgain();
    }

    /// <summary>
    /// Handles a message from another group with the same name. An unknown sender is ignored, because cluster nodes are probed separately;
    /// see <see cref="DuplicateGroups"/>. A sender that is in this group's configuration proves that there are two groups.
    /// </summary>
    private void OnForeignGroupMessage(Envelope envelope)
    {
        if (envelope.Group.Id == Core.Group.Id)
        {
            // Another epoch: one of the two groups has replaced the other.
            _unhandled(envelope);
            return;
        }

        if (Core.Configuration?.Find(envelope.From) is null)
        {
            Host.Metrics.Drop("foreign-group");
            Step(Input.Received(envelope));
            return;
        }

        DuplicateGroups.Stop(Host.Peers.NameOf(envelope.From.Member), Host.Peers.AddressOf(envelope.From), envelope.Group, Core.Group);
    }

    private void OnEntriesApplied(EntriesApplied applied)
    {
        Requests.OnApplied(applied);
        Host.FaultsInARow = 0;
        ReceiptWriter.Record(applied);
        Writer.RecordCommitLater();
        Step(Input.Applied(applied.UpTo));
        if (applied.ScheduledWork is { } update && !HasEnded)
            ScheduledWork.OnUpdate(update);
        if (!HasEnded)
            OnResults(applied);
        Follower.Report();
    }

    private void OnMachineFailed(MachineFailed failed)
    {
        if (Accepting.OnMachineFailed(failed))
            return;
        switch (failed.Cause)
        {
            case ResultMismatchException:
                Divergence.OnMismatch(failed);
                break;
            case TableFileException unreadable:
                Tables.Fail(unreadable.Message, unreadable.IsCorrupt);
                break;
            case CorruptSnapshotException corruption:
                End(ReplicaFault.StorageDamaged, corruption.Message);
                break;
            case UnknownVersionException unknown:
                // The log determines the version. Continuing would apply commands differently from the other replicas.
                End(ReplicaFault.MachineFailed,
                    $"This node can't run the state machine of its group: {unknown.Message} Install a version that can, and start the node "
                    + $"again: nothing is lost.", isPermanent: true);
                break;
            case UnknownCommandException unknown:
                // Skipping the command would yield wrong replies, and a new incarnation of the same version would stop at the same entry.
                End(
                    ReplicaFault.MachineFailed,
                    $"Entry {failed.At} of the log holds a command that this version of the state machine can't run: {unknown.Message} "
                    + $"Install a version that knows it, and start the node again: nothing is lost. "
                    + $"A type or its handler may be removed only once every member has a snapshot that covers its last use.",
                    isPermanent: true);
                break;
            default:
                Host.TrustsCheckpoints &= !failed.IsCausedByCheckpoint;
                End(ReplicaFault.MachineFailed, $"The state machine failed at entry {failed.At}: {failed.Cause.Message}");
                break;
        }
    }
}
