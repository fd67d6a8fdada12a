using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Smr.Observability;

namespace Akka.Smr.Events;

/// <summary>The lag of one running stream of events. The stream writes it, and listeners of the meter read it.</summary>
internal sealed class ProjectionMetrics : IDisposable
{
    private static readonly GaugeSet<ProjectionMetrics> Gauges = new();

    /// <summary>A stream that has nothing to deliver for this long is up to date, and not just waiting for its next page.</summary>
    private static readonly long IdleAfterTicks = TimeSpan.FromSeconds(5).Ticks;

    private readonly (string Group, string Node, string Name) _tags;
    private readonly ITimeProvider _clock;
    private readonly Func<long> _behindSince;

    // The publication time of the event that waits for the consumer; zero if there is none.
    private long _waiting;
    private long _deliveredAt;
    private long _lastLag;

    // Streams with the same tags would overwrite each other's measurement, so the slowest is reported.
    static ProjectionMetrics() => Gauges.Define(
        "smr.projection.lag", "s", "The age of the event that a stream is delivering to its consumer; 0 if the stream is up to date.",
        static streams => streams.GroupBy(static stream => stream._tags).Select(static same => new Measurement<double>(
            same.Max(static stream => stream.Lag.TotalSeconds),
            new KeyValuePair<string, object?>("smr.group", same.Key.Group),
            new KeyValuePair<string, object?>("smr.node", same.Key.Node),
            new KeyValuePair<string, object?>("smr.projection", same.Key.Name))));

    /// <summary>Reports the stream until it is disposed. The function returns a time like <see cref="ReaderBacklog.Since"/>.</summary>
    public ProjectionMetrics(string group, string node, string name, ITimeProvider clock, Func<long> behindSince)
    {
        (_tags, _clock, _behindSince) = ((group, node, name), clock, behindSince);
        Gauges.Add(this);
    }

    public TimeSpan Lag
    {
        get
        {
            var now = _clock.Now.UtcTicks;
            var lag = Volatile.Read(ref _waiting) is > 0 and var publishedAt ? now - publishedAt
                : now - Volatile.Read(ref _deliveredAt) < IdleAfterTicks ? Volatile.Read(ref _lastLag)
                : 0;
            return new TimeSpan(Math.Max(0, Math.Max(lag, now - _behindSince())));
        }
    }

    /// <summary>Records that an event waits for the consumer.</summary>
    public void Waiting(long publishedAtUtcTicks) => Volatile.Write(ref _waiting, publishedAtUtcTicks);

    /// <summary>Records that the consumer has taken the waiting event.</summary>
    public void Delivered()
    {
        var now = _clock.Now.UtcTicks;
        Volatile.Write(ref _lastLag, _waiting > 0 ? now - _waiting : 0);
        Volatile.Write(ref _deliveredAt, now);
        Volatile.Write(ref _waiting, 0);
    }

    public void Dispose() => Gauges.Remove(this);
}
