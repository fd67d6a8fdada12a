using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Snapshots;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas;

/// <summary>The actor's behaviours, one per Raft role, which dispatch each message to a component.</summary>
internal sealed partial class ReplicaIncarnation
{
    private void Become(RoleKind role)
    {
        Role = role;
        switch (role)
        {
            case RoleKind.Leader:
                Host.Context.Become(AsLeader);
                break;
            case RoleKind.Follower or RoleKind.PreCandidate or RoleKind.Candidate:
                Host.Context.Become(AsOther);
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
                MemberChanges.Begin(change);
                break;
            case ChangeLease change:
                MemberChanges.Begin(change);
                break;
            case ChangeSessions change:
                MemberChanges.Begin(change);
                break;
            case ReplicaSignals.StillAdding adding:
                MemberChanges.AskWhoItIs(adding);
                break;
            case BootstrapHello introduction when IsOurs(introduction.GroupName):
                Standing.Answer(introduction);
                MemberChanges.Hear(introduction);
                break;
            case TransferLeadership transfer:
                Operators.Transfer(transfer);
                break;
            case ResumeScheduledWork:
                Agenda.Release(Host.Sender);
                break;
            case PrepareToLeave:
                Operators.HandOver();
                break;
            case DisassociatedEvent lost:
                Requests.Gate.Doubt(Host.Book.MemberAt(lost.RemoteAddress));
                break;
            default:
                Any(message);
                break;
        }
    }

    private void AsOther(object message)
    {
        switch (message)
        {
            case DisassociatedEvent lost:
                LeaderWatch.ConnectionLost(lost.RemoteAddress);
                break;
            case ReplicaSignals.HintDue hint:
                LeaderWatch.Hint(hint);
                break;
            case BootstrapHello introduction when IsOurs(introduction.GroupName):
                Standing.Answer(introduction);
                break;
            case ChangeMembership or ChangeLease or ChangeSessions or TransferLeadership or ResumeScheduledWork:
                Operators.SendOn();
                break;
            case PrepareToLeave:
                Host.Sender.Tell(ReadyToLeave.Instance, Host.Me);
                break;
            default:
                Any(message);
                break;
        }
    }

    /// <summary>Handles the messages that are common to all roles, the most frequent first.</summary>
    private void Any(object message)
    {
        switch (message)
        {
            case Envelope envelope:
                Hear(envelope);
                break;
            case RecordWritten written when IsFrom(Journal):
                Writer.Written(written.Number);
                break;
            case EntriesApplied applied when IsFrom(Machine):
                Applied(applied);
                break;
            case CommandBatch batch:
                Requests.Take(batch);
                break;
            case QueryBatch batch:
                Requests.Queries.Take(batch);
                break;
            case QueriesRun run when IsFrom(Machine):
                Requests.Queries.Answer(run);
                break;
            case ReplicaSignals.Flush:
                Requests.Flush();
                break;
            case ReplicaSignals.DeadlineDue:
                Step(Input.TimerFired());
                break;
            case ReplicaSignals.TimerDue:
                Agenda.TimerDue();
                break;
            case ReplicaSignals.WatchJournal:
                Writer.Look();
                break;
            case ILocalMessage local when IsFrom(Journal) || IsFrom(Machine) || IsFrom(Store) || Feed.IsFrom(Host.Sender):
                FromChild(local);
                break;
            default:
                Seldom(message);
                break;
        }
    }

