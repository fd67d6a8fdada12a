using System.Net;
using System.Text.Json;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Cli.Tests.Sites;

/// <summary>The test application at two sites with one node each, e1 at east and w1 at west, in this process or as processes.</summary>
internal sealed class DepotSites : IAsyncDisposable
{
    public const string East = "east";
    public const string West = "west";

    private const string Hocon = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.smr.site { heartbeat-interval = 200 ms, timeout = 1500 ms }
        """;

    private readonly int[] _ports = FreePorts.Take(5);
    private readonly Dictionary<string, WebApplication> _hosts = [];
    private readonly Dictionary<string, ChildProcess> _processes = [];
    private readonly HttpClient _http = new() { Timeout = Polling.DefaultTimeout };
    private IHost? _third;

    public string Folder { get; } = Directory.CreateTempSubdirectory("smr-sites-").FullName;

    public string UrlOf(string site) => $"http://127.0.0.1:{_ports[site == East ? 2 : 3]}";

    public string FolderOf(string site) => Path.Combine(Folder, site);

    public Tool Through(string site) => new($"{UrlOf(site)}/smr");

    public async Task Start(string site, bool hasSite = true)
    {
        await (_hosts[site] = DepotApp.Build(NodeOf(site, Hocon), hasSite ? Extend : null)).StartAsync();

        AkkaConfigurationBuilder Extend(AkkaConfigurationBuilder akka) => (_third is null ? akka : WithLease(akka)).WithSite(Configure);

        void Configure(SiteOptions options)
        {
            (options.Name, options.InitialPrimary, options.DataFolder) = (site, East, FolderOf(site));
            (options.Nodes[East], options.Nodes[West]) = (MembersOf(East), MembersOf(West));
        }
    }

    public void StartProcess(string site)
    {
        var node = NodeOf(site, $$"""
            {{Hocon}}
            akka.smr.site {
              name = {{site}}, initial-primary = {{East}}
              nodes { {{East}} = ["{{MembersOf(East)[0]}}"], {{West}} = ["{{MembersOf(West)[0]}}"] }
            }
            """);
        _processes[site] = new ProcessLauncher("dotnet", Tool.Built("tests/Applications", "Bank"), "depot", JsonSerializer.Serialize(node))
        {
            Folder = Folder,
            IsShortRun = true,
        }.Start();
    }

    public async Task Kill(string site)
    {
        _processes.Remove(site, out var process);
        await process!.Kill();
        process.Dispose();
    }

    /// <summary>Begins a switch-over in this process, and ends the call before it moves a group.</summary>
    public Task InterruptSwitchOver(string site) => Assert.ThrowsAsync<OperationCanceledException>(
        () => Smr.Get(_hosts[site].Services.GetRequiredService<ActorSystem>()).Site.SwitchOver(new StopBeforeMoving()));

    /// <summary>Starts a third site. The nodes that start from now on use its lease.</summary>
    public Task StartThirdSite()
    {
        var remoting = $$"""akka { actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[4]}} } }""";
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka(
            "depot", akka => WithLease(akka, FolderOf("third")).AddHocon($"{Hocon}\n{remoting}", HoconAddMode.Prepend));
        return (_third = builder.Build()).StartAsync();
    }

    public Task StopThirdSite() => _third?.StopAsync() ?? Task.CompletedTask;

    public async Task Stop(string site)
    {
        _hosts.Remove(site, out var host);
        await host!.StopAsync();
        await host.DisposeAsync();
    }

    /// <summary>Sends a command of the application once, and returns the status.</summary>
    public async Task<HttpStatusCode> Send(string site, string path)
    {
        using var response = await _http.PostAsync($"{UrlOf(site)}/{path}", null);
        return response.StatusCode;
    }

    public async Task<IReadOnlyList<int>> Accounts(string site) =>
        (await _http.GetFromJsonAsync<History>($"{UrlOf(site)}/accounts"))!.Numbers;

    /// <summary>Returns the answer of the probe for load balancers, such as "200 primary".</summary>
    public async Task<string> Probe(string site)
    {
        try
        {
            using var response = await _http.GetAsync($"{UrlOf(site)}/healthz/primary");
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }
        catch (HttpRequestException failure)
        {
            return failure.Message;
        }
    }

    /// <summary>Returns the worst status of the health checks with a tag.</summary>
    public async Task<HealthStatus> WorstHealth(string site, string tag) =>
        (await _hosts[site].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag))).Status;

    /// <summary>Waits until all health checks with a tag have a status, and a description with some words.</summary>
    public Task AwaitHealth(string site, string tag, HealthStatus status, string words = "") => Polling.Until(
        $"the {tag} checks of {site} are {status}: {words}",
        async () => (await _hosts[site].Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Tags.Contains(tag) && check.Tags.Contains("smr")))
            .Entries.Values.Select(static entry => $"{entry.Status}: {entry.Description}").ToList(),
        entries => entries.Count > 0 && entries.TrueForAll(entry =>
            entry.StartsWith($"{status}:", StringComparison.Ordinal) && entry.Contains(words, StringComparison.Ordinal)));

    public async ValueTask DisposeAsync()
    {
        foreach (var site in _hosts.Keys.ToList())
            await Stop(site);
        foreach (var site in _processes.Keys.ToList())
            await Kill(site);
        await StopThirdSite();
        _third?.Dispose();
        _http.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private AkkaConfigurationBuilder WithLease(AkkaConfigurationBuilder akka, string? folder = null) => akka.WithSiteLease(options =>
        (options.Members, options.Duration, options.DataFolder) =
            ([$"t1=akka.tcp://depot@127.0.0.1:{_ports[4]}"], TimeSpan.FromSeconds(4), folder));

    private DepotNode NodeOf(string site, string hocon) =>
        new($"{site[0]}1", PortOf(site), new Uri(UrlOf(site)).Port, MembersOf(site), FolderOf(site), hocon);

    private int PortOf(string site) => _ports[site == East ? 0 : 1];

    private string[] MembersOf(string site) => [$"{site[0]}1=akka.tcp://depot@127.0.0.1:{PortOf(site)}"];

    private sealed class StopBeforeMoving : IProgress<string>
    {
        public void Report(string value)
        {
            if (value.Contains("moving", StringComparison.Ordinal))
                throw new OperationCanceledException();
        }
    }
}
