using Akka.Actor;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Raft;
using Akka.Smr.Replicas.Backups;
using Akka.Smr.Replicas.Disks;
using Akka.Smr.Replicas.Durability;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.Replicas.Erasure;
using Akka.Smr.Replicas.Feeds;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Leadership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Monitoring;
using Akka.Smr.Replicas.Moves;
using Akka.Smr.Replicas.Receipts;
using Akka.Smr.Replicas.Repair;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Standby;
using Akka.Smr.Replicas.Tables;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.Replicas.Zones;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Replicas.Incarnations;

/// <summary>
/// Creates the children and the components of one incarnation. A new feature is one more item in <see cref="All"/>. A component needs a
/// property only if the core's effects or the path of a command lead to it.
/// </summary>
internal sealed class ReplicaComponents
{
    public ReplicaComponents(
        ReplicaIncarnation incarnation, StartupResult startup, long number, Props stateMachine, WaiterTable waiters,
        DuplicateGroupDetector duplicateGroups)
    {
        var (host, actor) = (incarnation.Host, incarnation.Host.Context);
        Journal = startup.Journal;
        var awaitsRecord = host.Settings.Slot is not null;
        var storeProps = SnapshotsActor.Props(host.Settings, startup.Group, startup.Self, startup.State.Snapshot, awaitsRecord);
        var store = actor.Watch(actor.ActorOnSameDispatcher(storeProps, $"{ChildNames.Store}-{number}"));
        if (!incarnation.IsWitness)
        {
            Machine = actor.Watch(actor.ActorOf(stateMachine.OnStateMachineDispatcher(), $"{ChildNames.Machine}-{number}"));
            var start = new StartMachine(host.Settings) { Group = incarnation.Core.Group, TrustsCheckpoints = host.TrustsCheckpoints };
            start = start with { PendingAcceptance = host.Acceptance?.Id, Speculates = host.Settings.ComputeThreads > 0 };
            start = start with { Platform = host.Settings.ExternalOrder is null ? host.Health.Platform : null };
            Machine.Tell(start with { IsOfReplica = true, AwaitsStoredEvents = true, MovesKeys = true }, host.Me);
        }

        OutdatedMembers = new OutdatedMembers(incarnation);
        OutdatedProxies = new OutdatedProxies(incarnation);
        Versions = new VersionNegotiator(incarnation, Machine, isNew: startup.State.Entries is []);
        Requests = new CommandHandler(incarnation, Machine, stateMachine, waiters, Versions);
        LeaderFailureDetector = new LeaderFailureDetector(incarnation);
        Membership = new MembershipStatus(incarnation, startup, duplicateGroups, LeaderFailureDetector);
        Log = new ReplicaLog(incarnation, Membership);
        var recorder = startup.StartWriting(host.Me);
        Snapshots = new ReplicaSnapshots(incarnation, startup.State.Snapshot, store, Machine, recorder, Membership, Requests.Queries);
        Writer = new JournalWriter(incarnation, Journal, recorder, Snapshots, startup.Owners);
        if (awaitsRecord)
            Writer.AfterNextWrite(() => store.Tell(new FirstRecordWritten(), host.Me));
        AdminRequests = new AdminRequests(incarnation);
        MemberChanges = new MemberChanges(incarnation, AdminRequests, Membership);
        Quiescence = new QuiescenceHandler(incarnation);
        var stuckHandlers = new StuckHandlerMonitor(incarnation, Machine, Requests.Switch);
        ScheduledWork = new ScheduledWorkDriver(incarnation, Machine, Requests.Switch, Versions);
        host.Health.MissingEvents = 0;
        Restoring = new LoggedRestoreMonitor(incarnation);
        Feed = new ReplicaFeed(incarnation, $"{ChildNames.Feed}-{number}", Machine, Requests, Snapshots);
        Tables = new ReplicaTables(incarnation, $"{ChildNames.Tables}-{number}", Machine, store, Feed, Snapshots);
        ReceiptWriter = new ReceiptWriter(incarnation, Requests.Queries);
        AppendedEntries = new AppendedEntryFeed(incarnation, Machine);
        ReceiptScanner = new ReceiptScanner(incarnation, Machine);
        Confirmations = new ConfirmationGate(incarnation, store, Feed, Snapshots, Tables, ReceiptWriter, Requests);
        Divergence = new DivergenceHandler(incarnation, Requests, Confirmations, Membership);
        Accepting = new AcceptanceDriver(incarnation, ReceiptWriter);
        Transfers = new TransferGate(incarnation, ReceiptWriter, Requests.Admission);
        var nextLeaders = new NextLeaderSurvey(incarnation, Requests.Codes);
        Platform = new PlatformGuard(incarnation, Machine, nextLeaders, ReceiptWriter, Requests);
        Handover = new HandoverCorrection(incarnation, nextLeaders);
        LeaderZone = new LeaderZoneDriver(
            incarnation,
            Requests.Codes,
            mayTransfer: () => !Requests.Decisions.IsUnresponsive,
            transfer: to => Transfers.WhenRecorded(() => incarnation.Step(Input.TransferRequested(incarnation.NextNumber(), to))));
        var disk = new DiskGuard(incarnation, Writer, Snapshots, Requests, nextLeaders, Transfers);
        Memory = new MemoryGuard(incarnation, Requests.Admission.Capacity, nextLeaders);
        MemoryShare = new MemoryShare(incarnation, Snapshots, Tables);
        var scrubber = new Scrubber(incarnation, recorder, new StorageRemedies(incarnation, Writer, store, Snapshots, Feed, Tables, disk));
        var cuts = new LeaderCuts(incarnation, Requests, Confirmations);
        Follower = new StandbyFollower(incarnation, () => Tables.StateAt, () => Feed.IsCounting);
        if (host.Settings.ExternalOrder is { } order)
            External = new ExternalLog(incarnation, Machine, order.Source, Confirmations.OnConfirmedBySource);
        var retention = new LogRetention(incarnation);
        Fetches = new FetchServer(incarnation, Follower, Snapshots, store, retention);
        Describer = new GroupDescriber(incarnation, Versions, Tables, LeaderZone);
        MachineReports = new MachineReports(incarnation, this);

        All =
        [
            ReceiptWriter, Handover, Membership, Snapshots, MemberChanges,

            // Stopping the survey passes its transfers to the gate, and stopping the gate passes them to the admin requests.
            AdminRequests, Transfers, nextLeaders,
            new FinalSnapshot(incarnation, Snapshots, Confirmations, Requests.Queries),
            Accepting, Divergence, AppendedEntries,
            new HistoricalQueryHandler(incarnation, stateMachine, store, Snapshots, Requests.Queries, Tables, Machine, stuckHandlers),
            Requests, Requests.Queries.Progress, Requests.Switch, ScheduledWork, Versions, Restoring, Feed, Quiescence, Follower,
            Fetches, Writer, Tables, Confirmations, LeaderFailureDetector, LeaderZone, Describer, MachineReports, stuckHandlers,
            new ReceiptLookahead(incarnation, Machine, Feed, Tables, Confirmations, ReceiptWriter),
            new DigestExchange(incarnation, Machine),
            new ReplicaPurge(host, recorder, store, Snapshots, Feed, Tables),
            new LeadershipTransfers(incarnation, AdminRequests, nextLeaders, LeaderZone, Transfers, Requests),
            new BackupHandler(incarnation, store, Snapshots, Requests.Queries, Feed, Confirmations, Tables, cuts, retention),
            new CampaignHold(incarnation, store, startup.State.Snapshot),
            new RepairProgress(incarnation, Membership, Snapshots),
            new CutHandler(incarnation, cuts),
            disk, Memory, MemoryShare, Platform, scrubber, Requests.Levels, OutdatedMembers,
            new StatusResponder(incarnation, AddStatus, scrubber),
        ];
        if (External is not null)
            All = [.. All, External];
        if (host.MovesMembers)
            All = [.. All, new MemberMover(incarnation, MemberChanges, Membership, nextLeaders)];
        if (FoundingMarker.IsNeededBy(host.Settings))
            All = [.. All, new MarkerKeeper(incarnation)];
        if (actor.System.Scheduler is ISimulatedScheduler)
            All = [.. All, new TimeSkipper(incarnation, ScheduledWork, Requests.Decisions)];
        Routes = new ComponentRoutes(incarnation);
        foreach (var component in All)
            component.Register(Routes);
    }