    private void FromChild(ILocalMessage message)
    {
        switch (message)
        {
            case SnapshotStored stored when IsFrom(Store):
                Feed.SnapshotStored(stored.Snapshot);
                break;
            case ChunksStored stored when Feed.IsFrom(Host.Sender):
                Feed.ChunksStored(stored);
                break;
            case EventsMissing missing when Feed.IsFrom(Host.Sender):
                Host.Health.MissingEvents = missing.Count;
                break;
            case EventsCounted when Feed.IsFrom(Host.Sender):
                Feed.Counted();
                break;
            case GetPeerReplicas when Feed.IsFrom(Host.Sender):
                Feed.SayWhoElse();
                break;
            case SnapshotNotStored failed when IsFrom(Store):
                Snapshots.Failed(failed);
                break;
            case SnapshotSent sent when IsFrom(Store):
                Snapshots.Sent(sent);
                break;
            case SnapshotStagedHere staged when IsFrom(Store):
                Step(Input.SnapshotStaged(staged.Transfer));
                break;
            case JournalGrown when IsFrom(Journal):
                Step(Input.SnapshotWanted());
                break;
            case JournalFailed failed when IsFrom(Journal):
                Writer.Ended(failed.Detail);
                break;
            case JournalDamaged damaged when IsFrom(Journal):
                End(ReplicaFault.StorageDamaged, damaged.Detail);
                break;
            case MachineStarted started when IsFrom(Machine):
                var isAnother = started.Version != Versions.InForce || started.AwaitsBackup || started.Lost != Requests.Queries.Lost;
                _handled = started.Handled;
                Requests.Queries.Lost = started.Lost;
                if (!started.AwaitsBackup)
                    Restoring.End();
                Versions.Hear(started);
                Requests.Gate.ReadBy(started.Reader);
                if (isAnother)
                    Host.Answers.TellNeighbour(Describe());
                break;
            case MachineFailed failed when IsFrom(Machine):
                MachineEnded(failed);
                break;
            case BackupAwaited awaited when IsFrom(Machine):
                Restoring.Hear(awaited);
                break;
            case ScheduledWorkChanged news when IsFrom(Machine):
                Agenda.Hear(news);
                break;
            case DigestReached reached when IsFrom(Machine):
                Digests.Reached(reached);
                break;
            default:
                // A message from an incarnation that has ended.
                break;
        }
    }

    private void Seldom(object message)
    {
        switch (message)
        {
            case SnapshotChunk or SnapshotChunkReceived:
                Snapshots.Hear((ISmrMessage)message);
                break;
            case ReadEvents question:
                Feed.Read(question);
                break;
            case AwaitIndex question:
                Requests.Queries.Progress.Take(question);
                break;
            case ReplicaSignals.WaitedEnough waited:
                Requests.Queries.Progress.TimeIsUp(waited.Asker, waited.Question);
                break;
            case ReplicaSignals.TrimFeed:
                Feed.Trim();
                break;
            case GetStatus:
                var status = StatusReports.Of(Core, Host.Settings) with { StateMachineVersion = Versions.InForce, IsCountingEvents = Feed.IsCounting };
                Host.Sender.Tell(StatusReports.Report(status, Host.Health, Role.ToString(), Leader?.LeaderName, isRunning: true), Host.Me);
                break;
            case DescribeGroup question when IsOurs(question.Group):
                Host.Sender.Tell(Describe(), Host.Me);
                break;
            case DemandSnapshot:
                Snapshots.Demand();
                break;
            case GetDigest when IsWitness:
                Host.Sender.Tell(new AdministrationDone(false, false, $"{Host.Settings.NodeName} is a witness: it has no state.", null), Host.Me);
                break;
            case GetDigest:
                Machine.Tell(new ComputeDigest(Host.Sender), Host.Me);
                break;
            case GetLog question:
                Operators.DescribeLog(question);
                break;
            case PastQuery question:
                Past.Take(question);
                break;
            case PastAnswered answer:
                Past.Answered(answer);
                break;
            case DigestReport report:
                Digests.Hear(report);
                break;
            case CheckCommandSupport question:
                Requests.Gate.Try(question);
                break;
            case CommandSupportResponse answer:
                Requests.Gate.Hear(answer);
                break;
            case GetSupportedVersion question:
                Versions.Answer(question);
                break;
            case VersionKnown answer:
                Versions.Hear(answer);
                break;
            case ReadBackup question:
                Backups.Read(question);
                break;
            case ReplicaSignals.GoOnRestoring:
                Restoring.Look();
                break;
            case ReplicaSignals.LookAtVersions:
                Versions.Look();
                break;
            case GetIdentity question when IsOurs(question.GroupName):
                Host.Sender.Tell(Standing.Introduce(), Host.Me);
                break;
            case GroupExists exists when IsOurs(exists.GroupName):
                Standing.HearOfRemoval(exists);
                break;
            case LeaderIsGone gone:
                LeaderWatch.Gone(gone.Term);
                break;
            case ReplicaSignals.LookForLeader:
                Standing.LookForLeader();
                break;
            case ReplicaSignals.CorrectAddresses:
                MemberChanges.CorrectAddresses();
                break;
            case ReplicaSignals.AgreeOnSessions:
                MemberChanges.AgreeOnSessions();
                break;
            case WatchLeaders:
                Host.Answers.Follow(Host.Sender, Leader);
                break;
            default:
                _unheard(message);
                break;
        }
    }

