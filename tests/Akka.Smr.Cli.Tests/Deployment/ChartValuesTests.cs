using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Tests the schema of the Helm chart's values, and the values that adapt the chart to a cluster.</summary>
[Trait("Category", "Slow")]
public sealed class ChartValuesTests(ITestOutputHelper output) : IDisposable
{
    private readonly Workbench _bench = new(output);

    [NeedsFact("helm")]
    public async Task Schema_names_misspelt_keys_in_sections_and_values_that_would_be_misread()
    {
        var (code, _, error) = await _bench.Try(
            $"helm template bank {Workbench.RequiredValues} --set-string scaling.guard=false --set",
            "storage.storageClass=fast,storage.size=10GB,ports.http=80800,env[0].value=a,baseName=Bank",
            Workbench.Chart);

        Assert.NotEqual(0, code);
        Assert.All(
            ["storageClass", "storage.size", "ports.http", "scaling.guard", "env.0", "baseName"],
            value => Assert.Matches(value, error));
    }

    [NeedsFact("helm")]
    public async Task Schema_accepts_the_forms_of_values_that_worked_in_version_1_2_0()
    {
        var values = _bench.Write("values.yaml", """
            labels: &labels { team: a }
            podLabels: *labels
            toolImage: smr
            tokenSecret: 2024
            tlsSecret: false
            replicas: "5"
            hocon: {}
            server: { journals: "a,b", allowUnauthenticated: "true" }
            ports: { http: "80", kafka: "" }
            storage: { size: 10737418240, className: null }
            networkPolicy: { enabled: "true" }
            env: { first: { name: A, value: b } }
            resources: null
            podSecurityContext: { runAsUser: null, supplementalGroups: [7] }
            """);

        var objects = Workbench.Parse(await _bench.Run("helm template bank -f", values, Workbench.Chart));

        Assert.Equal("5", objects["StatefulSet"].Single()["spec"].Text("replicas"));
        Assert.Equal(("a,b", "b"), (Variable(objects, "SMR_JOURNALS"), Variable(objects, "A")));
        Assert.Empty(HttpsPorts(objects));
    }

    [NeedsFact("helm")]
    public async Task Notes_warn_of_exactly_the_top_level_keys_that_the_schema_lacks()
    {
        // "helm template" prints no notes, so a chart without the schema and the other templates puts them into an object.
        var notes = await File.ReadAllTextAsync(Path.Combine(Workbench.Chart, "templates", "NOTES.txt"));
        _bench.Write("chart/Chart.yaml", "{ apiVersion: v2, name: akka-smr, version: 1.0.0 }");
        _bench.Write("chart/templates/NOTES.txt", notes);
        _bench.Write("chart/templates/notes.yaml", """
            kind: Notes
            text: {{ include (print .Template.BasePath "/NOTES.txt") . | quote }}
            """);
        var schema = JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(Workbench.Chart, "values.schema.json")))!;
        var known = string.Join(',', schema["properties"]!.AsObject().Select(static property => $"{property.Key}=1"));

        Assert.Equal("", await Notes($"{known},x-labels.team=a,_labels.team=a"));
        Assert.StartsWith(
            "WARNING: The chart akka-smr ignores these values: labels, replicaCount.",
            await Notes($"{known},replicaCount=5,labels.team=a"),
            StringComparison.Ordinal);

        async Task<string?> Notes(string values) =>
            Workbench.Parse(await _bench.Run("helm template bank chart --set", values))["Notes"].Single().Text("text");
    }

    [NeedsFact("helm")]
    public async Task Variable_in_env_replaces_that_of_the_chart_and_references_still_expand()
    {
        var objects = await _bench.Render(
            "env[0].name=IP,env[0].value=::1,env[1].name=SMR_BIND,env[1].value=$(IP),env[2].name=POD_ZONE,env[2].value=east,"
            + "env[3].name=SMR_JOURNALS,env[3].value=$(SMR_JOURNALS)-b");

        var names = Variables(objects).ConvertAll(static variable => variable.Text("name"));
        Assert.Distinct(names);
        Assert.Equal(["POD_ZONE", "SMR_ZONE", "IP", "SMR_BIND"], names.Intersect(["IP", "POD_ZONE", "SMR_BIND", "SMR_ZONE"]));
        Assert.Equal(
            ("$(IP)", "east", "journal-b"),
            (Variable(objects, "SMR_BIND"), Variable(objects, "POD_ZONE"), Variable(objects, "SMR_JOURNALS")));
    }

    [NeedsFact("helm")]
    public async Task Pods_listen_on_IPv6_leave_their_user_to_OpenShift_and_declare_HTTPS()
    {
        var server = await _bench.Render("ipv6=true,openShift=true");
        var application = await _bench.Render("ipv6=true,application.image=app");

        Assert.Equal(
            ("::", "::", "https://[::]:8080"),
            (Variable(server, "SMR_BIND"), Variable(application, "Node__Host"), Variable(application, "Kestrel__Endpoints__Web__Url")));
        Assert.All(["StatefulSet", "Job"], kind =>
        {
            var (assigned, given) = (Pod(server, kind)["securityContext"], Pod(application, kind)["securityContext"]);
            Assert.Equal((null, null, "true"), (assigned.Text("runAsUser"), assigned.Text("fsGroup"), assigned.Text("runAsNonRoot")));
            Assert.Equal(("1654", "1654"), (given.Text("runAsUser"), given.Text("fsGroup")));
        });
        Assert.Equal(["http", "metrics"], HttpsPorts(server));
    }

    public void Dispose() => _bench.Dispose();

    private static JsonNode Pod(ILookup<string, JsonNode> objects, string kind) => objects[kind].Single()["spec"]!["template"]!["spec"]!;

    private static List<JsonNode> Variables(ILookup<string, JsonNode> objects) =>
        Pod(objects, "StatefulSet").Items("containers").Single().Items("env");

    private static string? Variable(ILookup<string, JsonNode> objects, string name) =>
        Variables(objects).Single(variable => variable.Text("name") == name).Text("value");

    private static IEnumerable<string?> HttpsPorts(ILookup<string, JsonNode> objects) => objects["Service"]
        .SelectMany(static service => service["spec"].Items("ports"))
        .Where(static port => port.Text("appProtocol") == "https").Select(static port => port.Text("name"));
}
