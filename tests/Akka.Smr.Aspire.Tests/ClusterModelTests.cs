using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Xunit;

namespace Akka.Smr.Aspire.Tests;

/// <summary>Tests the resources that a cluster adds, without starting them.</summary>
public sealed class ClusterModelTests
{
    private static readonly string Tickets = Repository.PathOf("examples/Aspire/Tickets");

    [Fact]
    public void Second_cluster_gets_the_ports_after_those_of_the_first()
    {
        var builder = DistributedApplication.CreateBuilder();
        var nodes = builder.AddSmrCluster("a", Tickets).Concat(builder.AddSmrCluster("b", Tickets, b => b.Nodes = 1));
        Assert.Equal(
            ["a-n1:4051", "a-n2:4052", "a-n3:4053", "b-n1:4054"],
            from node in nodes
            from endpoint in node.Resource.Annotations.OfType<EndpointAnnotation>()
            where endpoint.Name == "akka"
            select $"{node.Resource.Name}:{endpoint.Port}");
    }

    [Theory]
    [InlineData(0, 4051)]
    [InlineData(8, 4051)]
    [InlineData(3, 0)]
    [InlineData(3, 65534)]
    public void Options_out_of_range_are_refused(int nodes, int port) => Assert.Throws<ArgumentOutOfRangeException>(() =>
        DistributedApplication.CreateBuilder().AddSmrCluster("a", Tickets, a => (a.Nodes, a.FirstPort) = (nodes, port)));

    [Fact]
    public void Publishing_is_refused() => Assert.Throws<NotSupportedException>(() =>
        DistributedApplication.CreateBuilder(["--operation", "publish"]).AddSmrCluster("a", Tickets));
}