    private bool IsFrom(IActorRef child) => Host.Sender.Equals(child);

    private void Hear(Envelope envelope)
    {
        if (envelope.Group != Core.Group)
        {
            HearForeigner(envelope);
            return;
        }

        Heard(envelope.From);
        Sleep.Hear(envelope);
        var dropped = Core.DroppedMessages;
        Step(Input.Received(envelope));
        if (HasEnded)
            return;

        // This must follow the step, because a leader's first message is what makes it the known leader.
        if (envelope.From == Core.Leader)
            LeaderWatch.Heard();
        if (Core.DroppedMessages > dropped)
            Host.Metrics.Drop("protocol");
        Standing.TellIfRemoved(envelope);
        Requests.Gate.ProposeAgain();
    }

    /// <summary>
    /// Handles a message from another group with the same name. An unknown sender is ignored, because cluster nodes are probed separately;
    /// see <see cref="OtherGroups"/>. A sender that is in this group's configuration proves that there are two groups.
    /// </summary>
    private void HearForeigner(Envelope envelope)
    {
        if (envelope.Group.Id == Core.Group.Id || Core.Configuration?.Find(envelope.From) is null)
        {
            Host.Metrics.Drop("foreign-group");
            Step(Input.Received(envelope));
            return;
        }

        OtherGroups.Stop(Host.Book.NameOf(envelope.From.Member), Host.Book.AddressOf(envelope.From), envelope.Group, Core.Group);
    }

    private void Applied(EntriesApplied applied)
    {
        Requests.Applied(applied);
        Host.FaultsInARow = 0;
        Step(Input.Applied(applied.UpTo));
        if (applied.Agenda is { } news && !HasEnded)
            Agenda.Hear(news);
        if (!HasEnded)
            Feed.Hear(applied);
    }

    private void MachineEnded(MachineFailed failed)
    {
        switch (failed.Cause)
        {
            case CorruptSnapshotException damage:
                End(ReplicaFault.StorageDamaged, damage.Message);
                break;
            case UnknownVersionException unknown:
                // The log determines the version. Continuing would apply commands differently from the other replicas.
                End(ReplicaFault.MachineFailed, $"This node can't run the state machine of its group: {unknown.Message} Install a version that can, and start the node again: nothing is lost.", isForGood: true);
                break;
            case UnknownCommandException unknown:
                // Skipping the command would yield wrong replies, and a new incarnation of the same version would stop at the same entry.
                End(
                    ReplicaFault.MachineFailed,
                    $"Entry {failed.At} of the log holds a command that this version of the state machine can't run: {unknown.Message} Install a version that knows it, and start the node again: nothing is lost. A command's handler may be removed only once every member has a snapshot that covers its last use.",
                    isForGood: true);
                break;
            default:
                Host.TrustsCheckpoints &= !failed.BlamesCheckpoint;
                End(ReplicaFault.MachineFailed, $"The state machine failed at entry {failed.At}: {failed.Cause.Message}");
                break;
        }
    }

    /// <summary>Describes the group for proxies.</summary>
    private GroupDescription Describe()
    {
        // Use the observed addresses, which may not be in the configuration yet.
        var members = Core.Configuration is { } configuration ? configuration.Members.ToArray() : [];
        var addresses = members.Select(member => member.Identity == Self ? Host.Address : Host.Book.AddressOf(member.Identity)).OfType<string>().ToList();
        return new GroupDescription(Host.Settings.Name, Versions.IsCatchingUp ? [] : _handled, addresses, Leader?.Leader, Host.Settings.MaxCommandBytes)
        {
            Form = Host.Answers.Form,
            WindowCommands = Core.Configuration?.Sessions?.WindowCommands ?? 0,
        };
    }
}
