using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Recovery;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.Replicas;

/// <summary>
/// The actor of one group member. It lives as long as its actor system, so refs to it stay valid. When its storage or state machine fails,
/// only the current <see cref="ReplicaIncarnation"/> ends, and the next one recovers from storage. The incarnation sets the actor's
/// behaviour according to its Raft role. This file has the behaviours for when there is no incarnation.
/// </summary>
internal sealed partial class ReplicaActor : UntypedActor
{
    /// <summary>The name prefixes of an incarnation's children. The incarnation number is appended.</summary>
    public const string JournalName = "journal";

    /// <inheritdoc cref="JournalName" />
    public const string MachineName = "machine";

    /// <inheritdoc cref="JournalName" />
    public const string StoreName = "snapshots";

    /// <inheritdoc cref="JournalName" />
    public const string FeedName = "feed";

    /// <inheritdoc cref="JournalName" />
    public const string TablesName = "tables";

    private const int MaxFaultsInARow = 6;

    private readonly Props _stateMachine;
    private GroupSettings _settings;
    private ReplicaContext _host;
    private DuplicateGroupDetector _duplicateGroups;
    private readonly HashSet<IActorRef> _stoppingChildren = [];
    private ReplicaStartup? _startup;
    private ReplicaIncarnation? _incarnation;
    private long _incarnationNumber;
    private bool _isBackoffOver;
    private string? _childFailure;
    private IReadOnlyList<MemberAddress>? _expected;

    // The status and group of the last incarnation.
    private GroupStatus _lastStatus;
    private GroupId _lastGroup;

    public ReplicaActor(GroupSettings settings, Props stateMachine, IActorRef? effectExecutor)
    {
        _settings = settings;
        _stateMachine = stateMachine;
        _host = new ReplicaContext(Context, settings, effectExecutor);
        _duplicateGroups = new DuplicateGroupDetector(_host, detail => EndIncarnation(ReplicaFault.TwoGroups, detail));
        _copyCheck = CreateCopyCheck();
        _lastStatus = StatusReports.Empty(settings);
    }

    /// <summary>The group id that is compared with those of other nodes; the default if there is none.</summary>
    private GroupId OwnGroup => _incarnation?.OwnGroup ?? default;

    /// <summary>Creates a group's replica on this node.</summary>
    /// <param name="settings">The completed and validated settings.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="effectExecutor">See <see cref="ReplicaContext.EffectExecutor"/>.</param>
    public static Props Props(GroupSettings settings, Props stateMachine, IActorRef? effectExecutor = null) =>
        Akka.Actor.Props.Create(() => new ReplicaActor(settings, stateMachine, effectExecutor));

