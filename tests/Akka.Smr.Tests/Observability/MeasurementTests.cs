using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Smr.Observability;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Observability;

/// <summary>
/// Tests what a single-member group publishes to the meter "Akka.Smr", the activity source "Akka.Smr" and the event stream.
/// </summary>
public class MeasurementTests() : ActorSystemTest("""
    akka.loglevel = WARNING
    akka.actor.serialize-messages = on
    akka.persistence.journal { plugin = "akka.persistence.journal.inmem", inmem.replay-filter.mode = fail }
    akka.persistence.snapshot-store.plugin = "akka.persistence.snapshot-store.inmem"
    akka.smr { node-name = measured, group { allow-volatile-journal = on, request-timeout = 20 s } }
    """)
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task Every_instrument_records_measurements()
    {
        var group = $"g-{Guid.NewGuid():N}";
        using var meter = new MeterRecorder(group);
        var client = Serve(group);
        Assert.True((await client.Execute<int>(new Add(7))).IsDone);
        Assert.True((await client.Query<int>(new Get())).IsDone);
        Assert.Equal(SmrOutcome.Rejected, (await client.Execute<int>("nobody handles this")).Outcome);
        Assert.True((await client.TakeSnapshot()).IsDone);

        Assert.Equal(1, meter.Sum("smr.requests", "smr.outcome=done", "smr.kind=command"));
        Assert.Equal(1, meter.Sum("smr.requests", "smr.outcome=done", "smr.kind=query"));
        Assert.Equal(1, meter.Sum("smr.requests", "smr.outcome=rejected", "smr.reason=NotHandled"));
        Assert.Equal(3, meter.Count("smr.request.duration"));
        // Requests sent before the group has a leader are retried.
        Assert.InRange(meter.Sum("smr.batches"), 2, double.MaxValue);
        Assert.InRange(meter.Sum("smr.journal.writes"), 3, 100);
        Assert.InRange(meter.Sum("smr.journal.bytes"), 10, 10_000);
        Assert.Equal(meter.Sum("smr.journal.writes"), meter.Count("smr.journal.duration"));
        Assert.Equal(1, meter.Sum("smr.leader_changes"));
        Assert.Equal(1, meter.Sum("smr.snapshots"));
        Assert.InRange(meter.Sum("smr.snapshot.bytes"), 1, 10_000);
        Assert.Equal(1, meter.Count("smr.snapshot.duration"));

        meter.Observe();
        Assert.Equal(4, meter.Last("smr.replica.role"));
        Assert.InRange(meter.Last("smr.replica.term"), 1, 100);
        Assert.InRange(meter.Last("smr.replica.commit_index"), 3, 100);
        Assert.Equal(meter.Last("smr.replica.commit_index"), meter.Last("smr.replica.applied_index"));
        Assert.Equal(meter.Last("smr.replica.commit_index"), meter.Last("smr.replica.last_log_index"));
        Assert.Equal(0, meter.Last("smr.proxy.pending"));
    }

    [Fact]
    public void Replica_metrics_record_replicated_bytes_drops_and_elections()
    {
        var group = $"g-{Guid.NewGuid():N}";
        using var meter = new MeterRecorder(group);
        using (var replica = SmrMetrics.ForReplica(group, "n1"))
        {
            replica.Replicated(10);
            replica.Drop("foreign-group");
            replica.ElectionStarted();
            replica.Role = ReplicaRole.Candidate;
            meter.Observe();
        }

        Assert.Equal(10, meter.Sum("smr.replication.bytes"));
        Assert.Equal(1, meter.Sum("smr.dropped", "smr.reason=foreign-group"));
        Assert.Equal(1, meter.Sum("smr.elections"));
        Assert.Equal(3, meter.Last("smr.replica.role"));
    }

    [Fact]
    public async Task Request_rejected_by_client_validation_is_counted()
    {
        var group = $"g-{Guid.NewGuid():N}";
        using var meter = new MeterRecorder(group);
        Assert.Equal(SmrRejection.InvalidSession, (await Serve(group).Execute<int>(new Add(1), "session", 0)).Rejection);
        Assert.Equal(1, meter.Sum("smr.requests", "smr.reason=InvalidSession"));
    }

    [Fact]
    public async Task Stopped_group_reports_no_gauges()
    {
        var group = $"g-{Guid.NewGuid():N}";
        using var meter = new MeterRecorder(group);
        Assert.True((await Serve(group).Execute<int>(new Add(7))).IsDone);
        await Sys.Terminate().WaitAsync(WaitTimeout);
        meter.Observe();
        Assert.Equal(0, meter.Count("smr.replica.role"));
        Assert.Equal(0, meter.Count("smr.proxy.pending"));
    }

    [Theory]
    [InlineData("smr.storage.corruptions", "smr.storage.corruptions_found")]
    [InlineData("smr.storage.repairs", "smr.storage.repairs_completed")]
    public async Task Counts_of_the_storage_are_reported_under_both_names(string gauge, string counter)
    {
        var group = $"g-{Guid.NewGuid():N}";
        using var meter = new MeterRecorder(group);
        Assert.True((await Serve(group).Execute<int>(new Add(7))).IsDone);

        meter.Observe();

        Assert.Equal(1, meter.Count(gauge));
        Assert.Equal(1, meter.Count(counter));
    }

    [Fact]
    public async Task Request_and_apply_each_produce_a_span()
    {
        var group = $"g-{Guid.NewGuid():N}";
        var spans = new ConcurrentQueue<Activity>();
        using var listener = RecordSpans(group, spans);
        var done = await Serve(group).Execute<int>(new Add(7));

        var command = Assert.Single(spans, span => span.OperationName == "smr.command");
        Assert.Equal("Done", command.GetTagItem("smr.outcome"));
        Assert.Equal(done.Index, command.GetTagItem("smr.index"));
        AwaitCondition(() => spans.Any(span => span.OperationName == "smr.apply" && span.GetTagItem("smr.entries") is > 0));
        Assert.Null(command.GetTagItem("error.type"));
        Assert.Null(Activity.Current);
    }

    [Fact]
    public async Task Span_of_a_rejected_request_has_an_error_type()
    {
        var group = $"g-{Guid.NewGuid():N}";
        var spans = new ConcurrentQueue<Activity>();
        using var listener = RecordSpans(group, spans);

        Assert.Equal(SmrOutcome.Rejected, (await Serve(group).Execute<int>("not handled")).Outcome);

        Assert.Equal("rejected", Assert.Single(spans, span => span.OperationName == "smr.command").GetTagItem("error.type"));
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(3000, false)]
    public async Task Span_of_the_leader_keeps_a_trace_state_that_fits_in_the_batch(int length, bool isKept)
    {
        var group = $"g-{Guid.NewGuid():N}";
        var spans = new ConcurrentQueue<Activity>();
        using var listener = RecordSpans(group, spans);
        var client = Serve(group);
        var state = $"shop={new string('a', length)}";

        // Until the proxy has started, Akka.NET buffers its messages outside the mailbox that records the sender's span.
        Assert.True((await client.Query<int>(new Get())).IsDone);
        using (var caller = new Activity("caller") { TraceStateString = state })
        {
            caller.Start();
            Assert.True((await client.Execute<int>(new Add(7))).IsDone);
        }

        AwaitCondition(() => spans.Any(span => span.OperationName == "smr.replicate"));
        Assert.Equal(isKept ? state : null, spans.First(span => span.OperationName == "smr.replicate").TraceStateString);
    }

    [Fact]
    public async Task Without_trace_apply_only_requests_have_spans()
    {
        var group = $"g-{Guid.NewGuid():N}";
        var spans = new ConcurrentQueue<Activity>();
        using var listener = RecordSpans(group, spans);
        Smr.Get(Sys).Start(GroupSettings.Create(group, Sys.Settings.Config) with { TraceApply = false }, Props.Create<Sum>());

        // The span of a batch would have ended before the next one is applied.
        Assert.True((await Smr.Get(Sys).Client(group).Execute<int>(new Add(7))).IsDone);
        Assert.True((await Smr.Get(Sys).Client(group).Execute<int>(new Add(7))).IsDone);

        Assert.Contains(spans, span => span.OperationName == "smr.command");
        Assert.DoesNotContain(spans, span => span.OperationName == "smr.apply");
    }

    [Fact]
    public async Task Role_membership_and_snapshot_events_are_published()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(SmrEvent));
        var client = Serve("told");
        Assert.True((await client.Execute<int>(new Add(7))).IsDone);
        Assert.True((await client.TakeSnapshot()).IsDone);

        var members = (SmrMembershipChanged)FishForMessage(message => message is SmrMembershipChanged, WaitTimeout);
        Assert.Equal("measured", Assert.Single(members.Members).Name);
        var led = (SmrRoleChanged)FishForMessage(message => message is SmrRoleChanged { Role: "Leader" }, WaitTimeout);
        Assert.Equal(("told", "measured"), (led.Group, led.Leader));
        var saved = (SmrSnapshotTaken)FishForMessage(message => message is SmrSnapshotTaken, WaitTimeout);
        Assert.InRange(saved.Index, 2, 100);
    }

    private static ActivityListener RecordSpans(string group, ConcurrentQueue<Activity> spans)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Akka.Smr",
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity =>
            {
                if (Equals(activity.GetTagItem("smr.group"), group))
                    spans.Enqueue(activity);
            },
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private SmrClient Serve(string group)
    {
        Smr.Get(Sys).Start(group, Props.Create<Sum>());
        return Smr.Get(Sys).Client(group);
    }

    public sealed record Add(int Number);

    public sealed record Get;

    public sealed class Sum : StateMachineActor
    {
        private int _sum;

        public Sum()
        {
            Command<Add>(add => _sum += add.Number);
            Query<Get>(_ => _sum);
            Snapshot(() => _sum, sum => _sum = sum);
        }
    }

    /// <summary>Records the measurements of one group only, because other tests use the meter concurrently.</summary>
    private sealed class MeterRecorder : IDisposable
    {
        private readonly MeterListener _listener = new();
        private readonly ConcurrentQueue<(string Instrument, double Value, string[] Tags)> _measurements = new();

        public MeterRecorder(string group)
        {
            _listener.InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == "Akka.Smr")
                    listener.EnableMeasurementEvents(instrument);
            };
            _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => OnMeasurement(group, instrument, value, tags));
            _listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) => OnMeasurement(group, instrument, value, tags));
            _listener.Start();
        }

        public void Observe() => _listener.RecordObservableInstruments();

        public double Sum(string instrument, params string[] tags) => Of(instrument, tags).Sum();

        public int Count(string instrument) => Of(instrument).Count();

        public double Last(string instrument) => Of(instrument).Last();

        public void Dispose() => _listener.Dispose();

        private IEnumerable<double> Of(string instrument, params string[] tags) =>
            from measurement in _measurements
            where measurement.Instrument == instrument && tags.All(measurement.Tags.Contains)
            select measurement.Value;

        private void OnMeasurement(string group, Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            string[] texts = [.. tags.ToArray().Select(tag => $"{tag.Key}={tag.Value}")];
            if (texts.Contains($"smr.group={group}"))
                _measurements.Enqueue((instrument.Name, value, texts));
        }
    }
}
