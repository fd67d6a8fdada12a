using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Model.Health;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Executes one membership change for the region's <see cref="PlacementCoordinator"/>. It first asks the group's leader whether an earlier
/// attempt has already made the change. A member is removed only when the others have its events, and transfers leadership first if it is
/// the leader. A member that has stopped with another history stays, so that the region keeps reporting it. Handovers are delegated to a
/// <see cref="HandoverDriver"/>.
/// </summary>
internal sealed class ReplicaMoveExecutor(RegionGroups groups) : TimerActor
{
    // A node that is down must not delay the repair of its shards by a request timeout each.
    private static readonly TimeSpan LeaverTimeout = TimeSpan.FromMilliseconds(500);

    private IActorRef _replyTo = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;
    private IReadOnlyList<string> _members = [];
    private object _reply = "";
    private AddReplica? _addition;
    private string _node = "";

    // True if the new member was superseded when this attempt began. If the attempt fails, that replica has kept its log.
    private bool _isSuperseded;
    private string? _refusal;

    // The leader may still have the request of a cancelled addition, which a removal withdraws.
    private bool _mustWithdraw = groups.Settings.Group.FollowMode == FollowMode.Moves;

    // Null once its result has been acted on.
    private MemberStatusSurvey? _survey;

    public static Props Props(RegionGroups groups) => Actor.Props.Create(() => new ReplicaMoveExecutor(groups));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EffectCall call:
                _replyTo = Sender;
                Start(call.Message);
                break;
            case RequestCompleted { About: MemberStatusSurvey survey } completed:
                if (survey == _survey)
                    OnStatus(survey, completed.Result.Value as GroupStatus);
                break;
            case Signal.LeaverSilent:
                if (_survey is { } waiting)
                    Decide(waiting);
                break;
            case RequestCompleted { About: Request.ChangeMembers, Result.IsDone: true }:
                _replyTo.Tell(_reply);
                break;
            case RequestCompleted { About: Request.MoveLeadership, Result.IsDone: true } or RequestCompleted { About: Request.Withdraw }:
                FindLeader();
                break;
            case RequestCompleted { About: Request.ReadNewMember } completed:
                _isSuperseded = completed.Result.Value is GroupStatus { FaultKind: ReplicaFault.Superseded };
                break;
            case RequestCompleted { About: Request.ChangeMembers } completed when _isSuperseded:
                ReportKeptReplica(completed.Result.Detail);
                break;
            case RequestCompleted { About: Request.ReportKeptReplica }:
                Fail(_refusal ?? $"{_node} keeps a superseded replica.");
                break;
            case RequestCompleted completed:
                Fail(completed.Result.Detail ?? "The membership change failed without a reported reason.");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>An effect keeps the addresses with which it was created. In a clone, these are the addresses of its source.</summary>
    private void Start(object effect)
    {
        var addresses = groups.Addresses;
        switch (effect)
        {
            case AddReplica add when addresses.Update(add.Group, add.At) is [_, ..] at
                && addresses.Update(add.Node, add.Address) is { } address:
                Start(add.Group, add.Node, at, new ReplicaAdded(add.Group, add.Node));
                _addition = add with { Address = address };
                break;
            case RemoveReplica remove when addresses.Update(remove.Group, remove.At) is [_, ..] at:
                Start(remove.Group, remove.Node, at, new ReplicaRemoved(remove.Group, remove.Node));
                break;
            case RunHandover run when addresses.Update(run.Handover.From, run.FromAt) is [_, ..] source
                && addresses.Update(run.Handover.To, run.ToAt) is [_, ..] target:
                Context.ActorOf(HandoverDriver.Props(groups, run with { FromAt = source, ToAt = target }, _replyTo));
                break;
            default:
                Fail("The nodes that take part have not confirmed their addresses in this node's plan yet. Check that they are running.");
                break;
        }
    }

    private void Start(int group, string node, IReadOnlyList<string> addresses, object reply)
    {
        (_node, _members, _reply) = (node, addresses, reply);
        _group = groups.Connect(group, addresses);
        FindLeader();
    }

