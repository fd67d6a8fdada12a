using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Executes one membership change for the region's <see cref="PlacementCoordinator"/>. It first asks the group's leader whether an earlier
/// attempt has already made the change. A member is removed only when the others have its events, and transfers leadership first if it is
/// the leader. Handovers are delegated to a <see cref="HandoverDriver"/>.
/// </summary>
internal sealed class ReplicaMoveExecutor(RegionGroups groups) : UntypedActor
{
    private IActorRef _asker = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;
    private IReadOnlyList<string> _members = [];
    private object _answer = "";
    private AddReplica? _bringIn;
    private string _node = "";

    // Null once its result has been acted on.
    private MemberStatusSurvey? _roll;

    public static Props Props(RegionGroups groups) => Actor.Props.Create(() => new ReplicaMoveExecutor(groups));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EffectCall { Message: AddReplica bring }:
                Begin(bring.Group, bring.Node, bring.At, new ReplicaAdded(bring.Group, bring.Node));
                _bringIn = bring;
                break;
            case EffectCall { Message: RemoveReplica send }:
                Begin(send.Group, send.Node, send.At, new ReplicaRemoved(send.Group, send.Node));
                break;
            case EffectCall { Message: RunHandover order }:
                Context.ActorOf(HandoverDriver.Props(groups, order, Sender));
                break;
            case RequestCompleted { About: MemberStatusSurvey roll } told:
                if (roll == _roll)
                    Hear(roll, (told.Result.Value as StatusReport)?.Status);
                break;
            case RequestCompleted { About: ChangeMembership, Result.IsDone: true }:
                _asker.Tell(_answer);
                break;
            case RequestCompleted { About: TransferLeadership, Result.IsDone: true }:
                FindLeader();
                break;
            case RequestCompleted told:
                Fail(told.Result.Detail ?? "The membership change failed without a reported reason.");
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Begin(int group, string node, IReadOnlyList<string> at, object answer)
    {
        (_asker, _node, _members, _answer) = (Sender, node, at, answer);
        _group = groups.Meet(group, at);
        FindLeader();
    }

    /// <summary>Queries all members, because this node's replica may be the one that is waiting to be added.</summary>
    private void FindLeader() => _roll = MemberStatusSurvey.Begin(_group, _members, Self);

    private void Hear(MemberStatusSurvey roll, GroupStatus? status)
    {
        roll.Hear(status);
        if (roll.Leader is { } leader && (_bringIn is not null || roll.CanSpare(_node)))
        {
            _roll = null;
            Change(leader, roll.Votes(_node));
        }
        else if (roll.IsOver)
        {
            Fail(roll.Leader is null
                ? "The group has no leader yet."
                : $"{_node} stays in {roll.Leader.Group} until a majority of the other members answers and has all events; see their GroupStatus.MissingEvents. "
                    + "If events are permanently lost, remove the member with SmrClient.RemoveMember.");
        }
    }

    private void Change(GroupStatus status, bool votes)
    {
        var leader = status.Members.FirstOrDefault(member => member.Name == status.Node)?.Address;
        var isDone = _bringIn is null ? status.Members.All(member => member.Name != _node) : votes;
        if (isDone && status.IntendedMembers.Count == 0)
            _asker.Tell(_answer);
        else if (_bringIn is { } bring)
            Ask(new ChangeMembership(MembershipStep.Add, bring.Node, bring.Address), leader);
        else if (status.Node == _node && status.Members.Count > 1)
            Ask(new TransferLeadership(""), leader);
        else
            Ask(new ChangeMembership(MembershipStep.Remove, _node, ""), leader);
    }

    private void Ask(ISmrMessage message, string? address) =>
        _group.SubmitAdmin(message, new ActorCompletion(Self, message), address);

    private void Fail(string why) => _asker.Tell(new Status.Failure(new InvalidOperationException(why)));
}
