using Akka.Actor;

namespace Akka.Smr.Model.Settings;

/// <summary>Resolves the zone of a node, which its groups, regions and services share.</summary>
internal static class NodeZone
{
    /// <summary>The default of <c>akka.smr.zone-role</c>.</summary>
    public const string DefaultRolePrefix = "zone-";

    /// <summary>Returns <c>akka.smr.zone</c>, or else the first cluster role with the prefix. Empty if there is neither.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="rolePrefix">Replaces <c>akka.smr.zone-role</c>.</param>
    public static string Of(ExtendedActorSystem system, string? rolePrefix = null)
    {
        var config = system.Settings.Config;
        var zone = config.GetString("akka.smr.zone", "") ?? "";
        var prefix = rolePrefix ?? config.GetString("akka.smr.zone-role", DefaultRolePrefix) ?? "";
        if (zone.Length > 0 || prefix.Length == 0 || !BootstrapValidator.IsInCluster(system))
            return zone;
        return Cluster.Cluster.Get(system).SelfRoles.Where(role => role.StartsWith(prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal).FirstOrDefault() ?? "";
    }
}
