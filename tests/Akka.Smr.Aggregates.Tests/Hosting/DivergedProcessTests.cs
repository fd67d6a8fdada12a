using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Tests.InCluster.Slots;
using Akka.Smr.Hosting;
using Akka.Smr.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Hosting;

/// <summary>Tests the health checks of a process that has diverged earlier, and has no faulty replica now.</summary>
[Trait("Category", "Slow")]
public sealed class DivergedProcessTests
{
    [Fact]
    public async Task Process_is_live_and_unready_until_it_is_repaired()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", static akka => akka
            .AddHocon("akka.loglevel = OFF", HoconAddMode.Prepend)
            .WithReplicatedActor<NumberList>("numbers", static options => options.InMemory = true));
        using var host = builder.Build();
        await host.StartAsync();
        var failed = FailedReplicas.Of(host.Services.GetRequiredService<ActorSystem>());
        var group = new GroupSettings { Name = "numbers", FollowCluster = true };
        await UntilReady();

        failed.OnDiverged(group);
        failed.OnStarted(group);

        var ready = await Check("ready");
        Assert.Equal(HealthStatus.Unhealthy, ready.Status);
        Assert.StartsWith("The replica of numbers has diverged in this process", ready.Description, StringComparison.Ordinal);
        Assert.NotEqual(HealthStatus.Unhealthy, (await Check("live")).Status);
        failed.OnRepaired(group);
        await UntilReady();
        await host.StopAsync();

        Task UntilReady() => Polling.Until("it is ready", () => Check("ready"), static seen => seen.Status == HealthStatus.Healthy);

        async Task<HealthReportEntry> Check(string kind) =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[$"akka.smr.numbers.{kind}"];
    }
}
