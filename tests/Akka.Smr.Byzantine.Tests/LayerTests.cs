using Xunit;

namespace Akka.Smr.Byzantine.Tests;

public sealed class LayerTests
{
    private static readonly string[] BottomUp = ["Consensus", "Chain", "Transport", "Storage", "Clients", "Validators", "Hosting"];

    [Fact]
    public void Each_layer_uses_only_lower_ones()
    {
        var layering = new Layering(typeof(Validator).Assembly);
        Assert.Equal(BottomUp.Order(StringComparer.Ordinal), layering.Layers);
        Assert.Empty(layering.Violations(Layering.BottomUp(BottomUp)));
    }
}
