using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Sites;

/// <summary>Checks a node's place in the sites, and starts its <see cref="SiteActor"/>.</summary>
internal static class SiteStartup
{
    /// <summary>
    /// Starts the actor if the node belongs to a site. Throws a <see cref="ConfigurationException"/> for unsuitable settings.
    /// </summary>
    /// <param name="system">The actor system.</param>
    /// <param name="clients">Returns the client of a group that was started on this node, or null.</param>
    public static SiteClient Start(ExtendedActorSystem system, Func<string, SmrClient?> clients)
    {
        var (settings, own) = (SiteContext.Of(system).Settings, system.Provider.DefaultAddress);
        if (!settings.IsEnabled)
            return new SiteClient(system, calls: null);
        var defaults = GroupSettings.Create(GroupPaths.Site, system.Settings.Config);
        var listed = settings.Nodes.FirstOrDefault(node => node.Address == own.ToString());
        var node = listed?.Name ?? (defaults.NodeName.Length > 0 ? defaults.NodeName : MemberList.NameOf(own));
        if (settings.OtherNodes.FirstOrDefault(other => other.Address == own.ToString() || other.Name == defaults.NodeName) is { } foreign)
        {
            throw new ConfigurationException(
                $"akka.smr.site.name = \"{settings.Name}\", but akka.smr.site.nodes lists this node in {settings.OtherName}, as "
                + $"{foreign.Name}. Set the name of this node's own site.");
        }

        // The store is an instance of its own, like that of a group.
        defaults = defaults with { StorageName = "" };
        if (settings.SnapshotPluginId.Length > 0)
            defaults = defaults with { SnapshotPluginId = settings.SnapshotPluginId };
        defaults = PluginInstances.DeclareAndValidateStore(system, SiteStorage.UseDataFolder(system, defaults));
        var actor = system.SystemActorOf(
            Props.Create(() => new SiteActor(defaults, node)).OnDispatcher(SmrDispatchers.Replicas), GroupPaths.Site);
        var anchor = new SmrClient(GroupPaths.Site, actor, system);
        return new SiteClient(system, (progress, cancellationToken) => new SiteCalls(anchor, clients, progress, cancellationToken));
    }
}
