using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>What a region's settings leave to its node: who and where it is, and what it shares the fate of.</summary>
internal static class RegionNodeResolver
{
    /// <summary>Fills in what was left open.</summary>
    public static RegionSettings Complete(ExtendedActorSystem system, RegionSettings asked)
    {
        IReadOnlyList<MemberAddress> members = [.. asked.Members.Select(static member => member with { Address = NodeAddress.Spell(member.Address) })];

        // With the local actor provider there is nobody else.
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

    /// <summary>Whether this node is one of those that the region's role means.</summary>
    public static bool MayHaveAggregates(ExtendedActorSystem system, RegionSettings settings) =>
        settings.Role.Length == 0 || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);

    private static string ZoneOf(ExtendedActorSystem system, RegionSettings asked)
    {
        if (asked.Zone.Length > 0 || asked.ZoneRole.Length == 0 || !BootstrapValidator.IsInCluster(system))
            return asked.Zone;
        return Cluster.Cluster.Get(system).SelfRoles.Where(role => role.StartsWith(asked.ZoneRole, StringComparison.Ordinal)).Order(StringComparer.Ordinal).FirstOrDefault() ?? "";
    }
}
