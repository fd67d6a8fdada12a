using Xunit;

namespace Akka.Smr.Coordination.Tests;

/// <summary>Enforces the layers that docs/internals/architecture.md describes.</summary>
public sealed class LayerTests
{
    private static readonly string[] BottomUp =
    [
        "Protos", "Serialization", "Model", "Store", "Clients", "Sessions", "Watches", "Keys", "WaitQueues",
        "Locks", "Elections", "Barriers", "Queues", "Services", "Leases", Layering.Root,
    ];

    private static readonly Layering Layering = new(typeof(Coordination).Assembly);

    // The extension creates locks, elections and the other recipes, and they reach the node's keys and sessions through it.
    [Fact]
    public void No_layer_references_a_layer_above_it() =>
        Assert.Empty(Layering.Violations(Layering.BottomUp(BottomUp), exempt: typeof(Coordination)));

    [Fact]
    public void Every_folder_is_a_layer() => Assert.Equal(BottomUp.Order(StringComparer.Ordinal), Layering.Layers);
}
