using Akka.Actor;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Replicas.Lifecycle;

/// <summary>The texts that name the nodes for which a replica with empty storage waits, and the setting that selects them.</summary>
internal static class BootstrapWait
{
    /// <summary>Describes a cluster that has fewer nodes than <c>bootstrap-expect</c>.</summary>
    public static string ForMoreNodes(GroupSettings settings, IReadOnlyList<Address> up) =>
        $"It waits until {settings.BootstrapExpect} nodes{WithRole(settings)} are up in the Akka cluster, because of {CountKey(settings)}. "
        + (up.Count == 0 ? "This node knows none. Check that it has joined the cluster." : $"So far these are: {string.Join(", ", up)}.");

    public static string ForDenials(GroupSettings settings, IEnumerable<Address> nodes) =>
        $"It waits for {string.Join(", ", nodes)}. With {CountKey(settings)}, every node of the cluster must confirm that it is new. "
        + "Those nodes are unreachable, have not read their storage, or have earlier data of it. Repair them, or down them.";

    public static string ForMembers(GroupSettings settings, IEnumerable<string> awaited, bool asksOtherMembers)
    {
        var section = RestoreTarget.Of(settings).Section;
        var choice = settings.BootstrapExpect > 0
            ? $"With {CountKey(settings)}, the {settings.BootstrapExpect} oldest nodes{WithRole(settings)} of the cluster bootstrap it. "
                + $"Start it on those nodes, or set {section}.role to a role that only its nodes have."
            : $"All nodes in {section}.members bootstrap it together. "
                + "Start it on those nodes, or remove those that have left from the list.";
        var join = asksOtherMembers
            ? " A node with bootstrap = join takes part only if it is a member of another group, and all members of its groups confirm "
                + "that this one is new. Remove any restore-from that is left from an earlier restore."
            : "";
        return $"It waits for {string.Join(", ", awaited)}. {choice}{join}";
    }

    private static string WithRole(GroupSettings settings) => settings.Role.Length == 0 ? "" : $" with the role \"{settings.Role}\"";

    private static string CountKey(GroupSettings settings) =>
        $"{RestoreTarget.Of(settings).Section}.{(settings.Region.Length > 0 ? "expect-nodes" : "bootstrap-expect")}";
}
