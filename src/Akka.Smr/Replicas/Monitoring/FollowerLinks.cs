using Akka.Smr.Raft;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Transport.Liveness;

namespace Akka.Smr.Replicas.Monitoring;

/// <summary>Reports a follower's links to the other followers. Raft needs them only when the leader fails.</summary>
internal static class FollowerLinks
{
    /// <summary>Adds the other voters that a follower cannot reach to its status.</summary>
    public static GroupStatus WithLinks(this GroupStatus status, IReplicaIncarnation incarnation, string? leader)
    {
        var (core, host) = (incarnation.Core, incarnation.Host);
        if (incarnation.IsCopy || leader is null || core.Role == RoleKind.Leader || core.Configuration is not { } configuration)
            return status;
        var links = new List<(string Name, LinkState State)>();
        foreach (var member in configuration.Members.ToArray())
        {
            if (member.IsVoter && member.Identity != core.Self && MemberNames.NameOf(member) != leader
                && host.Peers.AddressOf(member.Identity) is { } address && AddressCache.TryParse(address, out var node)
                && node.Host is not null)
                links.Add((MemberNames.NameOf(member), NodeLinks.Of(host.Context.System).Check(node)));
        }

        return status with
        {
            UnreachableMembers = [.. links.Where(static link => link.State == LinkState.Broken).Select(static link => link.Name)],
            IsCheckingLinks = links.Exists(static link => link.State == LinkState.Unknown),
        };
    }
}
