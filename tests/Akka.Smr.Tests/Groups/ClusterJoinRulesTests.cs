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
    private const string Explicit = "akka.smr.form-cluster-after = 10 s\n";

    [Theory]
    [InlineData("akka.cluster.seed-nodes = []", false, "None")]
    [InlineData("akka.cluster.seed-nodes = []", true, "Code")]
    [InlineData(Seeds, true, "SeedNodes")]
    [InlineData(Seeds + "akka.smr.form-cluster-after = auto", true, "SeedNodes")]
    [InlineData(Management + "akka.discovery.method = \"<method>\"", false, "None")]
    [InlineData(Discovery, false, "None")]
    [InlineData(Management + Discovery, false, "Discovery")]
    [InlineData(OwnDiscovery, false, "Discovery")]
    [InlineData(Management + Discovery, true, "ClusterBootstrap")]
    [InlineData(Extension, false, "ClusterBootstrap")]
    [InlineData(Explicit, true, "None")]
    [InlineData(Explicit + Seeds, true, "None")]
    [InlineData(Explicit + Management + Discovery, false, "None")]
    [InlineData(Explicit + Management + Discovery, true, "ClusterBootstrap")]
    [InlineData(Explicit + Extension, false, "ClusterBootstrap")]
    public void Method_follows_from_the_settings_while_Cluster_Bootstrap_has_no_actor(string hocon, bool hasAskedToJoin, string expected)
    {
        var config = ConfigurationFactory.ParseString(hocon);
        var isExplicit = SmrSettings.Create(config).IsFormClusterAfterExplicit;

        Assert.Equal(expected, $"{ClusterJoinRules.Find(config, isExplicit, runsBootstrap: false, hasAskedToJoin)}");
    }
}
