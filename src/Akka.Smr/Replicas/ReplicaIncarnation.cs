using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Replicas.HistoricalQueries;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Replicas.Requests;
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
/// <item><see cref="Requests"/>: commands and queries. <see cref="Past"/>: historical queries.</item>
/// <item><see cref="Snapshots"/>, <see cref="Backups"/> and <see cref="Restoring"/>: snapshots, backups and restores.</item>
/// <item><see cref="Standing"/>: membership. <see cref="MemberChanges"/> and <see cref="Operators"/>: admin requests.</item>
/// <item><see cref="LeaderWatch"/> and <see cref="Sleep"/>: failure detection and quiescence.</item>
/// <item><see cref="Digests"/>: divergence detection. <see cref="Versions"/>: the active state machine version.</item>
/// <item><see cref="Agenda"/>: timers and effects. <see cref="Feed"/>: published events.</item>
/// </list>
/// <c>ReplicaIncarnation.Roles.cs</c> dispatches messages to them. A component sees this object only as an
/// <see cref="IReplicaIncarnation"/>, and gets the other components that it uses as constructor arguments.
/// </remarks>
internal sealed partial class ReplicaIncarnation : IReplicaIncarnation
{
    private readonly Action<object> _unheard;
    private readonly Action<ReplicaFault, string, bool> _end;
    private readonly WaiterTable _waiters = new();
    private IReadOnlyList<HandledType> _handled = [];
    private Identity _lastLeader;
    private (HaltReason Reason, string Detail)? _halted;

    /// <param name="host">The state that outlives the incarnation.</param>
    /// <param name="beginning">The result of recovery or bootstrap.</param>
    /// <param name="core">The Raft core, created from that result and not started yet.</param>
    /// <param name="number">The incarnation number, used in the names of its children.</param>
    /// <param name="stateMachine">Creates the state machine.</param>
    /// <param name="otherGroups">The detector of other groups with the same name.</param>
    /// <param name="unheard">Receives every message that this incarnation does not handle.</param>
    /// <param name="end">Called once, with the fault that ends the incarnation and whether the next one would fail in the same way.</param>
    public ReplicaIncarnation(
        ReplicaContext host, StartupResult beginning, RaftReplica core, long number, Props stateMachine, DuplicateGroupDetector otherGroups,
        Action<object> unheard, Action<ReplicaFault, string, bool> end)
    {
        _unheard = unheard;
        _end = end;
        Host = host;
        Core = core;
        Self = beginning.Self;
        Journal = beginning.Journal;
        OtherGroups = otherGroups;
        Store = host.Context.Watch(host.Context.ActorBeside(SnapshotsActor.Props(host.Settings, beginning.Group, Self), $"{ReplicaActor.StoreName}-{number}"));
        if (!IsWitness)
        {
            Machine = host.Context.Watch(host.Context.ActorOf(stateMachine.OnThreadsOfItsOwn(), $"{ReplicaActor.MachineName}-{number}"));
            Machine.Tell(new StartMachine(host.Settings) { Group = core.Group, TrustsCheckpoints = host.TrustsCheckpoints }, host.Me);
        }

        Versions = new VersionNegotiator(this);
        Requests = new CommandHandler(this, Machine, _waiters, Versions);
        LeaderWatch = new LeaderFailureDetector(this);
        Standing = new MembershipStatus(this, beginning, otherGroups, LeaderWatch);
        Snapshots = new ReplicaSnapshots(this, beginning.State.Snapshot, Store, Machine, beginning.Recorder, Standing, Requests.Queries);
        Writer = new JournalWriter(this, beginning.Recorder, Snapshots, beginning.Residents);
        Operators = new AdminRequests(this);
        MemberChanges = new MemberChanges(this, Operators, Standing);
        Sleep = new QuiescenceHandler(this);
        Digests = new DigestExchange(this);
        Agenda = new ScheduledWorkDriver(this, Machine);
        host.Health.MissingEvents = 0;
        Restoring = new RestoreDriver(this);
        Backups = new BackupHandler(this, Store, Snapshots, Requests.Queries);
        Past = new HistoricalQueryHandler(this, stateMachine, Store, Snapshots, Requests.Queries);
        Feed = new ReplicaFeed(this, $"{ReplicaActor.FeedName}-{number}", Requests, Snapshots);
    }

