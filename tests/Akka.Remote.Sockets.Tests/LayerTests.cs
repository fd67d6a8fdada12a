namespace Akka.Remote.Sockets.Tests;

/// <summary>Enforces the layers that docs/internals/architecture.md describes.</summary>
public sealed class LayerTests
{
    private static readonly string[] BottomUp =
        ["IO", "Framing", "Loops", "Channels", "Settings", "Tls", "Connections", Layering.Root];

    private static readonly Layering Layering = new(typeof(SocketTransport).Assembly);

    [Fact]
    public void No_layer_references_a_layer_above_it() => Assert.Empty(Layering.Violations(Layering.BottomUp(BottomUp)));

    [Fact]
    public void Every_folder_is_a_layer() => Assert.Equal(BottomUp.Order(StringComparer.Ordinal), Layering.Layers);
}
