using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Starts a group when its actor system has: with a replica where the node is a member, without one elsewhere. It waits for no other node,
/// for the host's own endpoints, its health checks among them, answer only once everything has started.
/// </summary>
internal sealed class GroupStarter(string group, ReplicatedActorProxyOptions options)
{
    /// <summary>The group's ref on this node. Throws <see cref="ConfigurationException"/> with what to do.</summary>
    /// <param name="actorSystem">The actor system.</param>
    /// <param name="stateMachine">Makes the state machine; null for a proxy in any case.</param>
    /// <param name="effects">Makes the actor that does outside what the state machine asks for, or null.</param>
    public async Task<IActorRef> Start(ActorSystem actorSystem, Props? stateMachine, Props? effects = null)
    {
        var system = (ExtendedActorSystem)actorSystem;
        CheckOwnAddress(system.Provider.DefaultAddress);
        var smr = Smr.Get(system);
        var settings = GroupSettings.Create(group, system.Settings.Config);
        if (options is ReplicatedActorOptions { NodeName: { } name })
            settings = settings with { NodeName = name };
        if (options.ServiceName is not null)
            settings = settings with { Members = await new DiscoveredMembers(system, group, options).Find(settings.NodeName, stateMachine is not null).ConfigureAwait(false) };

        if (stateMachine is not null && IsMember(system, settings))
        {
            StorageCheck.Check(system, settings, (ReplicatedActorOptions)options);
            SharedStorage.Place(system, settings, ((ReplicatedActorOptions)options).DataFolder);
            return effects is null ? smr.Start(settings, stateMachine) : smr.Start(settings, stateMachine, effects);
        }

        if (stateMachine is not null)
            system.Log.Info("{0}", Elsewhere(system, settings));
        return smr.StartProxy(settings);
    }

    /// <summary>Whether a replica belongs on this node. Who has a name, or waits to be added, is meant to be a member, and is told what is wrong if it can't be.</summary>
    public static bool IsMember(ExtendedActorSystem system, GroupSettings settings)
    {
        if (settings.BootstrapExpect > 0)
            return settings.Role.Length == 0 || !BootstrapValidator.IsInCluster(system) || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);
        var own = system.Provider.DefaultAddress.ToString();
        return settings.NodeName.Length > 0 || settings.Bootstrap == BootstrapMode.Join || settings.Members.Count == 0
            || settings.Members.Any(member => NodeAddress.Spell(member.Address) == own);
    }

    /// <summary>Why a node has no replica, and what to do if it should.</summary>
    private string Elsewhere(ExtendedActorSystem system, GroupSettings settings) => settings.BootstrapExpect > 0
        ? $"The replicated actor \"{group}\" runs elsewhere, and this node asks there: it has not the role {settings.Role}."
        : $"The replicated actor \"{group}\" runs elsewhere, and this node asks there: its address, {system.Provider.DefaultAddress}, is not among the members, " +
          $"{string.Join(", ", settings.Members.Select(member => member.Address))}. If it should be one of them, correct the list, or the host and port of this node.";

    // Akka.Remote writes its own address under all that it sends. From 0.0.0.0 nobody can be answered.
    private void CheckOwnAddress(Address own)
    {
        if (own.Host is "0.0.0.0" or "::" or "[::]")
        {
            throw new ConfigurationException(
                $"The replicated actor \"{group}\": this node calls itself {own}, where no other node finds it. Name the host by which they do, as in WithRemoting(\"0.0.0.0\", {own.Port}, publicHostname: \"10.0.0.1\").");
        }
    }
}
