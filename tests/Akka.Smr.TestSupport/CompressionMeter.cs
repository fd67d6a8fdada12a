using System.Diagnostics.Metrics;

namespace Akka.Smr.TestSupport;

/// <summary>Sums the compression counters of one simulated world. The meter is process-wide, but a world has its own thread.</summary>
public sealed class CompressionMeter : IDisposable
{
    private const string Prefix = "smr.compression.";

    private readonly MeterListener _listener = new();
    private readonly List<(string Counter, string[] Tags, long Bytes)> _measured = [];

    public CompressionMeter()
    {
        var thread = Environment.CurrentManagedThreadId;
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == "Akka.Smr" && instrument.Name.StartsWith(Prefix, StringComparison.Ordinal))
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, bytes, tags, _) =>
        {
            if (Environment.CurrentManagedThreadId == thread)
                _measured.Add((instrument.Name[Prefix.Length..], [.. tags.ToArray().Select(static tag => $"{tag.Value}")], bytes));
        });
        _listener.Start();
    }

    /// <summary>The number of messages that were sent compressed.</summary>
    public int Messages => _measured.Count(static one => one.Counter == "plain_bytes");

    public long Plain(params string[] tags) => Sum("plain_bytes", tags);

    public long Compressed(params string[] tags) => Sum("compressed_bytes", tags);

    public long Skipped(params string[] tags) => Sum("skipped_bytes", tags);

    public void Clear() => _measured.Clear();

    public void Dispose() => _listener.Dispose();

    private long Sum(string counter, string[] tags) =>
        _measured.Where(one => one.Counter == counter && tags.All(one.Tags.Contains)).Sum(static one => one.Bytes);
}
