using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Hosting;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Cli.Http;
using Akka.Smr.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests that the tool, the dashboard's routes, the health checks and the metrics show the same verdict.</summary>
[Trait("Category", "Slow")]
public sealed class VerdictTests : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(3);
    private readonly Dictionary<int, WebApplication> _nodes = [];

    [Fact]
    [Trait("Category", "Long")]
    public async Task Member_that_the_leader_cannot_reach_degrades_the_group_and_the_shard_everywhere()
    {
        await Task.WhenAll(Start(1), Start(2), Start(3));
        var smr = Through(2);
        await Polling.Until("healthy", () => smr.Run("status"), static run => run.Code == ExitCode.Success);
        await smr.Json("region pause-rebalancing pages");
        foreach (var group in new[] { "jotter", "pages.0", "pages.1" })
            await Polling.Until("n1 leads", () => smr.Run($"transfer {group} --to n1"), static run => run.Code == ExitCode.Success);
        await Polling.Until(
            "one member may fail",
            () => smr.Run("status jotter --wait"),
            static run => run.Code == ExitCode.Success && run.Out.Contains("Members that may fail: 1.", StringComparison.Ordinal));

        var transport = ((RemoteActorRefProvider)((ExtendedActorSystem)SystemOf(1)).Provider).Transport;
        await transport.ManagementCommand(
            new SetThrottle(Address.Parse(AddressOf(3)), ThrottleTransportAdapter.Direction.Both, Blackhole.Instance));

        await Shows(smr, "status jotter", "is cut off from the leader");
        var view = (await smr.Run("--json status jotter")).Expect(ExitCode.Unhealthy).Json;
        Assert.Equal(("degraded", 0), (view.Text("health"), view.Number("may_fail")));
        Assert.Equal("n1 leads. n3 is cut off from the leader.", view.Text("summary"));
        Assert.NotNull(view.Items("members")[2]["said"].Text("warning"));
        await Shows(smr, "status pages", "n3 (is cut off from the leader)");

        var ready = await Polling.Until("n2 is ready", () => Ready(2), static check => check.Status == HealthStatus.Healthy);
        Assert.Equal(("degraded", 0), ((string)ready.Data["health"], (int)ready.Data["may_fail"]));
        Assert.Contains("n3 is cut off", ready.Description, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, (await Ready(3)).Status);

        Dictionary<string, long> gauges = [];
        using var listener = Listen(gauges);
        await Polling.Until("the gauges are measured", () =>
        {
            listener.RecordObservableInstruments();
            return gauges.Count == 2;
        });
        Assert.Equal((1, 0), (gauges["smr.group.health"], gauges["smr.group.may_fail"]));
    }

    [Fact]
    public async Task Status_names_the_listed_nodes_that_keep_a_group_and_a_region_from_bootstrapping()
    {
        await Start(1);
        var smr = Through(1);

        await Shows(smr, "status", "1 of 3");
        foreach (var name in new[] { "jotter", "pages" })
            await Shows(smr, $"status {name}", $"n3: No answer from {AddressOf(3)}. A new group waits for all listed members.");
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_nodes.Values.Select(static async app =>
    {
        await app.StopAsync();
        await app.DisposeAsync();
    }));

    private static Task<Outcome> Shows(Tool smr, string line, string text) =>
        Polling.Until(text, () => smr.Run(line), run => run.Code == ExitCode.Unhealthy && run.Out.Contains(text, StringComparison.Ordinal));

    private static MeterListener Listen(Dictionary<string, long> gauges)
    {
        var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name.StartsWith("smr.group.", StringComparison.Ordinal))
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags is [{ Value: "jotter" }, { Value: "n1" }])
                gauges[instrument.Name] = value;
        });
        listener.Start();
        return listener;
    }

    private string AddressOf(int node) => $"akka.trttl.tcp://office@127.0.0.1:{_ports[node - 1]}";

    private Tool Through(int node) => new($"{_nodes[node].Urls.First()}/smr");

    private ActorSystem SystemOf(int node) => _nodes[node].Services.GetRequiredService<ActorSystem>();

    private async Task<HealthReportEntry> Ready(int node) =>
        (await _nodes[node].Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["akka.smr.jotter.ready"];

    private Task Start(int node)
    {
        string[] members = [.. Enumerable.Range(1, 3).Select(member => $"n{member}={AddressOf(member)}")];
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("office", akka => akka
            .AddHocon(
                $$"""
                akka { loglevel = OFF, actor.provider = remote, smr { node-name = n{{node}}, hand-over-timeout = 0 s } }
                akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node - 1]}}, applied-adapters = [trttl] }
                akka.smr.group.raft { election-timeout-min = 3 s, election-timeout-max = 4 s }
                akka.smr.region.group.raft { election-timeout-min = 3 s, election-timeout-max = 4 s }
                """,
                HoconAddMode.Prepend)
            .WithReplicatedActor<DivergedTests.Sum>("jotter", options => (options.Members, options.InMemory) = (members, true))
            .WithAggregates<WarningTests.Diary>(
                "pages", configure: options => (options.Members, options.InMemory, options.Shards) = (members, true, 1)));
        builder.Services.AddSingleton<DivergedTests.Bonus>();
        var app = _nodes[node] = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        return app.StartAsync();
    }
}
