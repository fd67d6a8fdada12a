using System.Reflection;
using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Xunit;

namespace Akka.Smr.Aspire.Tests;

/// <summary>Runs the example's AppHost, with Aspire's orchestrator and dashboard.</summary>
[Trait("Category", "Slow")]
public sealed class AppHostTests : IDisposable
{
    private static readonly string[] Nodes = ["tickets-n1", "tickets-n2", "tickets-n3"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-aspire-");

    [Fact]
    [Trait("Category", "Long")]
    public async Task Three_nodes_become_healthy_report_to_the_dashboard_and_survive_the_loss_of_one()
    {
        using var timeout = new CancellationTokenSource(3 * Polling.DefaultTimeout);
        await using var builder = await CreateAppHost();
        await using var app = await builder.BuildAsync(timeout.Token);
        await app.StartAsync(timeout.Token);
        foreach (var resource in Nodes.Append("aspire-dashboard"))
            await app.ResourceNotifications.WaitForResourceHealthyAsync(resource, WaitBehavior.StopOnResourceUnavailable, timeout.Token);

        List<long> tickets = [];
        foreach (var node in Nodes)
            tickets.Add(await TakeTicket(app, node));
        Assert.Equal(Nodes, _folder.GetDirectories("tickets-*").Select(static folder => folder.Name).Order());

        using var dashboard = app.CreateHttpClient("aspire-dashboard", "http");
        await Polling.Until(
            "the dashboard has logs, traces and metrics of each node",
            async () => JsonNode.Parse(await dashboard.GetStringAsync("/api/telemetry/resources"))!.AsArray(),
            static all => Nodes.All(node => all.Any(each =>
                (string?)each!["name"] == node && (bool)each["hasLogs"]! && (bool)each["hasTraces"]! && (bool)each["hasMetrics"]!)));
        await Polling.Until(
            "the dashboard has the plugin's spans",
            () => dashboard.GetStringAsync("/api/telemetry/spans?limit=10000"),
            static spans => spans.Contains("smr.group", StringComparison.Ordinal));

        Assert.True((await app.ResourceCommands.ExecuteCommandAsync(Nodes[0], KnownResourceCommands.StopCommand, timeout.Token)).Success);
        await app.ResourceNotifications.WaitForResourceAsync(Nodes[0], KnownResourceStates.TerminalStates, timeout.Token);
        tickets.Add(await TakeTicket(app, Nodes[1]));
        Assert.Equal(tickets.Distinct().Order(), tickets);
        await app.StopAsync(timeout.Token);
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task<long> TakeTicket(DistributedApplication app, string node)
    {
        using var http = app.CreateHttpClient(node, "http");
        using var response = await Polling.Until("a ticket", () => http.PostAsync("/tickets", null), static one => one.IsSuccessStatusCode);
        return (long)JsonNode.Parse(await response.Content.ReadAsStringAsync())!["number"]!;
    }

    private static int TakeConsecutivePorts() =>
        FreePorts.Take(Nodes.Length) is var ports && ports[^1] - ports[0] == Nodes.Length - 1 ? ports[0] : TakeConsecutivePorts();

    private Task<IDistributedApplicationTestingBuilder> CreateAppHost()
    {
        // The orchestrator looks for a container engine, and must not use that of the machine.
        Environment.SetEnvironmentVariable("DOCKER_HOST", $"unix://{_folder.FullName}/no-engine.sock");
        Environment.SetEnvironmentVariable("DOTNET_CLI_TELEMETRY_OPTOUT", "1");
        Environment.SetEnvironmentVariable("ASPIRE_DASHBOARD_TELEMETRY_OPTOUT", "true");
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "8000");
        string[] arguments =
        [
            $"--Cluster:FirstPort={TakeConsecutivePorts()}",
            $"--Cluster:FirstHttpPort={TakeConsecutivePorts()}",
            $"--Cluster:DataFolder={_folder.FullName}",
            $"--ASPNETCORE_URLS=http://127.0.0.1:{FreePorts.Take(1)[0]}",
            $"--ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL=http://127.0.0.1:{FreePorts.Take(1)[0]}",
            "--ASPIRE_DASHBOARD_UNSECURED_ALLOW_ANONYMOUS=true",
            "--ASPIRE_VERSION_CHECK_DISABLED=true",
            "--ASPIRE_CONTAINER_RUNTIME=docker",
            "--DcpPublisher:RandomizePorts=false",
        ];
        return DistributedApplicationTestingBuilder.CreateAsync(
            Assembly.Load("Tickets.AppHost").EntryPoint!.DeclaringType!, arguments, static (options, _) => options.DisableDashboard = false);
    }
}
