using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Akka.Smr.Runtime;

namespace Akka.Smr.Observability;

/// <summary>Gauges of the meter "Akka.Smr" that read their values from a changing set of objects. Thread-safe.</summary>
/// <remarks>The objects are held weakly, because a simulated process ends without removing them.</remarks>
[ExtensionApi]
internal sealed class GaugeSet<TSource>
    where TSource : class
{
    private readonly ConditionalWeakTable<TSource, object?> _sources = [];

    /// <summary>The objects that are currently reported.</summary>
    public IEnumerable<TSource> Sources => [.. _sources.Select(static source => source.Key)];

    public void Add(TSource source) => _sources.TryAdd(source, null);

    public void Remove(TSource source) => _sources.Remove(source);

    /// <summary>Creates a counter that accompanies the gauges.</summary>
    public static Counter<long> DefineCounter(string name, string unit, string description) =>
        SmrMetrics.Meter.CreateCounter<long>(name, unit, description);

    /// <summary>Creates a histogram for the durations of requests, in seconds.</summary>
    public static Histogram<double> DefineDurations(string name, string description) =>
        SmrMetrics.Meter.CreateHistogram(name, "s", description, tags: null, SmrMetrics.ShortDurations);

    /// <summary>Creates a gauge that reports any number of measurements for the current objects.</summary>
    public void Define<T>(string name, string unit, string description, Func<IEnumerable<TSource>, IEnumerable<Measurement<T>>> read)
        where T : struct =>
        SmrMetrics.Meter.CreateObservableGauge(name, () => read(Sources), unit, description);
}
