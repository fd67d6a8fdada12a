using System.Diagnostics.Metrics;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Byzantine.Tests.Support;
using Akka.Smr.Retries;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Groups;

[Trait("Category", "Slow")]
public sealed class LoopbackTests
{
    [Fact]
    public async Task Validator_rebuilds_a_deleted_replica_and_refuses_to_start_without_its_votes()
    {
        await using var group = new LoopbackGroup();
        using var client = group.NewClient();
        await Task.WhenAll(group.Start(0), group.Start(1), group.Start(2));
        var totals = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => client.Execute<long>(new Add(1))));
        Assert.Equal(Enumerable.Range(1, 100), totals.Select(static total => (int)total.ValueOrThrow()).Order());

        await group.StopLast();
        Directory.Delete(group.Folder(2, "replica"), recursive: true);
        await group.Start(2);
        Assert.Equal(101, (await client.Execute<long>(new Add(1))).ValueOrThrow());

        await group.StopLast();
        var other = group.Options(2);
        other.Genesis = Genesis.Create("counter", group.Genesis.Roster);
        await Refuses<IOException>("original genesis", Validator.Start(group.NewSystem(), Counter.On(""), other));
        await group.StopLast();
        Directory.Delete(group.Folder(2, "chain"), recursive: true);
        await Refuses<IOException>("votes are lost", group.Start(2));
    }

    [Fact]
    public async Task Hosted_validator_reports_health_and_metrics()
    {
        await using var group = new LoopbackGroup();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddLogging().AddHealthChecks();
        builder.Services.AddAkka("hosted", akka => akka.WithValidator<TableCounter>(options =>
            (options.Genesis, options.DataFolder, options.Listen) = (group.Genesis, group.Folder(0), group.Options(0).Listen)));
        using var host = builder.Build();
        await host.StartAsync();
        await Reaches(HealthStatus.Unhealthy);
        await Task.WhenAll(group.Start(1), group.Start(2));
        await Reaches(HealthStatus.Degraded);

        List<long> missing = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (gauge, _) =>
            (gauge.Name == "smr.validator.missing" ? listener : null)?.EnableMeasurementEvents(gauge);
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => missing.Add(value));
        listener.Start();
        listener.RecordObservableInstruments();
        Assert.Contains(1, missing);

        await group.Start(3);
        await Reaches(HealthStatus.Healthy);
        await host.StopAsync();

        Task Reaches(HealthStatus status) => Polling.Until(
            $"{status}", () => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
            report => report.Entries["akka.smr.counter.validator"].Status == status);
    }

    [Theory]
    [InlineData("actor.provider = remote, akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }", "Akka.Remote")]
    [InlineData("smr.restrict-payload-types = off", "Validator.Config")]
    [InlineData("smr.groups.counter.restore-from = x", "Remove restore-from")]
    [InlineData("smr.groups.counter.commit-quorum = 2", "follows its roster")]
    [InlineData("smr.groups.counter.backup.directory = x", "Remove backup.directory")]
    [InlineData("smr.groups.counter.feed.max-events = 10", "keeps all events")]
    public async Task Setting_that_cannot_work_is_refused_at_the_start(string setting, string words)
    {
        await using var group = new LoopbackGroup();
        var starting = Validator.Start(group.NewSystem($"akka.{setting}"), Counter.On(""), group.Options(0));
        await Refuses<ConfigurationException>(words, starting);
    }

    private static async Task Refuses<T>(string words, Task starting)
        where T : Exception => Assert.Contains(words, (await Assert.ThrowsAsync<T>(() => starting)).Message);
}
