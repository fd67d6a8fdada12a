using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Akka.Smr.Benchmarks.Standby;

/// <summary>Sums some of the plugin's metrics in this process, and the pauses of the garbage collector.</summary>
internal sealed class NodeCounters : IDisposable
{
    public const string JournalBytes = "smr.journal.bytes";
    public const string Snapshots = "smr.snapshots";
    public const string Elections = "smr.elections";
    public const string PlainBytes = "smr.compression.plain_bytes";
    public const string CompressedBytes = "smr.compression.compressed_bytes";
    public const string PausedMilliseconds = "gc.paused";

    private static readonly string[] Metrics = [JournalBytes, Snapshots, Elections, PlainBytes, CompressedBytes];
    private static readonly KeyValuePair<string, object?> ForStandby = new("smr.kind", "standby");

    private readonly MeterListener _listener = new();
    private readonly ConcurrentDictionary<string, long> _sums = new(Metrics.Select(static name => KeyValuePair.Create(name, 0L)));

    public NodeCounters()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (Metrics.Contains(instrument.Name))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>(Add);
        _listener.Start();
    }

    /// <summary>Returns the totals since the process started, by name.</summary>
    public Dictionary<string, long> Read() => new(_sums) { [PausedMilliseconds] = (long)GC.GetTotalPauseDuration().TotalMilliseconds };

    public void Dispose() => _listener.Dispose();

    private void Add(Instrument instrument, long value, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
    {
        if (instrument.Name is not (PlainBytes or CompressedBytes) || tags.Contains(ForStandby, comparer: null))
            _sums.AddOrUpdate(instrument.Name, static (_, added) => added, static (_, sum, added) => sum + added, value);
    }
}
