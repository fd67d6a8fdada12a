using System.Globalization;
using Xunit;
using YamlDotNet.RepresentationModel;

namespace Akka.Smr.Deployment.Tests;

/// <summary>Compares the guide with the application that the other tests run.</summary>
[Trait("Category", "Quick")]
public sealed class GuideTests
{
    private const string ZoneLabel = "topology.kubernetes.io/zone";

    [Fact]
    public void Program_is_the_tested_one_apart_from_its_discovery()
    {
        var tested = Guide.Read("tests/Applications/Kiosk/Program.cs").Split('\n')
            .Where(static line => !line.EndsWith("// Tests only.", StringComparison.Ordinal));
        var shown = Guide.Block("csharp").Split('\n')
            .Where(static line => !line.Contains("Kubernetes", StringComparison.Ordinal))
            .Select(static line => line.Replace("WithClusterBootstrap", "WithTestBootstrap", StringComparison.Ordinal));

        Assert.Equal(tested, shown);
    }

    [Fact]
    public void Deployment_fits_the_program_and_replaces_one_pod_at_a_time()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(Guide.Block("yaml")));
        var deployment = SpecOf("Deployment");
        var autoscaler = SpecOf("HorizontalPodAutoscaler");
        var pod = deployment["template"]["spec"];
        var container = pod["containers"][0];
        var program = Guide.Block("csharp");

        Assert.Equal(1, Number(deployment["strategy"]["rollingUpdate"]["maxSurge"]));
        Assert.Equal(0, Number(deployment["strategy"]["rollingUpdate"]["maxUnavailable"]));
        Assert.Contains($"Expect = {autoscaler["minReplicas"]};", program);
        Assert.False(((YamlMappingNode)deployment).Children.ContainsKey("replicas"));
        Assert.Equal(1, Number(autoscaler["behavior"]["scaleDown"]["policies"][0]["value"]));
        Assert.Equal(container["resources"]["requests"]["memory"], container["resources"]["limits"]["memory"]);
        Assert.Contains($"\"{container["readinessProbe"]["httpGet"]["path"]}\"", program);
        Assert.Contains($"\"{container["livenessProbe"]["httpGet"]["path"]}\"", program);
        Assert.All((YamlSequenceNode)container["env"], variable => Assert.Contains($"settings[\"{variable["name"]}\"]", program));

        // Old pods must not count, because the rollout removes them afterwards.
        var zones = ((YamlSequenceNode)pod["topologySpreadConstraints"]).Single(static one => one["topologyKey"].ToString() == ZoneLabel);
        Assert.Equal("pod-template-hash", zones["matchLabelKeys"][0].ToString());

        // The default of ready-after is 10 s, and the actor system may take 40 s to stop after the host's requests have ended.
        var delay = Number(container["lifecycle"]["preStop"]["sleep"]["seconds"]);
        Assert.InRange(delay, 1, 9);
        Assert.Contains("ShutdownTimeout = TimeSpan.FromSeconds(10)", program);
        Assert.True(Number(pod["terminationGracePeriodSeconds"]) > delay + 10 + 40);

        YamlNode SpecOf(string kind) => yaml.Documents.Single(one => one.RootNode["kind"].ToString() == kind).RootNode["spec"];
    }

    private static int Number(YamlNode node) => int.Parse(node.ToString(), CultureInfo.InvariantCulture);
}
