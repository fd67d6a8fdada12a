using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Model;

/// <summary>Determines whether this node is a member of a group.</summary>
internal static class Membership
{
    /// <summary>
    /// Decides from the settings alone. The cluster may still be starting, and may even be waiting for this result if a split brain
    /// resolver needs a lease.
    /// </summary>
    public static bool IsMember(ExtendedActorSystem system, GroupSettings group)
    {
        // A node without remoting forms a single-member group.
        if (system.Provider.DefaultAddress.Host is null || group.Bootstrap == BootstrapMode.Join)
            return true;
        if (group.BootstrapExpect > 0)
            return group.Role.Length == 0 || system.Settings.Config.GetStringList("akka.cluster.roles", []).Contains(group.Role);
        return NodeSettingsResolver.Complete(system, group, hostsReplica: true).OwnEntry is not null;
    }
}
