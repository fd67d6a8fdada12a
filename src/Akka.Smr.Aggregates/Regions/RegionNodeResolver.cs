using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Resolves the node-specific parts of a region's settings: node name, address and zone.</summary>
internal static class RegionNodeResolver
{
    /// <summary>Fills in the settings that were left unset.</summary>
    public static RegionSettings Complete(ExtendedActorSystem system, RegionSettings asked)
    {
        IReadOnlyList<MemberAddress> members = [.. asked.Members.Select(static member => member with { Address = NodeAddress.Spell(member.Address) })];

        // With the local actor provider there are no other nodes.
        var own = system.Provider.DefaultAddress;
        if (members.Count == 0 && asked.ExpectNodes == 0 && own.Host is null)
            members = [new MemberAddress(asked.Group.NodeName.Length > 0 ? asked.Group.NodeName : MemberList.NameOf(own), own.ToString())];
        var group = asked.Group with
        {
            Name = asked.Name,
            Members = members,
            StorageName = asked.Group.StorageName.Length > 0 ? asked.Group.StorageName : asked.Name,
        };
        group = NodeSettingsResolver.Complete(system, group, hostsReplica: true);
        return asked with { Group = group with { Members = [] }, Members = group.Members, Zone = ZoneOf(system, asked) };
    }

    /// <summary>Returns true if the region requires no role or this node has the role.</summary>
    public static bool MayHaveAggregates(ExtendedActorSystem system, RegionSettings settings) =>
        settings.Role.Length == 0 || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);

    private static string ZoneOf(ExtendedActorSystem system, RegionSettings asked)
    {
        if (asked.Zone.Length > 0 || asked.ZoneRole.Length == 0 || !BootstrapValidator.IsInCluster(system))
            return asked.Zone;
        return Cluster.Cluster.Get(system).SelfRoles.Where(role => role.StartsWith(asked.ZoneRole, StringComparison.Ordinal)).Order(StringComparer.Ordinal).FirstOrDefault() ?? "";
    }
}
