using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.Topics.Hosting;
using Akka.Smr.Topics.Model;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Smr.Topics.Tests;

public sealed class HostingTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task Records_from_the_sink_survive_a_restart_and_appear_in_the_metrics()
    {
        using var folder = new TemporaryFolder();
        await RunHosted(folder.Path, static async (client, system) =>
        {
            await client.Create("t");
            await Source.From(Numbers(5000)).Select(static value => new TopicRecord("t", null, Bytes(value)))
                .RunWith(client.Sink(), system.Materializer());
            await client.SetOffsets("t", "g", new Dictionary<int, long> { [0] = 4000 });
            await Assert.ThrowsAsync<TopicException>(
                () => Source.Single(new TopicRecord("u", null, [])).RunWith(client.Sink(), system.Materializer()));
        });
        await RunHosted(folder.Path, static async (client, system) =>
        {
            Assert.Equal(Numbers(5000), await client.ReadCurrent("t").Select(Text).RunWith(Sink.Seq<string>(), system.Materializer()));
            var gauges = await Observe(count: 5);
            Assert.Equal((1000, 0, 1), (gauges["consumer.lag"], gauges["consumer.missed"], gauges["in_sync_replicas"]));
            Assert.Equal((await client.Describe("t")).Partitions[0].Bytes, gauges["size"]);
        });
    }

    [Fact]
    public async Task Http_read_from_a_time_reports_an_expired_tombstone_unless_it_is_told_to_skip()
    {
        using var folder = new TemporaryFolder();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel().UseUrls("http://127.0.0.1:0");
        AddTopics(builder.Services.AddRouting(), folder.Path);
        await using var app = builder.Build();
        app.MapSmr("/smr").AllowAnonymousFullAccess();
        await app.StartAsync();
        var client = ReplicatedTopics.Get(app.Services.GetRequiredService<ActorSystem>()).Client("bus");
        await client.Create("t", 1, new TopicOptions { Compact = true, CompactionLag = TimeSpan.Zero, TombstoneRetention = TimeSpan.Zero });
        await client.Send(new TopicRecord("t", "ann", [1]) { Timestamp = DateTimeOffset.UnixEpoch });
        await Task.WhenAll(client.Send("t", "ann", null), client.Send("t", "bob", [2]));
        using var http = new HttpClient();
        using var timeout = new CancellationTokenSource(Timeout);
        while ((await Read("start")).Contains("\"ann\"", StringComparison.Ordinal))
            await Task.Delay(50, timeout.Token);

        Assert.Contains("tombstones have expired", await Read("2020-01-01T00:00:00Z"), StringComparison.Ordinal);
        Assert.Contains("bob", await Read("2020-01-01T00:00:00Z&skip_expired_tombstones=true"), StringComparison.Ordinal);
        Assert.Contains("bob", await Read("start"), StringComparison.Ordinal);
        await app.StopAsync();

        Task<string> Read(string from) => http.GetStringAsync($"{app.Urls.Single()}/smr/bus/topics/records?topic=t&from={from}");
    }

    [Fact]
    public void Frame_size_is_raised_unless_the_application_sets_it()
    {
        const string Key = "akka.remote.dot-netty.tcp.maximum-frame-size";
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "frames").WithReplicatedTopics();
        Assert.Equal(1100 << 10, akka.Configuration.Value.GetByteSize(Key));
        Assert.Equal(200_000, akka.AddHocon($"{Key} = 200000b", HoconAddMode.Append).Configuration.Value.GetByteSize(Key));
    }

    [Theory]
    [InlineData("session-timeout", "10 ms")]
    [InlineData("commit-timeout", "2 h")]
    [InlineData("delivery-timeout", "2 h")]
    [InlineData("send-buffer-bytes", "1")]
    [InlineData("sesion-timeout", "10 s")]
    public void Invalid_setting_is_refused_with_its_key(string key, string value) => Assert.Contains(
        key, Assert.Throws<ConfigurationException>(() => TopicsSettings.Create($"akka.smr.topics.{key} = {value}")).Message);

    private static async Task<ConcurrentDictionary<string, long>> Observe(int count)
    {
        const string Prefix = "smr.topics.";
        var gauges = new ConcurrentDictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, own) =>
        {
            if (instrument.Name.StartsWith(Prefix, StringComparison.Ordinal))
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, _, _) => gauges[instrument.Name[Prefix.Length..]] = value);
        listener.Start();
        using var timeout = new CancellationTokenSource(Timeout);
        for (; gauges.Count < count; await Task.Delay(10, timeout.Token))
            listener.RecordObservableInstruments();
        return gauges;
    }

    // A host starts before the group has opened its files and elected itself, so the first request waits for that.
    private static void AddTopics(IServiceCollection services, string folder) => services.AddAkka("hosted", akka => akka
        .AddHocon("akka.loglevel = OFF, akka.smr.group.request-timeout = 60 s", HoconAddMode.Prepend)
        .WithReplicatedTopics("bus", bus => bus.DataFolder = folder));

    private static async Task RunHosted(string folder, Func<TopicsClient, ActorSystem, Task> test)
    {
        using var host = new HostBuilder().ConfigureServices(services => AddTopics(services, folder)).Build();
        await host.StartAsync().WaitAsync(Timeout);
        try
        {
            var system = host.Services.GetRequiredService<ActorSystem>();
            await test(ReplicatedTopics.Get(system).Client("bus"), system).WaitAsync(Timeout);
            Assert.Equal(["bus"], Smr.Get(system).Groups.Select(static group => group.Name));
        }
        finally
        {
            await host.StopAsync();
        }
    }
}
