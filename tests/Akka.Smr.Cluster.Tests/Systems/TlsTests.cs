using Akka.Actor;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Tests a group configured by <c>hocon/tls.conf</c>, with a self-signed certificate.</summary>
[Collection(TestCollections.Systems)]
public sealed class TlsTests : IDisposable
{
    private readonly SelfSigned _tls = new();

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task Write_on_one_node_is_readable_on_all()
    {
        await using var nodes = await TestNodes.Start("cluster", extraConfig: _tls.Configuration, protocol: "akka.ssl.tcp");
        var proxy = nodes.ExtraNode.StartProxy();

        Assert.Equal("akka.ssl.tcp", ((ExtendedActorSystem)nodes.ExtraNode.System).Provider.DefaultAddress.Protocol);
        Assert.Equal(new Sum(1), await proxy.Ask<Sum>(new Add(1), TimeSpan.FromSeconds(20)));
        foreach (var node in nodes.All)
            Assert.Equal(new Sum(1), (await node.Client.Query<Sum>(new GetSum())).Value);
    }
}
