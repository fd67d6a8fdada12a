using Akka.Actor;
using Akka.Smr.Extensibility;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>Resolves the node-specific parts of a region's settings: node name, address and zone.</summary>
internal static class RegionNodeResolver
{
    /// <summary>Fills in the settings that were left unset.</summary>
    public static RegionSettings Complete(ExtendedActorSystem system, RegionSettings requested)
    {
        var group = requested.Group with
        {
            Name = requested.Name,
            Members = requested.Members,
            Zone = requested.Zone.Length > 0 ? requested.Zone : requested.Group.Zone,
            LeaderZone = requested.LeaderZone.Length > 0 ? requested.LeaderZone : requested.Group.LeaderZone,
            StorageName = requested.Group.StorageName.Length > 0 ? requested.Group.StorageName : requested.Name,
        };
        group = RegionSections.FitToMemory(system, RegionSections.Complete(system, group, requested.ZoneRole, out var zone));
        return requested with { Group = group with { Members = [] }, Members = group.Members, Zone = zone };
    }

    /// <summary>Fits the default number of active aggregates on disk to the memory of the process.</summary>
    public static RegionSettings WithAwakeLimit(ActorSystem system, RegionSettings settings) =>
        settings is { State: AggregateStorage.Disk, AwakeAggregates: 0 }
            ? settings with { AwakeAggregates = (int)RegionSections.ScaledToMemory(system, settings.AwakeAggregatesAmong(shards: 1)) }
            : settings;

    /// <summary>Returns true if the region requires no role or this node has the role.</summary>
    public static bool MayHaveAggregates(ExtendedActorSystem system, RegionSettings settings) =>
        settings.Role.Length == 0 || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);
}
