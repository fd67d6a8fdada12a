using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Clients;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Sites.Leases;

/// <summary>Starts the parts of the site lease: the keeper on the nodes of both sites, and the group at the third site.</summary>
internal static class LeaseGroup
{
    /// <summary>Starts the keeper if this node belongs to a site. The stored terms may have a lease even if the settings do not.</summary>
    public static void StartKeeper(ExtendedActorSystem system)
    {
        if (SiteContext.Of(system).Lease is not { } lease)
            return;

        // Unsuitable settings fail the node's start here, and not the keeper later.
        if (lease.Terms is { HasLease: true } terms)
            _ = ProxySettings(system, terms);
        system.SystemActorOf(Props.Create(() => new LeaseKeeper()).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.SiteLease);
    }

    /// <summary>
    /// Points the lease's proxy to the third site of some terms, and returns it; null if the node must use none. The proxy is not one of
    /// the node's groups, so health checks, backups and the node's shutdown do not depend on the third site.
    /// </summary>
    public static IActorRef? Connect(ExtendedActorSystem system, SiteTerms terms)
    {
        var site = SiteContext.Of(system);
        var (lease, before) = (site.Lease!, site.Lease!.ThirdSite);

        // Storage at another address may be a copy. Its claims would halt the original deployment, whose third site it has stored.
        var hasMoved = lease.Stored is { Address: var old } && terms.Lists(old) && old != system.Provider.DefaultAddress.ToString();
        var proxy = !terms.HasLease || (hasMoved && !terms.HasThirdSiteOf(SiteTerms.Of(site.Settings))) ? null
            : before?.Terms.HasThirdSiteOf(terms) == true ? before.Proxy
            : system.SystemActorOf(
                GroupProxy.Props(ProxySettings(system, terms), localReplica: null).OnDispatcher(SmrDispatchers.Replicas),
                $"{GroupPaths.SiteLeaseProxy}-{terms.Version}");
        lease.ThirdSite = proxy is null ? null : new ThirdSiteProxy(terms, proxy);
        if (before is not null && !before.Proxy.Equals(proxy))
            before.Proxy.Tell(PoisonPill.Instance, ActorRefs.NoSender);
        return proxy;
    }

    /// <summary>Returns the settings of this node's replica of the lease's group; null unless the node belongs to the third site.</summary>
    public static GroupSettings? ReplicaSettings(ExtendedActorSystem system)
    {
        if (SiteContext.Of(system).Settings is not { IsEnabled: false, Lease: { IsEnabled: true } lease })
            return null;
        var settings = SettingsOf(system, lease.Group, lease.Members);
        return settings.Bootstrap == BootstrapMode.Join || NodeSettingsResolver.Complete(system, settings, true).OwnEntry is not null
            ? settings
            : throw new ConfigurationException(
                $"akka.smr.site.lease.members does not list this node, {system.Provider.DefaultAddress}, and akka.smr.site.name is empty. "
                + "On a node of the third site, list its address. On a node of the primary or the standby, set the name and the nodes.");
    }

    private static GroupSettings ProxySettings(ExtendedActorSystem system, SiteTerms terms) =>
        NodeSettingsResolver.Complete(system, SettingsOf(system, terms.Group, terms.ThirdSite), hostsReplica: false);

    private static GroupSettings SettingsOf(ExtendedActorSystem system, string group, IReadOnlyList<MemberAddress> members) =>
        GroupSettings.Create(group, system.Settings.Config) with { Members = members, BootstrapExpect = 0, Role = "" };
}
