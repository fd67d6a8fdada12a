using Akka.Actor;
using Akka.Smr.Protocol;

namespace Akka.Smr.Clients;

/// <content>Where the group's replicas are, when they come to this node and leave it while its proxy runs.</content>
internal sealed partial class GroupProxy
{
    // Of the cluster, until this node's replica has said whether it is a member.
    private IReadOnlyList<string>? _nodesToAsk;

    private (IActorRef? Replica, string? Address, ReplicaRefs Replicas, LeaderFinder Finder) Find(IActorRef? replica, IEnumerable<string> addresses)
    {
        var own = replica is null ? null : ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.ToString();
        return (replica, own, new ReplicaRefs(address => address == own ? replica : _resolve(address)), new LeaderFinder(addresses, own));
    }

    /// <summary>A member knows where its group is, and must not be led to another one of its name. But this node's replica may only stand by: it is asked first.</summary>
    private void OnNodesKnown(NodesKnown known)
    {
        if (_finder.IsConfirmed)
            return;
        _nodesToAsk = known.Addresses;
        if (_localReplica is null)
            AskNodes(members: []);
        else
            _localReplica.Tell(new DescribeGroup(_settings.Name), Self);
    }

    /// <summary>Those that have a replica say where the members are.</summary>
    /// <param name="members">Where this node's replica has said they are.</param>
    private void AskNodes(IReadOnlyList<string> members)
    {
        if (_nodesToAsk is not { } nodes)
            return;
        _nodesToAsk = null;
        if (members.Contains(_localAddress))
            return;
        _finder.Learn(nodes, leader: null);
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
