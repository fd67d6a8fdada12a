using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

namespace Akka.Smr.Replicas;

/// <summary>
/// One incarnation of a replica, from recovery until a fault. It owns the Raft core, the journal, the snapshot store, the state machine and
/// all state that shares their lifetime. It passes inputs to the core and executes the effects that the core returns. It makes no protocol
/// decisions.
/// </summary>
/// <remarks>
/// The components are:
/// <list type="bullet">
/// <item><see cref="Requests"/>: commands and queries. <see cref="HistoricalQueries"/>: historical queries.</item>
/// <item><see cref="Snapshots"/>, <see cref="Backups"/> and <see cref="Restoring"/>: snapshots, backups and restores.</item>
/// <item><see cref="Membership"/>: membership. <see cref="MemberChanges"/> and <see cref="AdminRequests"/>: admin requests.</item>
/// <item><see cref="LeaderFailureDetector"/> and <see cref="Quiescence"/>: failure detection and quiescence.</item>
/// <item><see cref="Digests"/>: divergence detection. <see cref="Versions"/>: the active state machine version.</item>
/// <item><see cref="ScheduledWork"/>: timers and effects. <see cref="Feed"/>: published events. <see cref="Tables"/>: state on disk.</item>
/// <item><see cref="StuckHandlers"/>: handlers that do not return.</item>
/// </list>
/// <c>ReplicaIncarnation.Roles.cs</c> dispatches messages to them. A component sees this object only as an
/// <see cref="IReplicaIncarnation"/>, and gets the other components that it uses as constructor arguments.
/// </remarks>
internal sealed partial class ReplicaIncarnation : IReplicaIncarnation
{
    private readonly Action<object> _unhandled;
    private readonly Action<ReplicaFault, string, bool> _end;
    private readonly WaiterTable _waiters = new();
    private IReadOnlyList<HandledType> _handled = [];
    private Identity _lastLeader;
    private (HaltReason Reason, string Detail)? _halted;

