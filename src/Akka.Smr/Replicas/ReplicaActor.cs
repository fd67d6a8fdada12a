using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;
using Envelope = Akka.Smr.Raft.Messages.Envelope;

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

    private const int MaxFaultsInARow = 6;

    private readonly Props _stateMachine;
    private GroupSettings _settings;
    private ReplicaContext _host;
    private DuplicateGroupDetector _otherGroups;
    private readonly HashSet<IActorRef> _dying = [];
    private ReplicaStartup? _birth;
    private ReplicaIncarnation? _life;
    private long _lives;
    private bool _isRested;
    private string? _childFailure;
    private IReadOnlyList<MemberAddress>? _expected;

    // The status and group of the last incarnation.
    private GroupStatus _lastStatus;
    private GroupId _lastGroup;

    public ReplicaActor(GroupSettings settings, Props stateMachine, IActorRef? calls)
    {
        _settings = settings;
        _stateMachine = stateMachine;
        _host = new ReplicaContext(Context, settings, calls);
        _otherGroups = new DuplicateGroupDetector(_host, detail => EndLife(ReplicaFault.TwoGroups, detail));
        _lastStatus = StatusReports.Empty(settings);
    }

    /// <summary>The group id that is compared with those of other nodes; the default if there is none.</summary>
    private GroupId OwnGroup => _life?.OwnGroup ?? default;

    /// <summary>Creates a group's replica on this node.</summary>
    /// <param name="settings">The completed and validated settings.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="calls">See <see cref="ReplicaContext.Calls"/>.</param>
    public static Props Props(GroupSettings settings, Props stateMachine, IActorRef? calls = null) =>
        Akka.Actor.Props.Create(() => new ReplicaActor(settings, stateMachine, calls));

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
        BeginLife();
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _host.Timers.CancelAll();
        _life?.AnswerEverybody();
        _host.Metrics.Dispose();
    }

    protected override bool AroundReceive(Receive receive, object message) =>
        !_host.Timers.Admit(ref message) || base.AroundReceive(receive, message);

    /// <summary>Never used: the behaviour is set before the first message.</summary>
    protected override void OnReceive(object message) => Unhandled(message);

    private void BeginLife()
    {
        _lives++;
        _birth = new ReplicaStartup(_host, _lives, _expected, BeginCore, (fault, detail) => EndLife(fault, detail));
        Become(BeingBorn);
    }

    private void BeginCore(StartupResult beginning)
    {
        _birth = null;
        _host.Health.Recover();
        RaftReplica core;
        try
        {
            var kind = beginning.Kind ?? _host.LineOf(beginning.Self).Kind;
            core = new RaftReplica(beginning.Self, beginning.Group, kind, beginning.State, KeptSnapshots.OptionsFor(_settings) with { Seed = _host.Chance.NextULong() });
        }
        catch (InvalidDataException damage)
        {
            EndLife(ReplicaFault.StorageDamaged, damage.Message);
            return;
        }

        _life = new ReplicaIncarnation(_host, beginning, core, _lives, _stateMachine, _otherGroups, Always, EndLife);
        _life.Start();
    }

    /// <summary>
    /// Ends the incarnation and discards its state. After a storage or state machine fault a new one starts automatically, unless the fault
    /// is permanent.
    /// </summary>
    private void EndLife(ReplicaFault fault, string detail, bool isForGood = false)
    {
        _host.Health.Report(fault, detail);
        LetLifeGo();
        if (isForGood || fault is not (ReplicaFault.DiskFault or ReplicaFault.MachineFailed))
        {
            Become(Stopped);
            return;
        }

        var anew = ReplicaSignals.BeginAnew.Instance;
        _host.Timers.StartSingleTimer(anew, anew, RestAfterFault());
        Become(Resting);
    }

    private void LetLifeGo()
    {
        if (_life is { } life)
            (_lastStatus, _lastGroup) = (StatusReports.Of(life.Core, _settings), life.OwnGroup);
        _host.Timers.CancelAll();
        _host.Metrics.Role = ReplicaRole.None;
        _life?.AnswerEverybody();
        (_birth, _life) = (null, null);
        foreach (var child in Context.GetChildren())
        {
            _dying.Add(Context.Watch(child));
            Context.Stop(child);
        }

        _isRested = false;
    }

    /// <summary>
    /// Returns the restart backoff. A fault that recurs immediately would otherwise cause constant recoveries and elections.
    /// </summary>
    private TimeSpan RestAfterFault()
    {
        _host.FaultsInARow = Math.Min(_host.FaultsInARow + 1, MaxFaultsInARow);
        return Backoff.Doubled(_settings.JournalRestartInterval, _host.FaultsInARow - 1);
    }

    private void BeingBorn(object message)
    {
        if (_birth?.Receive(message) != true)
            WithoutLife(message, _birth?.Stage ?? "Recovering");
    }

    /// <summary>The behaviour after a recoverable fault, until the restart.</summary>
    private void Resting(object message)
    {
        _isRested |= message is ReplicaSignals.BeginAnew;
        WithoutLife(message, "Resting");

        // Incarnations must never overlap, because each journal writer assumes that it is the only one.
        if (_isRested && _dying.Count == 0)
            BeginLife();
    }

    /// <summary>The behaviour after an unrecoverable fault.</summary>
    private void Stopped(object message) => WithoutLife(message, "Stopped");

    /// <summary>Handles messages while there is no incarnation. Every request gets a reply, even if it is a refusal.</summary>
    private void WithoutLife(object message, string state)
    {
        switch (message)
        {
            case CommandBatch batch:
                _host.Answers.RefuseAll(batch.Requests);
                break;
            case QueryBatch batch:
                _host.Answers.RefuseAll(batch.Requests);
                break;
            case PastQuery question:
                _host.Answers.RefuseAll([question.Request]);
                break;
            case ReadEvents question:
                Sender.Tell(new EventsPage(question.Id, EventsAnswer.NotHere, 0, default), Self);
                break;
            case AwaitIndex question:
                Sender.Tell(new IndexKnown(question.Id, 0), Self);
                break;
            case GetStatus:
                Sender.Tell(StatusReports.Report(_lastStatus, _host.Health, state, leader: null, isRunning: false), Self);
                break;
            case ChangeMembership or ChangeLease or ChangeSessions or TransferLeadership or ResumeScheduledWork:
                // The group may still have a leader on another node.
                Sender.Tell(new AdministrationDone(false, false, OutOf(state), null) { TryAgain = true }, Self);
                break;
            case DemandSnapshot or GetDigest or GetLog or ReadBackup:
                Sender.Tell(new AdministrationDone(false, false, OutOf(state), null), Self);
                break;
            case DescribeGroup question when question.Group == _settings.Name:
                Sender.Tell(new GroupDescription(_settings.Name, [], [], null, 0) { Fault = OutOf(state) }, Self);
                break;
            case PrepareToLeave:
                Sender.Tell(ReadyToLeave.Instance, Self);
                break;
            case WatchLeaders:
                _host.Answers.Follow(Sender, news: null);
                break;
            case Envelope:
                // Dropped. The sender retries if it needs a reply.
                break;
            default:
                Always(message);
                break;
        }
    }

    /// <summary>Handles messages that are independent of any incarnation.</summary>
    private void Always(object message)
    {
        switch (message)
        {
            case ExpectedMembersKnown known:
                _expected = known.Members;
                _birth?.Expect(known.Members);
                break;
            case ClusterNodesKnown known:
                _otherGroups.NodesKnown(known, _life?.Core.Configuration);
                break;
            case GetGroupId question when question.GroupName == _settings.Name:
                AnswerWhichGroup(question);
                break;
            case GroupIdResponse answer when answer.GroupName == _settings.Name:
                _otherGroups.Meet(answer.Group, answer.Member, OwnGroup);
                break;
            case ReplicaSignals.LookAround:
                _otherGroups.LookAround(OwnGroup);
                break;
            case Terminated ended:
                ChildEnded(ended.ActorRef);
                break;
            case ThisActorSystemQuarantinedEvent shutOut:
                ShutOutBy(shutOut.RemoteAddress);
                break;
            case UpdateMemberAddresses list:
                _host.Book.Relist(list.Members);
                break;
            case DeactivateReplica:
                Depart();
                break;
            case ReactivateReplica back:
                Arrive(back.Settings);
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
    private string OutOf(string state) => $"The replica is {state}: {_host.Health.Detail ?? "it is not ready yet."}";

    /// <summary>
    /// Reports the stored group id even if the replica has stopped, so that all members of the other group detect the conflict.
    /// </summary>
    private void AnswerWhichGroup(GetGroupId question)
    {
        if (_life is not null)
            _otherGroups.Answer(question, OwnGroup);
        else if (_lastGroup != default || _birth is { IsFounding: true })
            _otherGroups.Answer(question, _lastGroup);
    }

    private void ChildEnded(IActorRef child)
    {
        // A child that reported its failure before stopping has already ended the incarnation.
        var isExpected = _dying.Remove(child) || (_birth is null && _life is null);
        if (isExpected)
            return;
        var cause = _childFailure ?? "the cause is unknown";
        _childFailure = null;
        var name = child.Path.Name;
        if (name.StartsWith(MachineName, StringComparison.Ordinal))
            EndLife(ReplicaFault.MachineFailed, $"The state machine's actor ended: {cause}.");
        else if (name.StartsWith(FeedName, StringComparison.Ordinal))
            EndLife(ReplicaFault.DiskFault, $"The event feed's actor ended: {cause}.");
        else if (name.StartsWith(StoreName, StringComparison.Ordinal))
            EndLife(ReplicaFault.DiskFault, $"The snapshot store's actor ended: {cause}.");
        else
            EndLife(ReplicaFault.DiskFault, $"The journal's actor ended: {cause}.");
    }

    /// <summary>
    /// Handles being quarantined by another actor system, which may be any node, such as a client that was suspended. A quarantine by a
    /// member stops this replica, because it cannot reach that member until the process is restarted.
    /// </summary>
    private void ShutOutBy(Address node)
    {
        if (_host.Health.Fault == ReplicaFault.Quarantined)
            return;
        if (_life?.Core.Configuration is { } configuration && configuration.Find(_host.Book.MemberAt(node)) is null)
        {
            _host.Log.Warning("Group {0}: {1}, which hosts no member, has quarantined this actor system. It receives no messages from this replica until one of the two is restarted.", _settings.Name, node);
            return;
        }

        EndLife(ReplicaFault.Quarantined, $"{node} has quarantined this actor system: the process must be restarted.");
    }
}