    /// <summary>All components, in the order in which they are notified. They stop in the reverse order.</summary>
    public IReadOnlyList<ReplicaComponent> All { get; }

    public ComponentRoutes Routes { get; }

    public IActorRef Journal { get; }

    /// <summary>The state machine's actor. It is <c>ActorRefs.Nobody</c> on a witness, whose core never uses it.</summary>
    public IActorRef Machine { get; } = ActorRefs.Nobody;

    public OutdatedMembers OutdatedMembers { get; }

    public OutdatedProxies OutdatedProxies { get; }

    public VersionNegotiator Versions { get; }

    public CommandHandler Requests { get; }

    public LeaderFailureDetector LeaderFailureDetector { get; }

    public MembershipStatus Membership { get; }

    public ReplicaLog Log { get; }

    public ReplicaSnapshots Snapshots { get; }

    public JournalWriter Writer { get; }

    public AdminRequests AdminRequests { get; }

    public MemberChanges MemberChanges { get; }

    public QuiescenceHandler Quiescence { get; }

    public ScheduledWorkDriver ScheduledWork { get; }

    public LoggedRestoreMonitor Restoring { get; }

    public ReplicaFeed Feed { get; }

    public ReplicaTables Tables { get; }

    public ReceiptWriter ReceiptWriter { get; }

    public AppendedEntryFeed AppendedEntries { get; }

    public ReceiptScanner ReceiptScanner { get; }

    public ConfirmationGate Confirmations { get; }

    public DivergenceHandler Divergence { get; }

    public AcceptanceDriver Accepting { get; }

    public TransferGate Transfers { get; }

    public HandoverCorrection Handover { get; }

    public LeaderZoneDriver LeaderZone { get; }

    public MemoryGuard Memory { get; }

    public MemoryShare MemoryShare { get; }

    public PlatformGuard Platform { get; }

    public StandbyFollower Follower { get; }

    public ExternalLog? External { get; }

    public FetchServer Fetches { get; }

    public GroupDescriber Describer { get; }

    public MachineReports MachineReports { get; }

    private GroupStatus AddStatus(GroupStatus status) => All.Aggregate(status, static (sum, component) => component.AddStatus(sum));
}