    /// <param name="host">The state that outlives the incarnation.</param>
    /// <param name="startup">The result of recovery or bootstrap.</param>
    /// <param name="core">The Raft core, created from that result and not started yet.</param>
    /// <param name="number">The incarnation number, used in the names of its children.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="duplicateGroups">The detector of other groups with the same name.</param>
    /// <param name="unhandled">Receives every message that this incarnation does not handle.</param>
    /// <param name="end">Called once, with the fault that ends the incarnation and whether the next one would fail in the same way.</param>
    public ReplicaIncarnation(
        ReplicaContext host, StartupResult startup, RaftReplica core, long number, Props stateMachine,
        DuplicateGroupDetector duplicateGroups,
        Action<object> unhandled, Action<ReplicaFault, string, bool> end)
    {
        _unhandled = unhandled;
        _end = end;
        Host = host;
        Core = core;
        Self = startup.Self;
        Journal = startup.Journal;
        DuplicateGroups = duplicateGroups;
        Store = host.Context.Watch(
            host.Context.ActorOnSameDispatcher(
                SnapshotsActor.Props(host.Settings, startup.Group, Self), $"{ReplicaActor.StoreName}-{number}"));
        if (!IsWitness)
        {
            Machine = host.Context.Watch(
                host.Context.ActorOf(stateMachine.OnStateMachineDispatcher(), $"{ReplicaActor.MachineName}-{number}"));
            var start = new StartMachine(host.Settings) { Group = core.Group, TrustsCheckpoints = host.TrustsCheckpoints };
            Machine.Tell(start with { PendingAcceptance = host.Acceptance?.Id }, host.Me);
        }

        Versions = new VersionNegotiator(this, Machine);
        Requests = new CommandHandler(this, Machine, _waiters, Versions);
        LeaderFailureDetector = new LeaderFailureDetector(this);
        Membership = new MembershipStatus(this, startup, duplicateGroups, LeaderFailureDetector);
        Log = new ReplicaLog(this, Membership);
        var recorder = startup.StartWriting(host.Me);
        Snapshots = new ReplicaSnapshots(this, startup.State.Snapshot, Store, Machine, recorder, Membership, Requests.Queries);
        Writer = new JournalWriter(this, recorder, Snapshots, startup.OwnerCheck);
        AdminRequests = new AdminRequests(this);
        MemberChanges = new MemberChanges(this, AdminRequests, Membership);
        Quiescence = new QuiescenceHandler(this);
        Digests = new DigestExchange(this);
        StuckHandlers = new StuckHandlerMonitor(this, Requests.Switch);
        ScheduledWork = new ScheduledWorkDriver(this, Machine, Requests.Switch, Versions);
        host.Health.MissingEvents = 0;
        Restoring = new RestoreDriver(this);
        Feed = new ReplicaFeed(this, $"{ReplicaActor.FeedName}-{number}", Requests, Snapshots);
        Tables = new ReplicaTables(this, $"{ReplicaActor.TablesName}-{number}", Machine, Feed);
        Purge = new ReplicaPurge(host, recorder, Store, Snapshots, Feed, Tables);
        HistoricalQueries = new HistoricalQueryHandler(this, stateMachine, Store, Snapshots, Requests.Queries, Tables);
        ReceiptWriter = new ReceiptWriter(this);
        ReceiptScanner = new ReceiptScanner(this, Machine);
        Confirmations = new ConfirmationGate(this, Feed, Snapshots, Tables);
        Divergence = new DivergenceHandler(this, Requests, Confirmations, Membership);
        Accepting = new AcceptanceDriver(this, ReceiptWriter);
        Transfers = new TransferGate(this, ReceiptWriter, Requests.Admission);
        Successors = new SuccessorSurvey(this);
        Handover = new HandoverCorrection(this, Successors);
        LeaderZone = CreateLeaderZoneDriver();
        FinalSnapshot = new FinalSnapshot(this, Snapshots, Confirmations, Requests.Queries);
        var pauses = new BackupPauses(this, Requests.Admission);
        Backups = new BackupHandler(this, Store, Snapshots, Requests, Feed, Confirmations, Tables, pauses);
        Cuts = new CutHandler(this, pauses, Requests.Queries);
        Follower = new StandbyFollower(this, () => Tables.StateAt);
        Fetches = new FetchServer(this, Follower, Snapshots, Store, Requests.Queries);
    }

    public ReplicaContext Host { get; }

    public RaftReplica Core { get; }

    public Identity Self { get; }

    private IActorRef Journal { get; }

    private IActorRef Store { get; }

    /// <summary>The state machine's actor. It is <c>ActorRefs.Nobody</c> on a witness, whose core never uses it.</summary>
    private IActorRef Machine { get; } = ActorRefs.Nobody;

    public bool IsWitness => Core.Kind == MemberKind.Witness;

    private DuplicateGroupDetector DuplicateGroups { get; }

    private CommandHandler Requests { get; }

    private JournalWriter Writer { get; }

    private ReplicaSnapshots Snapshots { get; }

    private MembershipStatus Membership { get; }

    private ReplicaLog Log { get; }

    private MemberChanges MemberChanges { get; }

    private AdminRequests AdminRequests { get; }

    private LeaderFailureDetector LeaderFailureDetector { get; }

    private QuiescenceHandler Quiescence { get; }

    private DigestExchange Digests { get; }

    private StuckHandlerMonitor StuckHandlers { get; }

    private ScheduledWorkDriver ScheduledWork { get; }

    private VersionNegotiator Versions { get; }

    private RestoreDriver Restoring { get; }

    private BackupHandler Backups { get; }

    private HistoricalQueryHandler HistoricalQueries { get; }

    private ReplicaFeed Feed { get; }

    private ReplicaTables Tables { get; }

    public RoleKind Role { get; private set; }

    public bool HasEnded { get; private set; }

