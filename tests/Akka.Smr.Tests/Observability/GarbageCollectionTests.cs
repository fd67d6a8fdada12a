using System.Diagnostics.Metrics;
using System.Runtime;
using Akka.Smr.Observability;
using Akka.Smr.Runtime.Heaps;
using Xunit;

namespace Akka.Smr.Tests.Observability;

public sealed class GarbageCollectionTests
{
    [Fact]
    public void A_collection_is_requested_before_the_collectors_thread_ends() =>
        Assert.Equal([15, 30, 45], SecondsOfRequests(static _ => 0, GCLatencyMode.SustainedLowLatency));

    [Fact]
    public void The_runtimes_own_collections_postpone_the_request() =>
        Assert.Equal([45], SecondsOfRequests(static second => Math.Min(second, 30) / 10, GCLatencyMode.SustainedLowLatency));

    [Theory]
    [InlineData(GCLatencyMode.Batch)]
    [InlineData(GCLatencyMode.NoGCRegion)]
    public void Nothing_is_requested_in_another_mode(GCLatencyMode mode) => Assert.Empty(SecondsOfRequests(static _ => 0, mode));

    [Fact]
    public void Pauses_are_reported_once_for_a_node_with_several_replicas()
    {
        using var one = SmrMetrics.ForReplica("one", "paused");
        using var other = SmrMetrics.ForReplica("other", "paused");
        using var listener = new MeterListener();
        var measured = new Dictionary<string, double>();
        listener.InstrumentPublished = static (instrument, to) =>
        {
            if (instrument.Name.StartsWith("smr.gc.", StringComparison.Ordinal))
                to.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, seconds, tags, _) =>
        {
            if (tags[0].Value is "paused")
                measured.Add(tags is [_, { Value: string kind }] ? kind : "total", seconds);
        });
        listener.Start();

        GC.Collect();
        listener.RecordObservableInstruments();

        Assert.Equal(["background", "blocking", "total", "young"], measured.Keys.Order());
        Assert.True(measured["blocking"] > 0 && measured["total"] > 0);
    }

    private static int[] SecondsOfRequests(Func<int, long> latestAt, GCLatencyMode mode)
    {
        var collections = new BackgroundCollections();
        return [.. Enumerable.Range(0, 50).Where(second => collections.IsDue(TimeSpan.FromSeconds(second), latestAt(second), mode))];
    }
}
