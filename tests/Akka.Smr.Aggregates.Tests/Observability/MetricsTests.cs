using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Events;
using Akka.Smr.Observability;
using Akka.Smr.StateMachines;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Decisions.EffectHandlerWorldTests;

namespace Akka.Smr.Aggregates.Tests.Observability;

/// <summary>Tests the metrics of a region, its feeds and its projections, on one node.</summary>
public sealed class MetricsTests : IAsyncLifetime, IDisposable
{
    private const string Region = "measured";

    private readonly MeterListener _listener = new();
    private readonly ConcurrentQueue<(string Name, double Value, string[] Tags)> _measured = new();
    private readonly ActorSystem _system = ActorSystem.Create("shop", ConfigurationFactory.ParseString($$"""
        akka.loglevel = OFF
        akka.persistence.journal.plugin = akka.persistence.journal.inmem
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
        akka.smr.node-name = metrics-node
        akka.smr.regions.{{Region}} { shards = 1, beacon-interval = 200 ms, group { allow-volatile-journal = on, request-timeout = 60 s } }
        """));

    [Fact]
    public async Task Gauges_report_the_plan_the_leaders_and_the_feed()
    {
        await Publish(5);
        Assert.True((await Smr.Get(_system).Client($"{Region}.1").CommitEvents("mailer", 2)).IsDone);
        Assert.True((await Smr.Get(_system).Region(Region).PauseRebalancing()).IsDone);

        await Polling.Until("the pause", () => Gauge("smr.region.paused") == 1);
        await Polling.Until("the subscription", () => Gauge("smr.feed.subscription.lag", "smr.subscription=mailer") == 3);
        Assert.Equal(
            [1, 1, 2, 0, 0, 0, 0],
            "shards nodes replicas moves handovers buffered suspended".Split().Select(name => Gauge($"smr.region.{name}")));
        Assert.Equal(
            [1, 1, 0, 5, 5],
            "replica.has_leader replica.voters replica.fault feed.last_sequence feed.retained".Split()
                .Select(name => Gauge($"smr.{name}", $"smr.group={Region}.1")));
    }

    [Fact]
    public async Task Gauge_counts_the_effects_until_they_end()
    {
        var answer = new TaskCompletionSource<object?>();
        var effects = new EffectHandlers().Add<Silent>((_, _, _) => answer.Task).ToProps();
        var region = Smr.Get(_system).StartAggregates(Region, Props.Create<Article>(OnGivenUp.NoHandler), effects: effects);
        for (var i = 0; i < 20; i++)
            await region.Ask<bool>(new ShardingEnvelope("a", new Begin(new Silent())), RegionNodes.DefaultTimeout);

        await Polling.Until("20 effects", () => Gauge("smr.effects.pending", $"smr.group={Region}.1") == 20);
        answer.SetResult(null);
        await Polling.Until("no effect", () => Gauge("smr.effects.pending", $"smr.group={Region}.1") == 0);
    }

    [Fact]
    public async Task Projection_lag_grows_while_the_consumer_is_stuck_and_disappears_with_the_stream()
    {
        await Publish(3);
        var stuck = new TaskCompletionSource<int>();
        var stream = Smr.Get(_system).AggregateEventsById(Region, "a", after: null, new EventStreamOptions { Name = "stuck" })
            .Take(3).SelectAsync(1, _ => stuck.Task).RunWith(Sink.Ignore<int>(), _system.Materializer());

        await Polling.Until("a lag", () => Lag() > 0);
        var earlier = Lag();
        await Polling.Until("a greater lag", () => Lag() > earlier + 0.2);

        stuck.SetResult(0);
        await stream.WaitAsync(Polling.DefaultTimeout);
        await Polling.Until("no measurement", () => Lag() is null);

        double? Lag() => Gauge("smr.projection.lag", $"smr.group={Region}", "smr.projection=stuck");
    }

    [Theory]
    [InlineData("smr.request.duration")]
    [InlineData("smr.journal.duration")]
    public async Task Durations_are_finer_than_a_millisecond(string histogram)
    {
        await Publish(10);

        Assert.Contains(_measured, each => each.Name == histogram && TimeSpan.FromSeconds(each.Value).Ticks % 10_000 is > 1 and < 9_999);
    }

    [Fact]
    public void Duration_histograms_advise_buckets_in_seconds() => Assert.All(
        [SmrMetrics.RequestDuration, SmrMetrics.JournalDuration, SmrMetrics.SnapshotDuration],
        histogram => Assert.True(histogram.Advice?.HistogramBucketBoundaries is [<= 0.001, .., >= 10]));

    public Task InitializeAsync()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == SmrMetrics.MeterName)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Record(instrument, value, tags));
        _listener.Start();
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => _system.Terminate();

    public void Dispose() => _listener.Dispose();

    private async Task Publish(int events)
    {
        var region = Smr.Get(_system).StartAggregates(Region, Props.Create<Ledger>());
        for (var number = 1; number <= events; number++)
            await region.Ask<int>(new ShardingEnvelope("a", new Add(number)), RegionNodes.DefaultTimeout);
    }

    private double? Gauge(string name, params string[] tags)
    {
        _measured.Clear();
        _listener.RecordObservableInstruments();
        return _measured.Where(each => each.Name == name && tags.All(each.Tags.Contains))
            .Select(each => (double?)each.Value).SingleOrDefault();
    }

    // Other tests use the meter concurrently.
    private void Record(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        foreach (var tag in tags)
        {
            if (tag is { Key: "smr.node", Value: "metrics-node" })
                _measured.Enqueue((instrument.Name, value, [.. tags.ToArray().Select(each => $"{each.Key}={each.Value}")]));
        }
    }
}
