using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Tests the names of the Helm chart's objects when another chart depends on it.</summary>
[Trait("Category", "Slow")]
public sealed class ChartDependencyTests(ITestOutputHelper output) : IDisposable
{
    private const string Monitoring = "monitoring: { serviceMonitor: true, alerts: true }";

    private readonly Workbench _bench = new(output);

    [NeedsFact("helm")]
    public async Task Dependencies_and_their_parent_have_distinct_names_and_refer_to_their_own_objects()
    {
        var parent = await ParentChart.Create(_bench, ("store", Monitoring), ("second", $"baseName: orders, {Monitoring}"));

        var objects = await parent.Render("shop");

        Assert.All(objects, static kind => Assert.Distinct(kind.Select(NameOf)));
        Assert.Equal(["orders", "orders-pods", "shop", "shop-pods", "shop-store"], objects["Service"].Select(NameOf).Order());
        Assert.Equal(["orders", "shop"], objects["StatefulSet"].Select(NameOf).Order());
        Assert.Contains("https://shop-store.shop.svc:8080", Named("Job", "shop-scale").ToString(), StringComparison.Ordinal);
        Assert.Contains("shop-store.shop.svc", Named("ServiceMonitor", "shop").ToString(), StringComparison.Ordinal);

        // The release's name may remain only as a label or as the namespace.
        var second = objects.SelectMany(static kind => kind)
            .Where(static item => NameOf(item).StartsWith("orders", StringComparison.Ordinal)).ToList();
        Assert.Equal(12, second.Count);
        Assert.All(second, static item => Assert.DoesNotMatch(
            """(?<!\.|(instance|namespace|metadata\.name)":")\bshop\b""", item.ToJsonString()));

        await _bench.Refuses("Set baseName", "helm template shop shop --set second.baseName=");

        JsonNode Named(string kind, string name) => objects[kind].Single(item => NameOf(item) == name);
    }

    [NeedsFact("helm")]
    public async Task Dependency_keeps_the_names_of_version_1_2_0_unless_its_parent_has_them()
    {
        var parent = await ParentChart.Create(_bench, ("store", ""));
        AssertNames("live", await parent.Render("live"));

        parent.Remove("*");
        AssertNames("shop", await parent.Render("shop"));

        static void AssertNames(string release, ILookup<string, JsonNode> objects)
        {
            Assert.Superset(new HashSet<string> { release, $"{release}-pods" }, objects["Service"].Select(NameOf).ToHashSet());
            Assert.All(
                ["StatefulSet", "ConfigMap", "NetworkPolicy", "PodDisruptionBudget"],
                kind => Assert.Equal(release, NameOf(objects[kind].Single())));
            var spec = objects["StatefulSet"].Single()["spec"]!;
            Assert.Equal(($"{release}-pods", "data"), (spec.Text("serviceName"), NameOf(spec.Items("volumeClaimTemplates").Single())));
            Assert.Equal(
                $$"""{"app.kubernetes.io/instance":"{{release}}","app.kubernetes.io/name":"store"}""",
                spec["selector"]!["matchLabels"]!.ToJsonString());
        }
    }

    public void Dispose() => _bench.Dispose();

    private static string NameOf(JsonNode item) => item["metadata"].Text("name")!;
}
