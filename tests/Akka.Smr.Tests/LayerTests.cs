using Xunit;

namespace Akka.Smr.Tests;

/// <summary>Enforces the layers that docs/internals/architecture.md describes.</summary>
public sealed class LayerTests
{
    private static readonly string[] Shared = ["Runtime", "Model", "Protocol"];

    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Runtime"] = [],
        ["Model"] = ["Runtime"],
        ["Protocol"] = ["Runtime", "Model"],
        ["Observability"] = Shared,
        ["Storage"] = Shared,
        ["Transport"] = Shared,
        ["StateMachines"] = [.. Shared, "Observability", "Storage"],
        ["Clients"] = [.. Shared, "Observability", "Transport", "StateMachines"],
        ["Replicas"] = [.. Shared, "Observability", "Storage", "Transport", "StateMachines"],
        ["Sites"] = [.. Shared, "Observability", "Storage", "StateMachines", "Clients"],
        ["Node"] = [.. Shared, "Observability", "Storage", "Transport", "StateMachines", "Clients", "Replicas", "Sites"],
    };

    private static readonly Layering Layering = new(typeof(SmrClient).Assembly);

    [Fact]
    public void No_layer_references_a_layer_above_it() =>
        Assert.Empty(Layering.Violations((layer, used) => Allowed[layer].Contains(used)));

    [Fact]
    public void Clients_use_only_the_loss_check_of_the_state_machines() => Assert.All(
        Layering.Violations((layer, used) => (layer, used) != ("Clients", "StateMachines")),
        violation => Assert.Contains("Akka.Smr.StateMachines.Fidelity.", violation, StringComparison.Ordinal));

    [Fact]
    public void Every_folder_is_a_layer() => Assert.Equal(Allowed.Keys.Order(StringComparer.Ordinal), Layering.Layers);

    [Fact]
    public void A_reference_that_is_not_allowed_is_reported() => Assert.Contains(
        "Clients: Akka.Smr.SmrClient uses Model: Akka.Smr.ReadBound", Layering.Violations((_, used) => used != "Model"));
}
