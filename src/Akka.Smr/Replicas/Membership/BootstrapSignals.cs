using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// To a replica that bootstraps its group from cluster membership: the expected number of oldest nodes. It is sent again when they change,
/// and used until the group is bootstrapped. The names are placeholders made of host and port; each node's hello supplies its real name.
/// </summary>
internal sealed record ExpectedMembersKnown(IReadOnlyList<MemberAddress> Members) : ILocalMessage;

/// <summary>
/// To a replica that bootstraps its group from cluster membership: the nodes with its role that are up, including its own. It is sent again
/// when they change.
/// </summary>
internal sealed record ClusterNodesKnown(IReadOnlyList<Address> Up) : ILocalMessage
{
    /// <summary>The nodes that are up, with or without the role.</summary>
    public IReadOnlyList<Address> AllUp { get; init; } = [];
}
