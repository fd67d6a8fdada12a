using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Smr.Observability;

namespace Akka.Smr.Hosting.Dashboard.Monitoring;

/// <summary>Listens to the plugin's meter and keeps the statistics of every group in this process.</summary>
internal sealed class TrafficListener : IDisposable
{
    private const string Requests = "smr.request.duration";
    private const string Writes = "smr.journal.duration";
    private const string CommitIndex = "smr.replica.commit_index";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(string Group, string Node), GroupStatistics> _traffic = new();
    private readonly MeterListener _listener = new();
    private readonly ITimer _timer;
    private readonly TimeProvider _time;

    public TrafficListener(TimeProvider time)
    {
        _time = time;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == SmrMetrics.MeterName && instrument.Name is Requests or Writes or CommitIndex)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<double>((instrument, seconds, tags, _) => RecordDuration(instrument.Name, seconds, tags));
        _listener.SetMeasurementEventCallback<long>(
            (_, index, tags, _) => Of(Tag(tags, "smr.group"), Tag(tags, "smr.node")).Committed(index));
        _listener.Start();
        _timer = time.CreateTimer(_ => _listener.RecordObservableInstruments(), null, Interval, Interval);
    }

    public GroupStatistics Of(string group, string node) =>
        _traffic.GetOrAdd((group, node), static (_, time) => new GroupStatistics(time), _time);

    public void Dispose()
    {
        _timer.Dispose();
        _listener.Dispose();
    }

    private void RecordDuration(string instrument, double seconds, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var traffic = Of(Tag(tags, "smr.group"), Tag(tags, "smr.node"));
        var window = instrument == Writes ? traffic.Writes : Tag(tags, "smr.kind") == "query" ? traffic.Queries : traffic.Commands;
        window.Add(seconds);
    }

    private static string Tag(ReadOnlySpan<KeyValuePair<string, object?>> tags, string name)
    {
        foreach (var (key, value) in tags)
        {
            if (key == name)
                return value as string ?? "";
        }

        return "";
    }
}
