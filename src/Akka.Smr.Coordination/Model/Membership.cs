using Akka.Actor;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Model;

/// <summary>Whether this node is one of the members of a group.</summary>
internal static class Membership
{
    /// <summary>Judges by settings alone. The cluster may still be starting, and even wait for this answer, when a split brain resolver needs a lease.</summary>
    public static bool IsMember(ExtendedActorSystem system, GroupSettings group)
    {
        // A node that nobody can reach is a group of its own.
        if (system.Provider.DefaultAddress.Host is null || group.Bootstrap == BootstrapMode.Join)
            return true;
        if (group.BootstrapExpect > 0)
            return group.Role.Length == 0 || system.Settings.Config.GetStringList("akka.cluster.roles", []).Contains(group.Role);
        return NodeSettingsResolver.Complete(system, group, hostsReplica: true).OwnLine is not null;
    }
}
