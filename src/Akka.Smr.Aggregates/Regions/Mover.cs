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
/// Makes one change of a group's members, for the region's <see cref="PlanKeeper"/>. It first asks the group's leader whether it is done already, for an
/// attempt before this one may have done it. A member goes only when others have the events, and hands over first if it leads.
/// Slices it leaves to a <see cref="Courier"/>.
/// </summary>
internal sealed class Mover(RegionGroups groups) : UntypedActor
{
    private IActorRef _asker = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;
    private IReadOnlyList<string> _members = [];
    private object _answer = "";
    private BringIn? _bringIn;
    private string _node = "";

    // Null once it was acted on.
    private RollCall? _roll;

    public static Props Props(RegionGroups groups) => Actor.Props.Create(() => new Mover(groups));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case EffectCall { Message: BringIn bring }:
                Begin(bring.Group, bring.Node, bring.At, new BroughtIn(bring.Group, bring.Node));
                _bringIn = bring;
                break;
            case EffectCall { Message: SendOff send }:
                Begin(send.Group, send.Node, send.At, new SentOff(send.Group, send.Node));
                break;
            case EffectCall { Message: CarrySlices order }:
                Context.ActorOf(Courier.Props(groups, order, Sender));
                break;
            case Told { About: RollCall roll } told:
                if (roll == _roll)
                    Hear(roll, (told.Result.Value as StatusReport)?.Status);
                break;
            case Told { About: ChangeMembership, Result.IsDone: true }:
                _asker.Tell(_answer);
                break;
            case Told { About: TransferLeadership, Result.IsDone: true }:
                FindLeader();
                break;
            case Told told:
                Fail(told.Result.Detail ?? "It was not done, and nobody says why.");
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

    /// <summary>Not by this node's replica alone, which may be the one that waits to be added.</summary>
    private void FindLeader() => _roll = RollCall.Begin(_group, _members, Self);

    private void Hear(RollCall roll, GroupStatus? status)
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
                ? "Nobody leads the group yet."
                : $"{_node} stays in {roll.Leader.Group} until a majority of the other members answers and has all events; see their GroupStatus.MissingEvents. "
                    + "If events are lost for good, remove it by SmrClient.RemoveMember.");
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

    private void Ask(ISmrMessage message, string? at) =>
        _group.SubmitAdmin(message, new Listener(Self, message), at);

    private void Fail(string why) => _asker.Tell(new Status.Failure(new InvalidOperationException(why)));
}