    /// <summary>Queries all members, because this node's replica may be the one that is waiting to be added.</summary>
    private void FindLeader()
    {
        _survey = MemberSurveys.Start(_group, _members, Self);
        if (_addition is null)
            Timers.StartSingleTimer(Signal.LeaverSilent, LeaverTimeout);
    }

    private void OnStatus(MemberStatusSurvey survey, GroupStatus? status)
    {
        survey.Add(status);
        if (survey.IsComplete || survey.StatusOf(_node) is not null || !Timers.IsTimerActive(Signal.LeaverSilent))
            Decide(survey);
    }

    private void Decide(MemberStatusSurvey survey)
    {
        if (_addition is null && survey.StatusOf(_node) is { FaultKind: ReplicaFault.TwoHistories } stopped)
        {
            _survey = null;
            Fail($"{_node} stays in {stopped.Group} until its storage is wiped. {stopped.Fault}");
        }
        else if (survey.Leader is { } leader && (_addition is not null || survey.CanRemove(_node)))
        {
            _survey = null;
            Change(leader, survey.IsVoter(_node));
        }
        else if (survey is { IsComplete: true, Leader: null } && survey.AddressOf(_node) is { } configured
            && groups.Addresses.Update(_node, configured) is { } address && !_members.Contains(address))
        {
            // An earlier attempt has added the node, which the effect does not list as a member. It may be the leader.
            _members = [.. _members, address];
            FindLeader();
        }
        else if (survey.IsComplete)
        {
            _survey = null;
            Fail(survey.Leader is null
                ? "The group has no leader yet."
                : $"{_node} stays in {survey.Leader.Group} until a majority of the other members answers and has all events; see their "
                    + $"GroupStatus.MissingEvents. "
                    + "If events are permanently lost, remove the member with SmrClient.RemoveMember.");
        }
    }

    private void Change(GroupStatus status, bool isVoter)
    {
        // A leader that has just moved still has its former address in its configuration.
        var configured = status.Members.FirstOrDefault(member => member.Name == status.Node)?.Address;
        var leader = configured is null ? null : groups.Addresses.Update(status.Node, configured);
        var isDone = _addition is null
            ? status.Members.Concat(status.IntendedMembers).All(member => member.Name != _node)
            : isVoter && status.IntendedMembers.Count == 0;
        if (isDone && _addition is null && _mustWithdraw)
            Withdraw(leader);
        else if (isDone)
            _replyTo.Tell(_reply);
        else if (_addition is { } add)
            Add(add, leader);
        else if (status.Node == _node && status.Members.Count > 1)
            _group.MoveLeadership("", leader, new ActorCompletion(Self, Request.MoveLeadership));
        else
            _group.RemoveMember(_node, leader, new ActorCompletion(Self, Request.ChangeMembers));
    }

    private void Add(AddReplica add, string? leader)
    {
        _group.RequestStatus(add.Address, new ActorCompletion(Self, Request.ReadNewMember));
        _group.AddMember(add.Node, add.Address, leader, new ActorCompletion(Self, Request.ChangeMembers));
    }

    /// <summary>The coordinator cancels this effect.</summary>
    private void ReportKeptReplica(string? refusal)
    {
        _refusal = refusal;
        var report = ProxyApi.Idempotent(new ReplicaKept(_addition!.Group, _node));
        groups.Proxy(0, []).Submit(report, MessageKind.Command, new ActorCompletion(Self, Request.ReportKeptReplica));
    }

    private void Withdraw(string? leader)
    {
        _mustWithdraw = false;
        _group.RemoveMember(_node, leader, new ActorCompletion(Self, Request.Withdraw));
    }

    private void Fail(string reason) => _replyTo.Tell(new Status.Failure(new InvalidOperationException(reason)));

    private enum Request
    {
        ChangeMembers,
        MoveLeadership,
        Withdraw,
        ReadNewMember,
        ReportKeptReplica,
    }

    private enum Signal
    {
        /// <summary>The member that is to be removed has had its time to report its status.</summary>
        LeaverSilent,
    }
}
