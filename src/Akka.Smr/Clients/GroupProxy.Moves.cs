using Akka.Actor;
using Akka.Smr.Protocol;

namespace Akka.Smr.Clients;

/// <content>Where the group's replicas are, when they come to this node and leave it while its proxy runs.</content>
internal sealed partial class GroupProxy
{
    private (IActorRef? Replica, string? Address, ReplicaRefs Replicas, LeaderFinder Finder) Find(IActorRef? replica, IEnumerable<string> addresses)
    {
        var own = replica is null ? null : ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString();
        return (replica, own, new ReplicaRefs(address => address == own ? replica : _resolve(address)), new LeaderFinder(addresses, own));
    }

    /// <summary>This node's replica may have described the group without being a member, or knowing one. Those nodes that have a replica say where the members are.</summary>
    private void OnNodesKnown(NodesKnown known)
    {
        if (_finder.IsConfirmed)
            return;
        _finder.Learn(known.Addresses, leader: null);
        _describeAgainAt = Now;
        AskForDescription(Now);
    }

    /// <summary>
    /// Requests go on: what was sent to a replica that is gone is answered by it while it ends, or sent again. Refs are resolved anew, for one to this
    /// very node means an actor that has ended.
    /// </summary>
    private void OnReplicaMoved(ReplicaMoved moved)
    {
        var leader = _finder is { IsConfirmed: true, Target: { } target } ? target : null;
        (_localReplica, _localAddress, _replicas, _finder) = Find(moved.Replica, moved.Addresses);
        if (leader is not null)
            _finder.Hear(leader);
        _localReplica?.Tell(WatchLeaders.Instance, Self);
        _describeAgainAt = Now;
        AskForDescription(Now);
    }
}
