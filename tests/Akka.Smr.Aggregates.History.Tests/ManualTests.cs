using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Persistence.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;
using Order = Akka.Smr.Aggregates.History.Tests.Notebook;

namespace Akka.Smr.Aggregates.History.Tests;

/// <summary>Runs the examples of the manual in a hosted application.</summary>
[Trait("Category", "Quick")]
public sealed class ManualTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-history-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Hosted_region_archives_reads_and_erases()
    {
        var port = FreePorts.Take(1)[0];
        using var host = new HostBuilder().ConfigureServices(services => services.AddAkka("shop", akka =>
        {
            akka.AddHocon(
                $$"""akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} } }""",
                HoconAddMode.Prepend);
            akka.AddHocon("akka.smr.regions.orders { shards = 2, replicas = 1, group.request-timeout = 30 s }", HoconAddMode.Prepend);
            Configure(akka, [$"n1=akka.tcp://shop@127.0.0.1:{port}"], _folder.FullName);
        })).Build();
        await host.StartAsync();
        using var deadline = new CancellationTokenSource(Polling.DefaultTimeout);
        var (system, cancellation) = (host.Services.GetRequiredService<ActorSystem>(), deadline.Token);
        await Polling.Until(
            "the region has started", () => Smr.Get(system).Region("orders").Plan(), static plan => plan.Value?.Slices.Count > 0);

        // The longest id and the largest event need the journal's slower paths.
        var (orders, longId) = (host.Services.GetRequiredService<ActorRegistry>().Get<Order>(), new string('é', 1346));
        await orders.Ask<int>(new ShardingEnvelope("4711", new Write(new string('x', 65_000))), cancellation);
        await orders.Ask<int>(new ShardingEnvelope(longId, new Write("long", Tag: longId)), cancellation);

        var history = Smr.Get(system).History("orders");
        await history.WaitUntilCurrent(cancellation);
        var events = history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf("4711"), 0, long.MaxValue);

        Assert.Equal(new Written(new string('x', 65_000)), await Only(events));
        Assert.Equal(
            new Written("long", longId),
            await Only(history.ReadJournal.CurrentEventsByPersistenceId(history.PersistenceIdOf(longId), 0, 9)));

        var guests = Smr.Get(system).Aggregates("orders");
        await guests.Erase("4711", cancellation);
        var report = await guests.Purge(cancellation);

        Assert.True(report.IsComplete);
        Assert.IsType<AggregateErased>(await Only(events));
        await host.StopAsync();

        async Task<object> Only(Source<EventEnvelope, NotUsed> query) =>
            Assert.Single(await query.RunWith(Sink.Seq<EventEnvelope>(), system.Materializer())).Event;
    }

    [Theory]
    [InlineData("docs/guides/aggregate-history.md")]
    [InlineData("docs/guides/erasure.md")]
    [InlineData("src/Akka.Smr.Aggregates.History/README.md")]
    public void Examples_are_the_code_that_runs_here(string page)
    {
        var text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", "..", page));
        var examples = Regex.Matches(text, "```csharp(.*?)```", RegexOptions.Singleline);

        Assert.NotEmpty(examples);
        Assert.All(examples, example => Assert.Contains(Squeeze(example.Groups[1].Value), Squeeze(File.ReadAllText(SourceFile()))));

        static string Squeeze(string code) => Regex.Replace(code, @"\s+", " ").Trim();
    }

    private static void Configure(AkkaConfigurationBuilder akka, string[] nodes, string folder)
    {
        akka.WithReplicatedJournal("history", journal =>
        {
            journal.Members = nodes;
            journal.DataFolder = Path.Combine(folder, "history");
        });
        akka.WithAggregates<Order>("orders", configure: orders =>
        {
            orders.Members = nodes;
            orders.DataFolder = Path.Combine(folder, "orders");
            orders.History = "history";
        });
    }

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
