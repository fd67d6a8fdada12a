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
/// One member of a group on its node. It lives as long as its actor system, so that a ref to it stays good: when its storage or its state
/// machine fails, only a <see cref="ReplicaIncarnation"/> ends, and the next begins from what is on disk. Its behaviour is its Raft role, which the
/// life sets; here are those of a replica without one.
/// </summary>
internal sealed partial class ReplicaActor : UntypedActor
{
    /// <summary>What the children of each life are called, with its number.</summary>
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

    // Of the last life.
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

    /// <summary>The group on whose behalf others are met; the default for none.</summary>
    private GroupId OwnGroup => _life?.OwnGroup ?? default;

    /// <summary>Of a group's replica on this node.</summary>
    /// <param name="settings">Complete and checked.</param>
    /// <param name="stateMachine">Makes the state machine.</param>
    /// <param name="calls">See <see cref="ReplicaContext.Calls"/>.</param>
    public static Props Props(GroupSettings settings, Props stateMachine, IActorRef? calls = null) =>
        Akka.Actor.Props.Create(() => new ReplicaActor(settings, stateMachine, calls));

    // Whatever dies below, dies for good: its successor belongs to another life of the replica, with another name.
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

    /// <summary>The behaviour is set before the first message.</summary>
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

    /// <summary>The life is let go of, and with it all that it knew. What the fault is decides whether another begins by itself, unless it would be in vain.</summary>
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

    /// <summary>A fault that comes back at once would keep the disk busy with recoveries, and the group with elections.</summary>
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

    /// <summary>After a fault from which it recovers by itself.</summary>
    private void Resting(object message)
    {
        _isRested |= message is ReplicaSignals.BeginAnew;
        WithoutLife(message, "Resting");

        // Two lives never overlap: two writers of one journal would each believe to be the only one.
        if (_isRested && _dying.Count == 0)
            BeginLife();
    }

    /// <summary>After a fault from which it does not.</summary>
    private void Stopped(object message) => WithoutLife(message, "Stopped");

    /// <summary>Every question is answered, also by those who can't help.</summary>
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
                // The group may have a leader all the same.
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
                // Whoever needs an answer asks again.
                break;
            default:
                Always(message);
                break;
        }
    }

    /// <summary>What is no matter of a life.</summary>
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
                // Of a life that is over, or for one that has not begun, or for another role. Whoever needs an answer asks again.
                break;
            default:
                _host.Metrics.Drop("unknown");
                Unhandled(message);
                break;
        }
    }

    /// <summary>Why nothing can be said or done in a state without a life.</summary>
    private string OutOf(string state) => $"The replica is {state}: {_host.Health.Detail ?? "it is on its way."}";

    /// <summary>What stands on the disk is told also by a replica that is out, so that its whole group hears of the other one.</summary>
    private void AnswerWhichGroup(GetGroupId question)
    {
        if (_life is not null)
            _otherGroups.Answer(question, OwnGroup);
        else if (_lastGroup != default || _birth is { IsFounding: true })
            _otherGroups.Answer(question, _lastGroup);
    }

    private void ChildEnded(IActorRef child)
    {
        // Whoever has told of its end before has ended the life by that.
        var isExpected = _dying.Remove(child) || (_birth is null && _life is null);
        if (isExpected)
            return;
        var cause = _childFailure ?? "nobody knows why";
        _childFailure = null;
        var name = child.Path.Name;
        if (name.StartsWith(MachineName, StringComparison.Ordinal))
            EndLife(ReplicaFault.MachineFailed, $"The state machine's actor ended: {cause}.");
        else if (name.StartsWith(FeedName, StringComparison.Ordinal))
            EndLife(ReplicaFault.DiskFault, $"The store of published events ended: {cause}.");
        else if (name.StartsWith(StoreName, StringComparison.Ordinal))
            EndLife(ReplicaFault.DiskFault, $"The store of snapshots ended: {cause}.");
        else
            EndLife(ReplicaFault.DiskFault, $"The journal's actor ended: {cause}.");
    }

    /// <summary>
    /// Another actor system refuses to speak with this one ever again. That may be anybody, a client that has slept for one; a member's
    /// refusal ends this replica, which would be of no use to it before the process is restarted.
    /// </summary>
    private void ShutOutBy(Address node)
    {
        if (_host.Health.Fault == ReplicaFault.Quarantined)
            return;
        if (_life?.Core.Configuration is { } configuration && configuration.Find(_host.Book.MemberAt(node)) is null)
        {
            _host.Log.Warning("Group {0}: {1}, where no member is, has quarantined this actor system. It hears nothing of this group until one of the two is restarted.", _settings.Name, node);
            return;
        }

        EndLife(ReplicaFault.Quarantined, $"{node} has quarantined this actor system: the process must be restarted.");
    }
}
