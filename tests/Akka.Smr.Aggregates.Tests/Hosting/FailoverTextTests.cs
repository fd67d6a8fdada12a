using System.Net;
using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.InCluster.Slots;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Tests.Dashboard;
using Akka.Smr.Model;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests that the status and the health show what a node has read in its slots, although no replica reports it.</summary>
[Trait("Category", "Slow")]
public sealed class FailoverTextTests
{
    private const string Wait = "The database has failed over, and it waits for n2.";
    private const string Loss = "Commands may be missing, so run smr recover.";

    [Fact]
    public async Task Status_and_readiness_of_a_group_and_a_region_without_a_leader_name_the_failover_and_the_next_step()
    {
        using var host = await StartOneOfThreeNodes();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var report = new FollowStatus(FollowMode.Slots, 3) { Move = Wait, Failover = Loss };
        FollowReports.Of(system).Report("numbers", report);
        FollowReports.Of(system).Report("orders", report);
        try
        {
            await using var site = await Site.Start(system);
            using var region = await site.Http.GetAsync("smr/regions/orders/shards");
            var group = await site.Get("smr/numbers/members");
            var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

            Assert.Equal(HttpStatusCode.ServiceUnavailable, region.StatusCode);
            string?[] texts =
            [
                await region.Content.ReadAsStringAsync(),
                group["following"]?["notes"]?.ToJsonString(),
                health.Entries["akka.smr.regions.orders.ready"].Description,
                health.Entries["akka.smr.numbers.ready"].Description,
            ];
            Assert.All(texts, static text => Assert.Matches($"{Wait}.*{Loss}", text));
        }
        finally
        {
            await host.StopAsync();
        }
    }

    private static async Task<IHost> StartOneOfThreeNodes()
    {
        var ports = FreePorts.Take(3);
        string[] members = [.. ports.Select(static (port, node) => $"n{node + 1}=akka.tcp://shop@127.0.0.1:{port}")];
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", ports[0])
            .AddHocon("akka.loglevel = OFF, akka.smr.hand-over-timeout = 0 s", HoconAddMode.Prepend)
            .WithReplicatedActor<NumberList>("numbers", options => (options.Members, options.InMemory) = (members, true))
            .WithAggregates<Ledger>("orders", configure: options => (options.Members, options.InMemory) = (members, true)));
        var host = builder.Build();
        await host.StartAsync().WaitAsync(RegionNodes.DefaultTimeout);
        return host;
    }
}
