using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Leases;

/// <summary>Starts the parts of the site lease: the keeper on the nodes of both sites, and the group at the third site.</summary>
internal static class LeaseGroup
{
    /// <summary>
    /// Starts the keeper if this node's site has a lease. Its proxy is not one of the node's groups, so health checks, backups and the
    /// node's shutdown do not depend on the third site.
    /// </summary>
    public static void StartKeeper(ExtendedActorSystem system)
    {
        var site = SiteContext.Of(system);
        if (site.Lease is not { } lease)
            return;
        var settings = NodeSettingsResolver.Complete(system, SettingsOf(system), hostsReplica: false);
        lease.Proxy = system.SystemActorOf(
            GroupProxy.Props(settings, localReplica: null).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.SiteLeaseProxy);
        system.SystemActorOf(Props.Create(() => new LeaseKeeper()).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.SiteLease);
    }

    /// <summary>Returns the settings of this node's replica of the lease's group; null unless the node belongs to the third site.</summary>
    public static GroupSettings? ReplicaSettings(ExtendedActorSystem system)
    {
        if (SiteContext.Of(system).Settings is not { IsEnabled: false, Lease.IsEnabled: true })
            return null;
        var settings = SettingsOf(system);
        return settings.Bootstrap == BootstrapMode.Join || NodeSettingsResolver.Complete(system, settings, true).OwnEntry is not null
            ? settings
            : throw new ConfigurationException(
                $"akka.smr.site.lease.members does not list this node, {system.Provider.DefaultAddress}, and akka.smr.site.name is empty. "
                + "On a node of the third site, list its address. On a node of the primary or the standby, set the name and the nodes.");
    }

    private static GroupSettings SettingsOf(ExtendedActorSystem system)
    {
        var lease = SiteContext.Of(system).Settings.Lease;
        return GroupSettings.Create(lease.Group, system.Settings.Config) with { Members = lease.Members, BootstrapExpect = 0, Role = "" };
    }
}
