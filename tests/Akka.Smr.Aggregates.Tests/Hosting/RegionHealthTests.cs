using Akka.Actor;
using Akka.Hosting;
using Akka.Remote;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Regions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests the health checks that the Akka.Hosting methods register for a region.</summary>
[Trait("Category", "Slow")]
public sealed class RegionHealthTests : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(4);
    private readonly List<IHost> _hosts = [];

    private string[] Members => [.. Enumerable.Range(0, 3).Select(node => $"n{node + 1}=akka.tcp://shop@127.0.0.1:{_ports[node]}")];

    [Fact]
    public async Task Nodes_and_proxies_are_ready_only_while_the_region_has_a_majority()
    {
        var first = await StartNode(0);
        var alone = await Check(first, "ready");
        Assert.Equal(HealthStatus.Unhealthy, alone.Status);
        Assert.Contains("no plan of orders", alone.Description, StringComparison.Ordinal);

        IHost[] others = [await StartNode(1), await StartNode(2)];
        var proxy = await Start(3, akka => akka.WithAggregatesProxy<Ledger>("orders", configure: options => options.Members = Members));
        var ready = await Until(first, "ready", HealthStatus.Healthy);
        Assert.Contains("the 4 replicas on this node", ready.Description, StringComparison.Ordinal);
        await Until(proxy, "ready", HealthStatus.Healthy);

        // A quiesced leader does not notice that its followers are gone, but it must not count as ready.
        await Polling.Until(
            "quiesced shards",
            () => Task.WhenAll(Enumerable.Range(1, 3).Select(shard => Smr.Get(SystemOf(first)).Status($"orders.{shard}"))),
            shards => shards.All(status => status.IsAsleep));
        await Until(first, "ready", HealthStatus.Healthy);
        await Task.WhenAll(others.Select(host => host.StopAsync()));
        await Polling.Until(
            "no group ready",
            () => Check(first, "ready"),
            check => check.Description!.StartsWith("4 of 4 groups", StringComparison.Ordinal));
        await Until(proxy, "ready", HealthStatus.Unhealthy);
        Assert.Equal(HealthStatus.Healthy, (await Check(first, "live")).Status);

        var own = ((ExtendedActorSystem)SystemOf(first)).Provider.DefaultAddress;
        SystemOf(first).EventStream.Publish(new ThisActorSystemQuarantinedEvent(own, own.WithPort(_ports[1])));
        await Until(first, "live", HealthStatus.Unhealthy);
        Assert.Equal(HealthStatus.Healthy, (await Check(proxy, "live")).Status);
        SystemOf(proxy).EventStream.Publish(new ThisActorSystemQuarantinedEvent(own.WithPort(_ports[3]), own));
        await Until(proxy, "live", HealthStatus.Unhealthy);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_hosts.Select(async host =>
    {
        await host.StopAsync();
        host.Dispose();
    }));

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static async Task<HealthReportEntry> Check(IHost host, string tag)
    {
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Tags.Contains(tag));
        return report.Entries[$"akka.smr.regions.orders.{tag}"];
    }

    private static Task<HealthReportEntry> Until(IHost host, string tag, HealthStatus status) =>
        Polling.Until($"{tag} is {status}", () => Check(host, tag), check => check.Status == status);

    private Task<IHost> StartNode(int node) => Start(node, akka => akka.WithAggregates<Ledger>(
        "orders", configure: options => (options.Members, options.InMemory, options.Shards) = (Members, true, 3)));

    private async Task<IHost> Start(int node, Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => configure(akka.WithRemoting("127.0.0.1", _ports[node]).AddHocon(
            """
            akka.loglevel = OFF
            akka.smr.hand-over-timeout = 0 s
            akka.smr.region.group.raft.sleep-after = 300 ms
            """,
            HoconAddMode.Prepend)));
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync().WaitAsync(RegionNodes.DefaultTimeout);
        return host;
    }
}