    // A failed child is never restarted. Its replacement belongs to the next incarnation and has another name.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _childFailure = cause.GetBaseException().Message;
        return Directive.Stop;
    });

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(ThisActorSystemQuarantinedEvent));
        if (_host.IsFollowed)
            Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        StartIncarnation();
    }

    protected override void PostStop()
    {
        _host.ReportToSite(null);
        Context.System.EventStream.Unsubscribe(Self);
        _host.Timers.CancelAll();
        _incarnation?.Shutdown();
        _host.Metrics.Dispose();
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        !_host.Timers.Admit(ref message) || _copyCheck.TryHandle(message) || base.AroundReceive(receive, message);

    /// <summary>Never used: the behaviour is set before the first message.</summary>
    protected override void OnReceive(object message) => Unhandled(message);

    private void StartIncarnation()
    {
        if (TryAwaitSite())
            return;
        _incarnationNumber++;
        _startup = new ReplicaStartup(
            _host, _incarnationNumber, _expected, startup => _copyCheck.Start(startup, OnStartupCompleted),
            (fault, detail) => EndIncarnation(fault, detail));
        Become(Starting);
    }

    private void OnStartupCompleted(StartupResult startup)
    {
        _startup = null;

        // A failed restore stays reported while it is retried.
        if (startup.Restore is null)
        {
            _host.Health.Recover();
            _host.ReportJoined();
        }

        if (TryHalt(startup) || TryBecomeDormant(startup))
            return;
        startup = startup with { IsInvited = startup.IsInvited || startup.Group == _invitedBy };
        _duplicateGroups.IsSuccessor = GroupEpochs.IsRecovered(startup.Group.Epoch);
        RaftReplica core;
        try
        {
            var kind = startup.Kind ?? _host.MemberEntryOf(startup.Self).Kind;
            core = new RaftReplica(
                startup.Self,
                startup.Group,
                kind,
                startup.State,
                KeptSnapshots.OptionsFor(_settings) with { Seed = _host.Random.NextULong() });
        }
        catch (InvalidDataException corruption)
        {
            EndIncarnation(ReplicaFault.StorageDamaged, corruption.Message);
            return;
        }

        _incarnation = new ReplicaIncarnation(
            _host, startup, core, _incarnationNumber, _stateMachine, _duplicateGroups, OnAnyState, EndIncarnation);
        _incarnation.Start();
    }

    /// <summary>
    /// Ends the incarnation and discards its state. After a storage or state machine fault a new one starts automatically, unless the fault
    /// is permanent.
    /// </summary>
    private void EndIncarnation(ReplicaFault fault, string detail, bool isPermanent = false)
    {
        _host.Health.Report(fault, detail);
        ReleaseIncarnation();
        ReportStoredLog(fault is ReplicaFault.StorageDamaged or ReplicaFault.Quarantined ? null : _lastLog);
        var restarts = _host.RestartsOnRequest
            || fault is ReplicaFault.DiskFault or ReplicaFault.MachineFailed or ReplicaFault.HandlerStuck or ReplicaFault.RestoreFailed;
        _host.RestartsOnRequest = false;
        if (isPermanent || !restarts)
        {
            Become(Stopped);
            return;
        }

        var restart = ReplicaSignals.RestartIncarnation.Instance;
        _host.Timers.StartSingleTimer(restart, restart, NextRestartDelay());
        Become(BackingOff);
    }

    private void ReleaseIncarnation()
    {
        if (_incarnation is { } incarnation)
            (_lastStatus, _lastGroup) = (StatusReports.Of(incarnation.Core, _settings), incarnation.OwnGroup);
        _lastLog = _incarnation is { } ended ? SurvivorReports.Of(ended.Core, _host) : null;
        (_dormant, _awaitsSite, _host.Metrics.Standby) = (null, false, null);
        _host.Timers.CancelAll();
        _copyCheck.OnIncarnationEnded();
        _host.Metrics.Role = ReplicaRole.None;
        _host.Metrics.HasLeader = false;
        _host.Health.SetStuckHandler(null);
        _incarnation?.Shutdown();
        (_startup, _incarnation) = (null, null);
        foreach (var child in Context.GetChildren())
        {
            _stoppingChildren.Add(Context.Watch(child));
            Context.Stop(child);
        }

        _isBackoffOver = false;
    }

    /// <summary>
    /// Returns the restart backoff. A fault that recurs immediately would otherwise cause constant recoveries and elections.
    /// </summary>
    private TimeSpan NextRestartDelay()
    {
        _host.FaultsInARow = Math.Min(_host.FaultsInARow + 1, MaxFaultsInARow);
        return Backoff.Doubled(_settings.JournalRestartInterval, _host.FaultsInARow - 1);
    }

    private void Starting(object message)
    {
        if (_startup?.Receive(message) != true)
            WithoutIncarnation(message, _startup?.Stage ?? RoleNames.Recovering);
    }

    /// <summary>The behaviour after a recoverable fault, until the restart.</summary>
    private void BackingOff(object message)
    {
        _isBackoffOver |= message is ReplicaSignals.RestartIncarnation;
        WithoutIncarnation(message, RoleNames.Resting);

        // Incarnations must never overlap, because each journal writer assumes that it is the only one.
        if (_isBackoffOver && _stoppingChildren.Count == 0)
            StartIncarnation();
    }

    /// <summary>The behaviour after an unrecoverable fault.</summary>
    private void Stopped(object message) => WithoutIncarnation(message, StoppedState);

    /// <summary>Handles messages while there is no incarnation. Every request gets a reply, even if it is a refusal.</summary>
    private void WithoutIncarnation(object message, string state)
    {
        switch (message)
        {
            case CommandBatch batch:
                _host.Replies.RefuseAll(batch.Requests);
                break;
            case QueryBatch batch:
                _host.Replies.RefuseAll(batch.Requests);
                break;
            case PastQuery request:
                _host.Replies.RefuseAll([request.Request]);
                break;
            case ReadEvents request:
                Sender.Tell(new EventsPage(request.Id, EventsAnswer.NotHere, 0, default), Self);
                break;
            case AwaitIndex request:
                Sender.Tell(new IndexKnown(request.Id, 0), Self);
                break;
            case GetStatus:
                Sender.Tell(StatusReports.Report(_lastStatus, _host.Health, state, leader: null, isRunning: false), Self);
                break;
            case ChangeMembership or ChangeLease or ChangeSessions or TransferLeadership or ResumeScheduledWork:
                // The group may still have a leader on another node.
                Sender.Tell(new AdministrationDone(false, false, UnavailableReason(state), null) { IsRetryable = true }, Self);
                break;
            case DemandSnapshot or GetDigest or GetLog or ReadBackup or ReplaceState or AcceptResults or TakeFinalSnapshot:
                Sender.Tell(new AdministrationDone(false, false, UnavailableReason(state), null), Self);
                break;
            case DescribeGroup request when request.Group == _settings.Name:
                Sender.Tell(
                    new GroupDescription(_settings.Name, [], [], null, 0) { Fault = UnavailableReason(state), Region = _settings.Region },
                    Self);
                break;
            case PrepareToLeave:
                _host.IsLeaving = true;
                Sender.Tell(ReadyToLeave.Instance, Self);
                break;
            case WatchLeaders:
                _host.Replies.SubscribeLocalProxy(Sender, known: null);
                break;
            default:
                if (!OnRecoveryMessage(message, isStopped: state == StoppedState))
                    OnAnyState(message);
                break;
        }
    }

    /// <summary>Handles messages that are independent of any incarnation.</summary>
    private void OnAnyState(object message)
    {
        switch (message)
        {
            case ExpectedMembersKnown known:
                _expected = known.Members;
                _startup?.Expect(known.Members);
                break;
            case ClusterNodesKnown known:
                _duplicateGroups.OnNodesKnown(known, _incarnation?.Core.Configuration);
                break;
            case GetGroupId request when request.GroupName == _settings.Name:
                OnGetGroupId(request);
                OnGroupSeen(request.Group);
                break;
            case GroupIdResponse answer when answer.GroupName == _settings.Name:
                _duplicateGroups.OnPeerGroupId(answer.Group, answer.Member, OwnGroup);
                OnGroupSeen(answer.Group);
                break;
            case ReplicaSignals.ProbeForDuplicateGroups:
                _duplicateGroups.ProbeDueNodes(OwnGroup);
                break;
            case Terminated ended:
                OnChildTerminated(ended.ActorRef);
                break;
            case HandlerStuck when _stoppingChildren.Contains(Sender):
                // A state machine writes nothing to storage itself, so the next incarnation need not wait for it.
                StuckActors.Abandon(Self, Sender);
                break;
            case ThisActorSystemQuarantinedEvent quarantined:
                OnQuarantinedBy(quarantined.RemoteAddress);
                break;
            case UpdateMemberAddresses list:
                _host.UpdateMembers(list.Members);
                break;
            case AddressesExcluded excluded:
                _host.Peers.Excluded = excluded.Addresses;
                break;
            case LeaderPreference preference:
                _host.LeaderPreference = preference;
                break;
            case RequestDecisions:
                _host.WantsDecisions = true;
                Self.Tell(ReplicaSignals.CheckDecisionSwitch.Instance);
                break;
            case DeactivateReplica:
                Deactivate();
                break;
            case ReactivateReplica back:
                Reactivate(back.Settings);
                break;
            case var _ when OnSiteMessage(message) || OnRecoveryMessage(message, isStopped: false):
                break;
            case ILocalMessage or ISmrMessage or DisassociatedEvent:
                // Meant for a past or future incarnation, or for another role. The sender retries if it needs a reply.
                break;
            default:
                _host.Metrics.Drop("unknown");
                Unhandled(message);
                break;
        }
    }

    /// <summary>Explains why a replica without an incarnation cannot serve a request.</summary>
    private string UnavailableReason(string state) => $"The replica is {state}: {_host.Health.Detail ?? "it is not ready yet."}";

    /// <summary>
    /// Reports the stored group id even if the replica has stopped, so that all members of the other group detect the conflict.
    /// </summary>
    private void OnGetGroupId(GetGroupId request)
    {
        if (_incarnation is not null)
            _duplicateGroups.Answer(request, OwnGroup);
        else if (_lastGroup != default || _startup is { IsBootstrapping: true })
            _duplicateGroups.Answer(request, _lastGroup);
    }

    private void OnChildTerminated(IActorRef child)
    {
        // A child that reported its failure before stopping has already ended the incarnation.
        var isExpected = _stoppingChildren.Remove(child) || (_startup is null && _incarnation is null);
        if (isExpected)
            return;
        var cause = _childFailure ?? "the cause is unknown";
        _childFailure = null;
        var name = child.Path.Name;
        if (name.StartsWith(MachineName, StringComparison.Ordinal))
            EndIncarnation(ReplicaFault.MachineFailed, $"The state machine's actor ended: {cause}.");
        else if (name.StartsWith(FeedName, StringComparison.Ordinal))
            EndIncarnation(ReplicaFault.DiskFault, $"The event feed's actor ended: {cause}.");
        else if (name.StartsWith(TablesName, StringComparison.Ordinal))
            EndIncarnation(ReplicaFault.DiskFault, $"The actor of the tables ended: {cause}.");
        else if (name.StartsWith(StoreName, StringComparison.Ordinal))
            EndIncarnation(ReplicaFault.DiskFault, $"The snapshot store's actor ended: {cause}.");
        else
            EndIncarnation(ReplicaFault.DiskFault, $"The journal's actor ended: {cause}.");
    }

    /// <summary>
    /// Handles being quarantined by another actor system, which may be any node, such as a client that was suspended. A quarantine by a
    /// member stops this replica, because it cannot reach that member until the process is restarted.
    /// </summary>
    private void OnQuarantinedBy(Address node)
    {
        if (_host.Health.Fault == ReplicaFault.Quarantined)
            return;
        if (_incarnation?.Core.Configuration is { } configuration && configuration.Find(_host.Peers.MemberAt(node)) is null)
        {
            _host.Log.Warning(
                "Group {0}: {1}, which hosts no member, has quarantined this actor system. "
                + "It receives no messages from this replica until one of the two is restarted.", _settings.Name, node);
            return;
        }

        EndIncarnation(ReplicaFault.Quarantined, $"{node} has quarantined this actor system: the process must be restarted.");
    }
}
