using Xunit;

namespace Akka.Smr.Aggregates.Tests;

/// <summary>Enforces the layers that docs/internals/architecture.md describes.</summary>
public sealed class LayerTests
{
    private static readonly string[] BottomUp =
        ["Model", "Plans", "Protocol", "Definitions", "Placement", "Routing", "Shards", "Handovers", "Regions", "Events", "Projections",
            Layering.Root, "Testing"];

    private static readonly Layering Layering = new(typeof(RegionClient).Assembly);

    [Fact]
    public void No_layer_references_a_layer_above_it() => Assert.Empty(Layering.Violations(Layering.BottomUp(BottomUp)));

    [Fact]
    public void Every_folder_is_a_layer() => Assert.Equal(BottomUp.Order(StringComparer.Ordinal), Layering.Layers);
}
