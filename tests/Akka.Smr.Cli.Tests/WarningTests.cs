using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Hosting;
using Akka.Smr.StateMachines;
using Bank.Depot;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Smr.Cli.Tests;

/// <summary>Tests that a problem which leaves a replica in service reaches the tool, the health checks and the metrics.</summary>
[Trait("Category", "Slow")]
public sealed class WarningTests
{
    private const string Loss = "Notes._numbers does not survive serialization";
    private const string Kind = "A member of a state or message does not survive serialization";

    [Fact]
    public async Task Serialization_loss_degrades_a_group_and_a_region_and_keeps_the_node_ready()
    {
        await using var app = await Start();
        var (smr, actors) = (new Tool($"{app.Urls.First()}/smr"), app.Services.GetRequiredService<ActorRegistry>());
        await actors.Get<Notebook>().Ask<int>(new Add(1), Polling.DefaultTimeout);
        await actors.Get<Diary>().Ask<int>(new ShardingEnvelope("a", new Add(1)), Polling.DefaultTimeout);
        await smr.Json("snapshot notes");
        await smr.Json("snapshot diaries.1");

        await Polling.Until("the loss is shown", () => smr.Run("status diaries"), static run => run.Out.Contains(Loss));
        (await smr.Run("status diaries")).Expect(ExitCode.Unhealthy, $"diaries.1 on n1: {Loss}");
        (await smr.Run("status notes")).Expect(ExitCode.Unhealthy, $"n1: {Loss}");

        var checks = (await Polling.Until(
            "the node is ready and degraded",
            () => app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(),
            static report => report.Entries.Values.All(static check =>
                check.Status == (check.Tags.Contains("ready") ? HealthStatus.Healthy : HealthStatus.Degraded)))).Entries;
        Assert.Contains(Kind, checks["akka.smr.notes.live"].Description, StringComparison.Ordinal);
        Assert.Contains(Kind, checks["akka.smr.regions.diaries.live"].Description, StringComparison.Ordinal);
        Assert.Equal(["diaries.1 n1 serialization", "notes n1 serialization"], MeasuredWarnings().Order());
        await app.StopAsync();
    }

    private static List<string> MeasuredWarnings()
    {
        List<string> measured = [];
        using var listener = new MeterListener
        {
            InstrumentPublished = static (instrument, listener) =>
            {
                if (instrument.Name == "smr.replica.warning")
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<long>(
            (_, _, tags, _) => measured.Add(string.Join(' ', tags.ToArray().Select(static tag => tag.Value))));
        listener.Start();
        listener.RecordObservableInstruments();

        // The listener also sees the nodes of the tests that run beside this one.
        return measured.FindAll(static warning => warning.Split(' ', '.')[0] is "notes" or "diaries");
    }

    private static async Task<WebApplication> Start()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("notes", static akka => akka
            .AddHocon(
                """
                akka { loglevel = OFF, smr.node-name = n1 }
                akka.smr.group { lossy-state = warn, request-timeout = 1 m }
                akka.smr.region.group { lossy-state = warn, request-timeout = 1 m }
                """,
                HoconAddMode.Prepend)
            .WithReplicatedActor<Notebook>("notes", static options => options.InMemory = true)
            .WithAggregates<Diary>("diaries", configure: static options => (options.InMemory, options.Shards) = (true, 1)));
        var app = builder.Build();
        app.MapSmr().RequireBearerToken(DepotApp.Token);
        await app.StartAsync();
        return app;
    }

    /// <summary>A state whose private list is not serialized.</summary>
    public sealed class Notes
    {
        private readonly List<int> _numbers = [];

        public int Count() => _numbers.Count;

        public Notes With(int number)
        {
            var next = new Notes();
            next._numbers.AddRange([.. _numbers, number]);
            return next;
        }
    }

    public sealed class Notebook : StateMachineActor
    {
        private Notes _notes = new();

        public Notebook()
        {
            Command<Add>(add => (_notes = _notes.With(add.Number)).Count());
            Snapshot(() => _notes, notes => _notes = notes);
        }
    }

    public sealed class Diary : Aggregate<Notes>
    {
        public Diary()
            : base(new Notes())
        {
            Command<Add>((_, add) => Persist(new Added(add.Number)).Reply(notes => notes.Count()));
            Event<Added>((notes, added) => notes.With(added.Number));
        }
    }
}
