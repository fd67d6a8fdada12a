using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Resolves the node-specific parts of a region's settings: node name, address and zone.</summary>
internal static class RegionNodeResolver
{
    /// <summary>Fills in the settings that were left unset.</summary>
    public static RegionSettings Complete(ExtendedActorSystem system, RegionSettings requested)
    {
        // Settings that were created in code have not passed through the parser.
        if (SmrSettings.HasLegacyDefaults(system.Settings.Config))
            requested = RegionSettingsParser.WithLegacyDefaults(requested);
        IReadOnlyList<MemberAddress> members =
            [.. requested.Members.Select(static member => member with { Address = NodeAddress.Normalize(member.Address) })];

        // With the local actor provider there are no other nodes.
        var own = system.Provider.DefaultAddress;
        if (members.Count == 0 && requested.ExpectNodes == 0 && own.Host is null)
            members = [new MemberAddress(
                requested.Group.NodeName.Length > 0 ? requested.Group.NodeName : MemberList.NameOf(own), own.ToString())];
        var zone = ZoneOf(system, requested);
        var group = requested.Group with
        {
            Name = requested.Name,
            Members = members,
            Zone = zone,
            LeaderZone = requested.LeaderZone.Length > 0 ? requested.LeaderZone : requested.Group.LeaderZone,
            StorageName = requested.Group.StorageName.Length > 0 ? requested.Group.StorageName : requested.Name,
        };
        group = NodeSettingsResolver.Complete(system, group, hostsReplica: true);
        return requested with { Group = group with { Members = [] }, Members = group.Members, Zone = zone };
    }

    /// <summary>Returns true if the region requires no role or this node has the role.</summary>
    public static bool MayHaveAggregates(ExtendedActorSystem system, RegionSettings settings) =>
        settings.Role.Length == 0 || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);

    private static string ZoneOf(ExtendedActorSystem system, RegionSettings requested) =>
        requested.Zone.Length > 0 ? requested.Zone
        : requested.Group.Zone.Length > 0 ? requested.Group.Zone
        : NodeZone.Of(system, requested.ZoneRole == NodeZone.DefaultRolePrefix ? null : requested.ZoneRole);
}
