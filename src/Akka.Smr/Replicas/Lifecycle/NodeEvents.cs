using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>Handles news about the cluster and the region, and the probes of other nodes, in every phase of a replica.</summary>
internal sealed class NodeEvents(ReplicaLifecycle replica)
{
    private ReplicaContext Host => replica.Host;

    /// <summary>The group id that is compared with those of other nodes; the default if there is none.</summary>
    private GroupId OwnGroup => replica.Incarnation?.OwnGroup ?? default;

    public void Register(MessageRoutes routes)
    {
        routes.On<ClusterNodesKnown>(OnNodesKnown);
        routes.On<DuplicateGroupDetector.Signal>(_ => replica.DuplicateGroups.ProbeDueNodes(OwnGroup));
        routes.On<GetGroupId>(OnGetGroupId, when: request => request.GroupName == Host.Settings.Name);
        routes.On<GroupIdResponse>(OnGroupId, when: answer => answer.GroupName == Host.Settings.Name);
        routes.On<ThisActorSystemQuarantinedEvent>(quarantined => OnQuarantinedBy(quarantined.RemoteAddress));
        routes.On<UpdateMemberAddresses>(list => Host.UpdateMembers(list.Members));
        routes.On<AddressesExcluded>(excluded => Host.Peers.Excluded = excluded.Addresses);
        routes.On<LeaderPreference>(preference => Host.LeaderPreference = preference);
    }

    /// <summary>
    /// Reports the stored group id even if the replica has stopped, so that all members of the other group detect the conflict.
    /// </summary>
    private void OnGetGroupId(GetGroupId request)
    {
        if (replica.Incarnation is not null)
            replica.DuplicateGroups.Answer(request, OwnGroup);
        else if (replica.LastGroup != default || replica.Phase.IsBootstrapping)
            replica.DuplicateGroups.Answer(request, replica.LastGroup);
        replica.Recovery.OnGroupSeen(request.Group);
    }

    private void OnNodesKnown(ClusterNodesKnown known)
    {
        Host.UpNodes = known.Up;
        Host.AllUpNodes = known.AllUp;
        replica.DuplicateGroups.OnNodesKnown(known, replica.Incarnation?.Core.Configuration);
        if (Host.Settings.Members.Count > 0)
            return;
        Host.RepairContacts.Clear();
        Host.RepairContacts.UnionWith(known.Up.Select(static address => address.ToString()));
    }

    private void OnGroupId(GroupIdResponse answer)
    {
        replica.DuplicateGroups.OnPeerGroupId(answer.Group, answer.Member, OwnGroup);
        replica.Recovery.OnGroupSeen(answer.Group);
    }

    /// <summary>
    /// Handles being quarantined by another actor system, which may be any node, such as a client that was suspended. A quarantine by a
    /// member stops this replica, because it cannot reach that member until the process is restarted.
    /// </summary>
    private void OnQuarantinedBy(Address node)
    {
        if (Host.Health.Fault == ReplicaFault.Quarantined)
            return;
        if (replica.Incarnation?.Core.Configuration is { } configuration && configuration.Find(Host.Peers.MemberAt(node)) is null)
        {
            Host.Log.Warning(
                "Group {0}: {1}, which hosts no member, has quarantined this actor system. "
                + "It receives no messages from this replica until one of the two is restarted.", Host.Settings.Name, node);
            return;
        }

        replica.End(ReplicaFault.Quarantined, $"{node} has quarantined this actor system: the process must be restarted.");
    }
}