    public ReplicaContext Host { get; }

    public RaftReplica Core { get; }

    public Identity Self { get; }

    private IActorRef Journal { get; }

    private IActorRef Store { get; }

    /// <summary>The state machine's actor. It is <c>ActorRefs.Nobody</c> on a witness, whose core never uses it.</summary>
    private IActorRef Machine { get; } = ActorRefs.Nobody;

    public bool IsWitness => Core.Kind == MemberKind.Witness;

    private DuplicateGroupDetector OtherGroups { get; }

    private CommandHandler Requests { get; }

    private JournalWriter Writer { get; }

    private ReplicaSnapshots Snapshots { get; }

    private MembershipStatus Standing { get; }

    private MemberChanges MemberChanges { get; }

    private AdminRequests Operators { get; }

    private LeaderFailureDetector LeaderWatch { get; }

    private QuiescenceHandler Sleep { get; }

    private DigestExchange Digests { get; }

    private ScheduledWorkDriver Agenda { get; }

    private VersionNegotiator Versions { get; }

    private RestoreDriver Restoring { get; }

    private BackupHandler Backups { get; }

    private HistoricalQueryHandler Past { get; }

    private ReplicaFeed Feed { get; }

    public RoleKind Role { get; private set; }

    public bool HasEnded { get; private set; }

