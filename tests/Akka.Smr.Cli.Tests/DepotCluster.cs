using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.Json;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;

namespace Akka.Smr.Cli.Tests;

/// <summary>The nodes n1 to n4 of the test application, in this process or as processes, with their folders under one folder.</summary>
internal sealed class DepotCluster(string hocon = "") : IAsyncDisposable
{
    private const int MaxNodes = 4;

    private readonly int[] _ports = FreePorts.Take(2 * MaxNodes);
    private readonly Dictionary<int, WebApplication> _hosts = [];
    private readonly Dictionary<int, ChildProcess> _processes = [];
    private readonly ConcurrentQueue<string> _log = new();
    private readonly HttpClient _http = new() { Timeout = Polling.DefaultTimeout };

    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-cli-").FullName;

    /// <summary>The number of nodes in the member list of the nodes that start from now on.</summary>
    public int InitialMembers { get; set; } = 3;

    /// <summary>The output of the node processes.</summary>
    public IEnumerable<string> Log => _log;

    public string AddressOf(int node) => $"127.0.0.1:{_ports[node - 1]}";

    public string FolderOf(int node) => Path.Combine(Folder, "data", $"n{node}");

    public Tool Through(int node) => new($"{SiteOf(node)}/smr");

    public async Task StartHost(int node, string more = "")
    {
        var host = _hosts[node] = DepotApp.Build(SettingsOf(node, $"akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n{more}"));
        await host.StartAsync();
    }

    public async Task StopHost(int node)
    {
        _hosts.Remove(node, out var host);
        await host!.StopAsync();
        await host.DisposeAsync();
    }

    public void StartProcess(int node, string more = "")
    {
        var settings = JsonSerializer.Serialize(SettingsOf(node, more));
        _processes[node] = new ProcessLauncher("dotnet", Tool.Built("tests/Applications", "Bank"), "depot", settings)
        {
            Folder = Folder,
            IsShortRun = true,
            OnLine = (_, line) => _log.Enqueue($"n{node}: {line.Text}"),
        }.Start();
    }

    /// <summary>Kills the processes of some nodes.</summary>
    public async Task Kill(params int[] nodes)
    {
        await Task.WhenAll(nodes.Select(node => _processes[node].Kill()));
        foreach (var node in nodes)
        {
            _processes[node].Dispose();
            _processes.Remove(node);
        }
    }

    public void LoseDisks(params int[] nodes) => Array.ForEach(nodes, node => Directory.Delete(FolderOf(node), recursive: true));

    /// <summary>Sends a command of the application, and returns its log index; null if it was not acknowledged.</summary>
    public async Task<long?> Send(int node, string path, CancellationToken cancellationToken = default)
    {
        try
        {
            using var response = await _http.PostAsync($"{SiteOf(node)}/{path}", null, cancellationToken);
            return response.IsSuccessStatusCode ? await response.Content.ReadFromJsonAsync<long>(cancellationToken) : null;
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException or OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>Sends a command that must be acknowledged.</summary>
    public async Task<long> Execute(int node, string path) =>
        await Send(node, path) ?? throw new InvalidOperationException($"n{node} has not acknowledged {path}.");

    /// <summary>Reads the state of the group "accounts", as the application does.</summary>
    public async Task<IReadOnlyList<int>> Accounts(int node)
    {
        using var response = await Polling.Until(
            "the group answers", () => _http.GetAsync($"{SiteOf(node)}/accounts"), static each => each.IsSuccessStatusCode);
        return (await response.Content.ReadFromJsonAsync<History>())!.Numbers;
    }

    public async ValueTask DisposeAsync()
    {
        await Kill([.. _processes.Keys]);
        await Task.WhenAll(_hosts.Keys.ToList().Select(StopHost));
        _http.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private string SiteOf(int node) => $"http://127.0.0.1:{_ports[MaxNodes + node - 1]}";

    private DepotNode SettingsOf(int node, string more) => new(
        $"n{node}",
        _ports[node - 1],
        _ports[MaxNodes + node - 1],
        [.. Enumerable.Range(1, InitialMembers).Select(member => $"n{member}=akka.tcp://depot@{AddressOf(member)}")],
        FolderOf(node),
        $"{hocon}\n{more}");
}
