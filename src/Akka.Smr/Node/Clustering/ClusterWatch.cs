using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Replicas.Membership;
using static Akka.Cluster.ClusterEvent;

namespace Akka.Smr.Node.Clustering;

/// <summary>
/// Passes cluster membership to a group that has no static member list. The local replica learns which nodes bootstrap the group (the
/// expected number of oldest nodes with the role), and which nodes are up and might host another group of the same name. The proxy learns
/// which nodes to try. This never changes the group's configuration: a node that is downed or has left remains a member until an operator
/// removes it.
/// </summary>
internal sealed class ClusterWatch(GroupStarted group) : UntypedActor
{
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly List<Member> _up = [];
    private IReadOnlyList<MemberAddress> _lastExpected = [];

    public static Props Props(GroupStarted group) => Actor.Props.Create(() => new ClusterWatch(group));

    // A part of the initial members must not pass for the whole cluster, so they come as one message.
    protected override void PreStart() => _cluster.Subscribe(Self, InitialStateAsSnapshot, typeof(IMemberEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case CurrentClusterState state:
                _up.AddRange(state.Members.Where(static member => member.Status == MemberStatus.Up));
                Notify();
                break;
            case IMemberEvent changed:
                // A joining node is not in the list yet, and a leaving node no longer takes part in a bootstrap.
                _up.RemoveAll(known => known.UniqueAddress.Equals(changed.Member.UniqueAddress));
                if (changed is MemberUp)
                    _up.Add(changed.Member);
                Notify();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Notify()
    {
        // Age is the order in which nodes came up, on which all nodes of one cluster agree.
        _up.Sort(Member.AgeOrdering);
        var members = _up.FindAll(member => group.Settings.Role.Length == 0 || member.HasRole(group.Settings.Role));
        group.Replica?.Tell(
            new ClusterNodesKnown([.. members.Select(member => member.Address)]) { AllUp = [.. _up.Select(member => member.Address)] });

        // Send all nodes, because after restarts the oldest ones need not be those that bootstrapped the group.
        group.Proxy.Tell(new NodesKnown([.. members.Select(member => member.Address.ToString())]));
        var expect = group.Settings.BootstrapExpect;

        // The holders of the slots bootstrap a group that has them.
        if (members.Count < expect || group.Settings.FollowMode == FollowMode.Slots)
            return;

        List<MemberAddress> oldest =
            [.. members.Take(expect).Select(member => new MemberAddress(MemberList.NameOf(member.Address), member.Address.ToString()))];
        if (oldest.SequenceEqual(_lastExpected))
            return;
        _lastExpected = oldest;
        group.Replica?.Tell(new ExpectedMembersKnown(oldest));
    }
}
