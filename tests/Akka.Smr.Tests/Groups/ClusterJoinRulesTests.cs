using Akka.Configuration;
using Akka.Smr.Node.Clustering;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests which applications keep their own way to join a cluster.</summary>
public sealed class ClusterJoinRulesTests
{
    private const string Seeds = "akka.cluster.seed-nodes = [\"akka.tcp://s@n1:1\"]\n";
    private const string Management = "akka.management.cluster.bootstrap.contact-point-discovery.discovery-method = akka.discovery\n";
    private const string Discovery = "akka.discovery.method = config\n";
    private const string OwnDiscovery = "akka.management.cluster.bootstrap.contact-point-discovery.discovery-method = dns\n";
    private const string Extension =
        "akka.extensions = [\"Akka.Management.Cluster.Bootstrap.ClusterBootstrapProvider, Akka.Management\"]\n";

    [Theory]
    [InlineData("akka.cluster.seed-nodes = []", false, false, false)]
    [InlineData("akka.cluster.seed-nodes = []", true, true, false)]
    [InlineData(Seeds, false, true, false)]
    [InlineData(Seeds + Extension, true, true, false)]
    [InlineData(Management + "akka.discovery.method = \"<method>\"", false, false, false)]
    [InlineData(Discovery, false, false, false)]
    [InlineData(Management + Discovery, false, true, false)]
    [InlineData(OwnDiscovery, false, true, false)]
    [InlineData(Management + Discovery, true, true, true)]
    [InlineData(Extension, false, true, true)]
    public void Way_to_join_follows_from_the_settings_while_Cluster_Bootstrap_has_no_actor(
        string hocon, bool hasAskedToJoin, bool hasWay, bool usesBootstrap)
    {
        var config = ConfigurationFactory.ParseString(hocon);

        Assert.Equal(hasWay, ClusterJoinRules.HasWayToJoin(config, runsBootstrap: false, hasAskedToJoin));
        Assert.Equal(usesBootstrap, ClusterJoinRules.UsesBootstrap(config, runsBootstrap: false, hasAskedToJoin));
    }
}