    public LeaderKnown? Leader => HasEnded || Core.Leader == Identity.None ? null
        : Core.Leader == Self ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, Host.Address, Host.Settings.NodeName)
        : Host.Book.AddressOf(Core.Leader) is { } address ? new LeaderKnown(Host.Settings.Name, Core.Term.Value, address, Host.Book.NameOf(Core.Leader.Member))
        : null;

    public GroupId OwnGroup => Core.Configuration?.Find(Self) is not null ? Core.Group : default;

    public void Start()
    {
        Snapshots.DeleteOlder();
        Versions.Begin();
        Sleep.Begin();
        Become(RoleKind.Follower);
        Step(Input.StartedWithOthers());
        Standing.JudgeRecovered();
    }

    public void Step(in Input input)
    {
        if (HasEnded)
            return;
        foreach (ref readonly var effect in Core.Step(input, Host.Now))
            Do(effect);
        Standing.Judge();
        Sleep.Look();
        SendAnswers();
        Measure();
        if (_halted is not { } halted)
            return;
        _halted = null;
        Halted(halted.Reason, halted.Detail);
    }

    public void End(ReplicaFault fault, string detail, bool isForGood = false)
    {
        if (!HasEnded)
            _end(fault, detail, isForGood);
    }

    /// <summary>Ends the incarnation and answers all pending requests. No further input reaches the core.</summary>
    public void AnswerEverybody()
    {
        HasEnded = true;
        Sleep.End();
        Agenda.LetGo();
        Requests.AnswerEverybody();
        Past.RefuseAll();
        Operators.AnswerEverybody();
        MemberChanges.GiveUpAdding("The replica has stopped.", tryAgain: false);
        Snapshots.AnswerAskers(new AdministrationDone(false, false, "The replica has stopped.", null));
        SendAnswers();
    }

    public long NextNumber() => _waiters.NextNumber();

    public void SendAnswers()
    {
        if (!Host.Answers.IsEmpty)
            Host.Answers.Send(Leader, Role == RoleKind.Leader);
    }

    public void Heard(Identity member)
    {
        if (Host.Book.Heard(member, Host.Sender))
            MemberChanges.CorrectAddressesLater();
    }

    /// <summary>Executes an effect of the core, here or in the responsible component. An unknown effect throws.</summary>
    private void Do(in Effect effect)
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
                Requests.Apply(effect.Entries, effect.Waiters);
                break;
            case EffectKind.Admitted or EffectKind.Refused or EffectKind.Lost or EffectKind.ReadReady or EffectKind.ReadFailed:
                Requests.Do(effect);
                break;
            case EffectKind.ChangeDone or EffectKind.TransferDone:
                Operators.Answer(effect, MemberChanges.IsCorrecting);
                break;
            case EffectKind.SetTimer:
                SetDeadline(effect.Deadline);
                break;
            case EffectKind.RoleChanged:
                RoleChanged(effect);
                break;
            case EffectKind.ConfigurationInForce:
                Standing.ConfigurationInForce(effect.Configuration, effect.Index);
                break;
            case EffectKind.LeaderReady:
                MemberChanges.CorrectAddressesLater();
                MemberChanges.AgreeOnSessionsLater();
                Agenda.TakeOver();
                Versions.Look();
                Restoring.Look();
                Feed.TrimLater();
                break;
            case EffectKind.LeadershipLost:
                Agenda.LetGo();
                break;
            case EffectKind.Halt:
                _halted = (effect.HaltReason, effect.Detail);
                break;
            default:
                Snapshots.Do(effect);
                break;
        }
    }

    private void Send(Envelope envelope)
    {
        if (envelope.Body is AppendEntries { Entries.IsEmpty: false } append && SmrMetrics.ReplicationBytes.Enabled)
            Host.Metrics.Replicated(JournalWriter.SizeOf(append.Entries.Span));
        if (!Sleep.Carry(envelope))
            Host.Book.Tell(envelope.To, envelope, Host.Me);
    }

    private void SetDeadline(TimeSpan deadline)
    {
        var due = ReplicaSignals.DeadlineDue.Instance;
        if (deadline == TimeSpan.MaxValue)
            Host.Timers.Cancel(due);
        else
            Host.Timers.StartSingleTimer(due, due, deadline - Host.Clock);
    }

    private void RoleChanged(in Effect effect)
    {
        if (Role == RoleKind.Leader && effect.Role != RoleKind.Leader)
            MemberChanges.GiveUpAdding("Leadership was lost before the change began, so the change was not made.", tryAgain: true);
        if (effect.Role != Role)
        {
            Become(effect.Role);
            if (effect.Role == RoleKind.Leader)
                Versions.BeginToLead();
            Requests.Gate.Forget();
        }

        if (effect.Role == RoleKind.Candidate)
            Host.Metrics.Stood();
        if (effect.Leader != Identity.None && effect.Leader != _lastLeader)
        {
            _lastLeader = effect.Leader;
            Host.Metrics.LeaderChanged();
        }

        if (effect.Leader != Identity.None)
        {
            // Send this step's refusals first, so that the refused proxies also get the notification.
            SendAnswers();
            Host.Answers.TellWhoLeads(Leader);
            Operators.SuccessorKnown();
        }

        Host.Publish(new SmrRoleChanged(Host.Settings.Name, effect.Role.ToString(), effect.Term.Value, Host.Book.NameOf(effect.Leader.Member)));
    }

    private void Measure()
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
    }

    private void Halted(HaltReason reason, string detail)
    {
        switch (reason)
        {
            case HaltReason.StorageFailed:
                End(ReplicaFault.DiskFault, Writer.Failure ?? detail);
                break;
            case HaltReason.Damaged or HaltReason.WrongIdentity:
                End(ReplicaFault.StorageDamaged, detail);
                break;
            case HaltReason.InvariantBroken:
                End(ReplicaFault.InvariantBroken, detail);
                break;
            default:
                throw new InvalidOperationException($"The replica cannot handle the halt reason {reason}.");
        }
    }
}
