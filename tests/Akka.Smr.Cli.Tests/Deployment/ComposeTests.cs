using System.Text.Json.Nodes;
using Akka.Smr.Cli.Http;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>Tests the Compose file of <c>dotnet new smr</c>, without a container engine.</summary>
[Trait("Category", "Slow")]
public sealed class ComposeTests(ITestOutputHelper output) : IDisposable
{
    private readonly Workbench _bench = new(output);

    [NeedsFact("docker-compose")]
    public async Task Each_member_has_a_service_and_a_volume_and_is_published_only_on_loopback()
    {
        var services = await Services();
        var members = string.Join(',', services.Select(static service => $"{service.Key}=akka.tcp://bank@{service.Key}:4051"));

        Assert.Equal(3, services.Count);
        foreach (var (name, service) in services)
        {
            Assert.Equal((members, name), (service!["environment"].Text("Members"), service["environment"].Text("Node__PublicHost")));
            Assert.Equal(name, service.Items("volumes").Single().Text("source"));
            Assert.Equal("127.0.0.1", service.Items("ports").Single().Text("host_ip"));
        }
    }

    [NeedsFact("docker-compose unshare", soakOnly: true)]
    public async Task Services_pass_their_health_check_when_they_have_formed_a_group()
    {
        var (services, containers) = (await Services(), new Containers(_bench));
        foreach (var (name, _) in services)
            containers.Assign(name);
        Assert.NotEqual(0, await Check("n1"));
        foreach (var (name, service) in services)
        {
            var mounts = service.Items("volumes").ConvertAll(static volume => volume.Text("target")!);
            containers.Start(name, ["dotnet", Tool.Built("tests/Applications", "TemplateActor")], VariablesOf(name), mounts);
        }

        foreach (var (name, _) in services)
            await Polling.Until($"{name} is healthy", () => Check(name), static code => code == 0);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        (await http.PostAsync($"http://{containers.AddressOf("n1")}:8080/deposit/7", null)).EnsureSuccessStatusCode();
        Assert.Equal("""{"value":7}""", await http.GetStringAsync($"http://{containers.AddressOf("n3")}:8080"));

        Dictionary<string, string> VariablesOf(string name) =>
            services[name]!["environment"]!.AsObject().ToDictionary(static each => each.Key, static each => $"{each.Value}");

        Task<int> Check(string name) => Containers.ExitCodeOf(containers.Start(
            name,
            services[name]!["healthcheck"].Texts("test").Skip(1).Select(static word => word.Replace("$$", "$", StringComparison.Ordinal)),
            VariablesOf(name),
            []));
    }

    public void Dispose() => _bench.Dispose();

    private async Task<JsonObject> Services() => JsonNode.Parse(await _bench.Run(
        "docker-compose -f", Path.Combine(Containers.Template, "compose.yaml"), "config", "--format=json"))!["services"]!.AsObject();
}
