using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Hosting.Startup;

/// <summary>
/// Starts a group after its actor system has started: a replica on a member node, and a proxy elsewhere. It does not wait for other nodes,
/// because the host's endpoints, including its health checks, respond only after start-up is complete.
/// </summary>
internal sealed class GroupStarter(string group, ReplicatedActorProxyOptions options)
{
    /// <summary>
    /// Starts the group and returns its actor reference on this node. Throws a <see cref="ConfigurationException"/> that states the remedy.
    /// </summary>
    /// <param name="actorSystem">The actor system.</param>
    /// <param name="stateMachine">Creates the state machine; null to start only a proxy.</param>
    /// <param name="effects">Creates the actor that executes the state machine's effects; null for none.</param>
    public async Task<IActorRef> Start(ActorSystem actorSystem, Props? stateMachine, Props? effects = null)
    {
        var system = (ExtendedActorSystem)actorSystem;
        var smr = Smr.Get(system);
        var (settings, hasReplica) = await Prepare(system, GroupSettings.Create(group, system.Settings.Config), stateMachine is not null)
            .ConfigureAwait(false);
        return !hasReplica ? smr.StartProxy(settings)
            : effects is null ? smr.Start(settings, stateMachine!)
            : smr.Start(settings, stateMachine!, effects);
    }

    /// <summary>Discovers the members, decides whether this node runs a replica, and prepares its storage if so.</summary>
    public async Task<(GroupSettings Settings, bool HasReplica)> Prepare(ExtendedActorSystem system, GroupSettings settings, bool mayHost)
    {
        CheckOwnAddress(system.Provider.DefaultAddress);
        AuditCategory.UseFor(system);
        var isTest = TestNodeSetup.IsIn(system);
        if (!isTest && options is ReplicatedActorOptions { NodeName: { } name })
            settings = settings with { NodeName = name };
        if (!isTest && options.ServiceName is not null)
            settings =
                settings with
                {
                    Members = await new DiscoveredMembers(system, group, options).Find(settings.NodeName, mayHost)
                        .ConfigureAwait(false)
                };

        if (mayHost && IsMember(system, settings))
        {
            StorageCheck.Check(system, settings, (ReplicatedActorOptions)options);
            SharedStorage.ApplyDataFolder(system, settings, ((ReplicatedActorOptions)options).DataFolder);
            return (settings, true);
        }

        if (mayHost)
            system.Log.Info("{0}", DescribeWhyProxy(system, settings));
        return (settings, false);
    }

    /// <summary>
    /// Returns true if this node should run a replica. A node that has a name or is set to join counts as a member, so that it gets an
    /// error if it cannot be one.
    /// </summary>
    public static bool IsMember(ExtendedActorSystem system, GroupSettings settings)
    {
        if (settings.BootstrapExpect > 0)
            return settings.Role.Length == 0 || !BootstrapValidator.IsInCluster(system)
                || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);
        return IsMemberAt(system.Provider.DefaultAddress.ToString(), settings);
    }

    /// <summary>Returns true if a node at an address should run a replica of a group with a member list.</summary>
    public static bool IsMemberAt(string address, GroupSettings settings) =>
        settings.NodeName.Length > 0 || settings.Bootstrap == BootstrapMode.Join || settings.Members.Count == 0
        || settings.Members.Any(member => NodeAddress.Normalize(member.Address) == address);

    /// <summary>Explains why this node runs no replica, and what to change if it should.</summary>
    private string DescribeWhyProxy(ExtendedActorSystem system, GroupSettings settings) => settings.BootstrapExpect > 0
        ? $"The replicated actor \"{group}\" runs only as a proxy on this node: the node does not have the role {settings.Role}."
        : $"The replicated actor \"{group}\" runs only as a proxy on this node: its address, {system.Provider.DefaultAddress}, is not "
            + $"among the members, " +
          $"{string.Join(", ", settings.Members.Select(member => member.Address))}. "
          + $"If it should be one of them, correct the list, or the host and port of this node.";

    // Akka.Remote sends its own address with every message, and other nodes cannot reply to 0.0.0.0.
    private void CheckOwnAddress(Address own)
    {
        if (own.Host is "0.0.0.0" or "::" or "[::]")
        {
            throw new ConfigurationException(
                $"The replicated actor \"{group}\": this node advertises the address {own}, which other nodes cannot reach. "
                + $"Set a reachable public host name, as in WithRemoting(\"0.0.0.0\", {own.Port}, publicHostname: \"10.0.0.1\").");
        }
    }
}
