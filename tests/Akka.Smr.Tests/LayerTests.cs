using Xunit;

namespace Akka.Smr.Tests;

/// <summary>Enforces the layers that docs/internals/architecture.md describes.</summary>
public sealed class LayerTests
{
    private static readonly string[] Shared = ["Runtime", "Model", "Values", "Protocol"];

    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Runtime"] = [],
        ["Model"] = ["Runtime"],
        ["Values"] = ["Runtime", "Model"],
        ["Protocol"] = ["Runtime", "Model", "Values"],
        ["Observability"] = Shared,
        ["Storage"] = Shared,
        ["Transport"] = Shared,
        ["StateMachines"] = [.. Shared, "Observability", "Storage"],
        ["Clients"] = [.. Shared, "Observability", "Transport"],
        ["Replicas"] = [.. Shared, "Observability", "Storage", "Transport", "StateMachines"],
        ["Sites"] = [.. Shared, "Observability", "Storage", "StateMachines", "Clients"],
        ["Node"] = [.. Shared, "Observability", "Storage", "Transport", "StateMachines", "Clients", "Replicas", "Sites"],
        ["Extensibility"] = [.. Shared, "Observability", "Storage", "StateMachines", "Clients", "Node"],
    };

    // Subfolders from the bottom up. Each may use those before it.
    private static readonly string[] ReplicaFolders =
    [
        Layering.Root, "Copies", "Recovery", "Membership", "Upgrades", "Requests", "Zones", "Effects", "Durability", "Feeds", "Tables",
        "Erasure", "Receipts", "Leadership", "Moves", "Disks", "Monitoring", "HistoricalQueries", "Backups", "Standby", "Repair",
        "Incarnations", "Lifecycle",
    ];

    private static readonly string[] StateMachineFolders =
    [
        Layering.Root, "Watchdog", "Decisions", "Scheduling", "Tables", "Schema", "Keys", "Snapshots", "Pipeline", "Speculation", "Hosting",
    ];

    private static readonly Layering Layering = new(typeof(SmrClient).Assembly);

    [Fact]
    public void No_layer_references_a_layer_above_it() =>
        Assert.Empty(Layering.Violations((layer, used) => Allowed[layer].Contains(used)));

    [Fact]
    public void Folders_of_the_replicas_have_no_cycle()
    {
        var folders = new Layering(typeof(SmrClient).Assembly, "Replicas");

        Assert.Equal(ReplicaFolders.Order(StringComparer.Ordinal), folders.Layers);
        Assert.Empty(folders.Violations(Layering.BottomUp(ReplicaFolders)));
    }

    [Fact]
    public void Subfolders_of_the_state_machines_have_no_cycle()
    {
        var folders = new Layering(typeof(SmrClient).Assembly, "StateMachines");
        var mayUse = Layering.BottomUp(StateMachineFolders);

        // The user's actor, at the root, both declares the handlers and creates the host that runs them.
        Assert.Equal(StateMachineFolders.Order(StringComparer.Ordinal), folders.Layers);
        Assert.Empty(folders.Violations((folder, used) => folder == Layering.Root || mayUse(folder, used)));
    }

    [Fact]
    public void Every_folder_is_a_layer() => Assert.Equal(Allowed.Keys.Order(StringComparer.Ordinal), Layering.Layers);

    [Fact]
    public void A_reference_that_is_not_allowed_is_reported() => Assert.Contains(
        "Clients: Akka.Smr.SmrClient uses Model: Akka.Smr.ReadBound", Layering.Violations((_, used) => used != "Model"));
}