    public LeaderKnown? Leader => HasEnded || Core.Leader == Identity.None ? null
        : Core.Leader == Self ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, Host.Address, Host.Settings.NodeName)
        : (Host.Peers.ObservedAddressOf(Core.Leader)?.ToString() ?? Host.Peers.AddressOf(Core.Leader)) is { } address
            ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, address, Host.Peers.NameOf(Core.Leader.Member))
        : null;

    public GroupId OwnGroup => Core.Configuration?.Find(Self) is not null ? Core.Group : default;

    /// <summary>The indexes that the group's last restore or recovery skipped.</summary>
    public RestoreIndexGap IndexGap => Forks.LastGap;

    public void Start()
    {
        Snapshots.DeleteOlder();
        Versions.Start();
        Quiescence.Start();
        Become(RoleKind.Follower);
        Step(Input.StartedWithOthers());
        Membership.CheckAfterRecovery();
        if (!HasEnded)
            Accepting.Check();
        if (!HasEnded)
            Follower.OnSiteChanged();
    }

    public void Step(in Input input)
    {
        if (input.Kind == InputKind.Proposed)
            ReceiptWriter.StartBefore(input.Proposals.Span);
        if (HasEnded)
            return;
        foreach (ref readonly var effect in Core.Step(input, Host.Now))
            Execute(effect);
        Membership.Check();
        Quiescence.ReportChanges();
        SendAnswers();
        UpdateMetrics();
        Fetches.Check();
        Follower.Report();
        if (_halted is not { } halted)
            return;
        _halted = null;
        var (fault, detail) = HaltFaults.Of(halted.Reason, halted.Detail, Writer.Failure);
        End(fault, detail);
    }

    public void End(ReplicaFault fault, string detail, bool isPermanent = false)
    {
        if (!HasEnded)
            _end(fault, detail, isPermanent);
    }

    /// <summary>Ends the incarnation and answers all pending requests. No further input reaches the core.</summary>
    public void Shutdown()
    {
        HasEnded = true;
        Quiescence.Stop();
        ScheduledWork.Stop();
        Host.Health.BlockedWork = null;
        Requests.FailPending();
        HistoricalQueries.RefuseAll();
        Divergence.Stop();
        Accepting.Stop();
        FinalSnapshot.Stop();
        Successors.Stop();
        Transfers.Open();
        AdminRequests.FailPending();
        MemberChanges.FailPendingAdditions("The replica has stopped.", tryAgain: false);
        Snapshots.ReplyToRequesters(new AdministrationDone(false, false, "The replica has stopped.", null));
        SendAnswers();
    }

    public long NextNumber() => _waiters.NextNumber();

    public void SendAnswers()
    {
        if (!Host.Replies.IsEmpty)
            Host.Replies.Send(Leader, Role == RoleKind.Leader);
    }

    public bool AdmitSender(Identity member)
    {
        // The core drops a message that names this replica as its sender.
        if (member == Self)
            return true;
        var isAdmitted = Host.MovedPeers.Admit(member, member == Core.Leader);
        if (isAdmitted && Host.Peers.RecordObservedAddress(member, Host.Sender))
            MemberChanges.CorrectAddressesLater();
        return isAdmitted;
    }

    /// <summary>Executes an effect of the core, here or in the responsible component. An unknown effect throws.</summary>
    private void Execute(in Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Send:
                Send(effect.Envelope);
                break;
            case EffectKind.Persist:
                Writer.Write(effect.Record);
                break;
            case EffectKind.Apply:
                ReceiptScanner.ScanFrom(effect.Entries.Span[0].Index);
                Requests.Apply(effect.Entries, effect.Waiters);
                break;
            case EffectKind.Admitted or EffectKind.Refused or EffectKind.Lost or EffectKind.ReadReady or EffectKind.ReadFailed:
                Requests.Execute(effect);
                break;
            case EffectKind.ChangeDone or EffectKind.TransferDone:
                AdminRequests.Answer(effect, MemberChanges.IsCorrecting);
                break;
            case EffectKind.SetTimer:
                SetDeadline(effect.Deadline);
                break;
            case EffectKind.RoleChanged:
                OnRoleChanged(effect);
                break;
            case EffectKind.ConfigurationInForce:
                Membership.OnConfigurationChanged(effect.Configuration, effect.Index);
                break;
            case EffectKind.LeaderReady:
                ReceiptWriter.SetReady(true);
                Handover.OnLeaderReady();
                MemberChanges.CorrectAddressesLater();
                MemberChanges.AgreeOnSessionsLater();
                Requests.Switch.OnLeaderReady();
                ScheduledWork.TakeOver();
                Versions.CheckForUpgrade();
                Restoring.ProposeNextPart();
                Feed.TrimLater();
                break;
            case EffectKind.LeadershipLost:
                ReceiptWriter.SetReady(false);
                Requests.Switch.OnLeadershipLost();
                ScheduledWork.Stop();
                break;
            case EffectKind.Halt:
                _halted = (effect.HaltReason, effect.Detail);
                break;
            default:
                Snapshots.Execute(effect);
                break;
        }
    }

    private void Send(Envelope envelope)
    {
        if (envelope.Body is AppendEntries { Entries.IsEmpty: false } append && SmrMetrics.ReplicationBytes.Enabled)
            Host.Metrics.Replicated(JournalWriter.SizeOf(append.Entries.Span));
        if (!Quiescence.TrySendCoalesced(envelope))
            Host.Peers.Tell(envelope.To, envelope, Host.Me);
    }

    private void SetDeadline(TimeSpan deadline)
    {
        var due = ReplicaSignals.DeadlineDue.Instance;
        if (deadline == TimeSpan.MaxValue)
            Host.Timers.Cancel(due);
        else
            Host.Timers.StartSingleTimer(due, due, deadline - Host.Clock);
    }

    private void OnRoleChanged(in Effect effect)
    {
        if (Role == RoleKind.Leader && effect.Role != RoleKind.Leader)
            MemberChanges.FailPendingAdditions("Leadership was lost before the change began, so the change was not made.", tryAgain: true);
        if (effect.Role != Role)
        {
            Become(effect.Role);
            if (effect.Role == RoleKind.Leader)
                Versions.OnBecameLeader();
            Requests.Admission.Reset();
        }

        if (effect.Role == RoleKind.Candidate)
            Host.Metrics.ElectionStarted();
        if (effect.Leader != Identity.None && effect.Leader != _lastLeader)
        {
            _lastLeader = effect.Leader;
            Host.Metrics.LeaderChanged();
        }

        if (effect.Leader != Identity.None)
        {
            // Send this step's refusals first, so that the refused proxies also get the notification.
            SendAnswers();
            Host.Replies.AnnounceLeader(Leader);
            AdminRequests.OnSuccessorKnown();
        }

        Host.Publish(
            new SmrRoleChanged(Host.Settings.Name, effect.Role.ToString(), effect.Term.Value, Host.Peers.NameOf(effect.Leader.Member)));
    }

    private void UpdateMetrics()
    {
        if (HasEnded)
            return;
        Host.Metrics.Role = Core.Role switch
        {
            RoleKind.Follower => ReplicaRole.Follower,
            RoleKind.PreCandidate => ReplicaRole.PreCandidate,
            RoleKind.Candidate => ReplicaRole.Candidate,
            RoleKind.Leader => ReplicaRole.Leader,
            _ => ReplicaRole.None,
        };
        Host.Metrics.Term = Core.Term.Value;
        Host.Metrics.CommitIndex = Core.CommitIndex.Value;
        Host.Metrics.AppliedIndex = Core.AppliedIndex.Value;
        Host.Metrics.LastLogIndex = Core.LastEntry.Index.Value;
        Host.Metrics.LogBytes = Core.LogBytes;
        Host.Metrics.HasLeader = Core.Leader != Identity.None;
        Log.Check();
    }
}
