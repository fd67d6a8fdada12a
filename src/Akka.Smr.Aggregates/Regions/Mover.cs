using Akka.Actor;
using Akka.Smr.Aggregates.Handovers;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Makes one change of a group's members, for the region's <see cref="PlanKeeper"/>. It first asks the group's leader whether it is done already, for an
/// attempt before this one may have done it. A member that leads hands over before it goes. Slices it leaves to a <see cref="Courier"/>.
/// </summary>
internal sealed class Mover(RegionGroups groups) : UntypedActor
{
    private const string Leading = "Leader";

    private IActorRef _asker = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;
    private IReadOnlyList<string> _members = [];
    private object _answer = "";
    private BringIn? _bringIn;
    private string _node = "";
    private int _unheard;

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
            case Told { About: GetStatus } told:
                _unheard--;
                if (told.Result.Value is StatusReport { Status: { Role: Leading } status })
                    Change(status);
                else if (_unheard == 0)
                    Fail("Nobody leads the group yet.");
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

    /// <summary>Asks all members, for some may be down; and not this node's replica alone, which may be the one that waits to be added.</summary>
    private void FindLeader()
    {
        _unheard = _members.Count;
        foreach (var address in _members)
            Ask(GetStatus.Instance, address);
    }

    private void Change(GroupStatus status)
    {
        var leader = status.Members.FirstOrDefault(member => member.Name == status.Node)?.Address;
        var member = status.Members.FirstOrDefault(member => member.Name == _node);
        var isDone = _bringIn is null ? member is null : member is { Kind: "voter" };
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
        _group.Tell(new AdministrationRequest(message, new Listener(Self, message)) { At = at }, ActorRefs.NoSender);

    private void Fail(string why) => _asker.Tell(new Status.Failure(new InvalidOperationException(why)));
}
