using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites;

/// <summary>
/// Derives what a node of the primary may bootstrap from the reports of other nodes. It is a pure function of the reports.
/// </summary>
/// <param name="settings">The settings of the sites.</param>
/// <param name="reports">The recent reports of the listed nodes of both sites.</param>
/// <param name="isDown">Returns true if the node at an address has been silent for <c>site.timeout</c>.</param>
internal sealed class InventoryRules(SiteSettings settings, IReadOnlyList<SiteReport> reports, Predicate<string> isDown)
{
    public static string[] Sorted(IEnumerable<string> owners) => [.. owners.Distinct().Order(StringComparer.Ordinal)];

    public static string EntryOf(ReplicaProgress replica) => SiteInventory.EntryOf(replica.Name, replica.Owner);

    /// <summary>Returns a node's next inventory.</summary>
    /// <param name="inventory">The current one.</param>
    /// <param name="waiting">The groups and regions whose replicas on the node have found empty storage.</param>
    public SiteInventory Apply(SiteInventory inventory, IEnumerable<string> waiting)
    {
        var others = reports.Where(report => report.State.Site == settings.OtherName).ToList();
        var found = Sorted(others.SelectMany(DataOf));
        var answered = others.Where(IsComplete).Select(static report => report.Address).ToList();
        var isFinal = settings.OtherNodes.All(node => answered.Contains(node.Address) || isDown(node.Address));
        if (isFinal && (answered.Count > settings.OtherNodes.Count / 2 || settings.BootstrapAlone))
            return inventory with { IsUnconfirmed = false, Held = Sorted(inventory.Held.Except(waiting)), Elsewhere = found };

        // A site whose majority has its storage knows by itself what exists, and so does not wait for the other.
        var intact = reports.Where(report => report.State.Site == settings.Name).Select(static report => report.State.Inventory)
            .OfType<SiteInventory>().Where(static known => !known.IsUnconfirmed).ToList();
        var adopts = inventory.IsUnconfirmed && isFinal && intact.Count > settings.Nodes.Count / 2;
        var adopted = adopts ? intact.SelectMany(static known => known.Held.Concat(known.Elsewhere).Concat(known.AtSite)) : [];
        return inventory with
        {
            IsUnconfirmed = inventory.IsUnconfirmed && !adopts,
            Elsewhere = Sorted([.. inventory.Elsewhere, .. found, .. adopted]),
        };
    }

    /// <summary>A state that version 1.1.0 has stored has no inventory, so the cut and the running replicas count too.</summary>
    private static IEnumerable<string> DataOf(SiteReport report) =>
    [
        .. report.State.Inventory?.Held ?? [],
        .. (report.State.Cut?.Groups ?? []).Select(static position => SiteInventory.EntryOf(position.Name, position.Owner)),
        .. report.Replicas.Where(static replica => replica.Group != default).Select(EntryOf),
    ];

    /// <summary>Returns false if the node may have data that it has not read yet.</summary>
    private static bool IsComplete(SiteReport report) =>
        !report.Replicas.Where(static replica => replica.IsLoading).Select(EntryOf).Except(DataOf(report)).Any()
        && (report is not { State: { Inventory: null, Cut: null }, Replicas.Count: 0 }
            || report.State.Record.RoleOf(report.State.Site) != SiteRole.Halted);
}
