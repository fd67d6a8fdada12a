using System.Globalization;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Cli.Tests;

/// <summary>
/// Processes of the application that <c>dotnet new smr</c> creates. Each is the only member of its group or region, and runs in a folder
/// with the template's <c>app.conf</c>, to which a test only appends.
/// </summary>
internal sealed class TemplateNodes(bool hasAggregates, ITestOutputHelper output) : IAsyncDisposable
{
    private static readonly string AppConf = Repository.PathOf("src/Akka.Smr.Templates/content/smr/SmrApp/app.conf");

    private readonly Dictionary<string, int[]> _ports = [];
    private readonly Dictionary<string, ChildProcess> _processes = [];
    private readonly HttpClient _http = new() { Timeout = Polling.DefaultTimeout };

    /// <summary>The working directory of all nodes and of the tool.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-template-").FullName;

    public string LogLevel { get; init; } = "Warning";

    public string UrlOf(string node) => $"http://127.0.0.1:{PortsOf(node)[1]}";

    /// <summary>Returns the node's entry in a member list.</summary>
    public string EntryOf(string node) => $"{node}=akka.tcp://bank@127.0.0.1:{PortsOf(node)[0]}";

    /// <summary>Starts a node, and waits until it serves HTTP.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="shared">Further lines of <c>app.conf</c>.</param>
    /// <param name="own">The content of the node's own settings file; null for none.</param>
    public async Task Start(string node, string shared = "", string? own = null)
    {
        var settings = new
        {
            Members = new[] { EntryOf(node) },
            Node = new { Host = "127.0.0.1", Port = PortsOf(node)[0], DataFolder = $"data/{node}" },
            Smr = new { Bank.Depot.DepotApp.Token },
            Logging = new { LogLevel = new { Default = LogLevel } },
        };
        await File.WriteAllTextAsync(Path.Combine(Folder, "appsettings.json"), JsonSerializer.Serialize(settings));
        await File.WriteAllTextAsync(Path.Combine(Folder, "app.conf"), await File.ReadAllTextAsync(AppConf) + shared);
        var program = Tool.Built("tests/Applications", hasAggregates ? "TemplateAggregates" : "TemplateActor");
        List<string> arguments = [program, $"--urls={UrlOf(node)}"];
        if (own is not null)
        {
            await File.WriteAllTextAsync(Path.Combine(Folder, $"{node}.conf"), own);
            arguments.Add($"--Node:Settings={node}.conf");
        }

        var process = _processes[node] = new ProcessLauncher("dotnet", arguments)
        {
            Folder = Folder,
            IsShortRun = true,
            OnLine = (_, line) => output.WriteLine($"{node}: {line.Text}"),
        }.Start();
        await Polling.Until($"{node} has started", () => Probe(node), role => role is not null || process.HasExited);
        Assert.False(process.HasExited, $"{node} has exited.");
    }

    public async Task Kill(string node)
    {
        _processes.Remove(node, out var process);
        await process!.DisposeAsync();
    }

    public ChildProcess ProcessOf(string node) => _processes[node];

    public void LoseDisk(string node) => Directory.Delete(Path.Combine(Folder, "data", node), recursive: true);

    /// <summary>Deposits an amount, which is also the idempotency key, and returns the balance.</summary>
    public async Task<int> Deposit(string node, int amount)
    {
        var url = $"{UrlOf(node)}{(hasAggregates ? "/accounts/a" : "")}/deposit/{amount.ToString(CultureInfo.InvariantCulture)}";

        // Status 503 is a rejection, which has no effect. After a timeout, with status 504, the key makes the retry safe.
        using var response = await Polling.Until("a deposit", Send, static each => (int)each.StatusCode is not (503 or 504));
        return (int)JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!["value"]!;

        async Task<HttpResponseMessage> Send()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url) { Headers = { { "Idempotency-Key", $"deposit-{amount}" } } };
            return await _http.SendAsync(request);
        }
    }

    /// <summary>Returns the role that the probe for load balancers reports; null if the node does not answer.</summary>
    public async Task<string?> Probe(string node)
    {
        try
        {
            using var response = await _http.GetAsync($"{UrlOf(node)}/healthz/primary");
            return await response.Content.ReadAsStringAsync();
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _processes.Keys.ToList())
            await Kill(node);
        _http.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private int[] PortsOf(string node) => _ports.TryGetValue(node, out var ports) ? ports : _ports[node] = FreePorts.Take(2);
}
