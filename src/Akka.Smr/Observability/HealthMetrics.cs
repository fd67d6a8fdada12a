using System.Diagnostics.Metrics;
using Akka.Smr.Model.Health;

namespace Akka.Smr.Observability;

/// <summary>The verdicts that one node publishes as gauges. An actor writes them, and listeners of the meter read them.</summary>
internal sealed class HealthMetrics : IDisposable
{
    private static readonly GaugeSet<HealthMetrics> Nodes = new();

    private static readonly ObservableGauge<long>[] Gauges =
    [
        Gauge("smr.group.health", "", "The group's health: 0 healthy, 1 degraded, 2 unavailable.", static verdict => (long)verdict.Level),
        Gauge("smr.group.may_fail", "{member}", "Members that may fail without stopping writes.", static verdict => verdict.MayFail),
    ];

    public HealthMetrics() => Nodes.Add(this);

    /// <summary>True if a listener reads one of the gauges.</summary>
    public static bool IsObserved => Array.Exists(Gauges, static gauge => gauge.Enabled);

    /// <summary>The latest verdicts, each with the name of its group and of this node's member.</summary>
    public IReadOnlyList<(string Group, string Node, GroupVerdict Verdict)> Verdicts
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <inheritdoc />
    public void Dispose() => Nodes.Remove(this);

    private static ObservableGauge<long> Gauge(string name, string unit, string description, Func<GroupVerdict, long> read) =>
        SmrMetrics.Meter.CreateObservableGauge(
            name,
            () => Nodes.Sources.SelectMany(static node => node.Verdicts).Select(judged => new Measurement<long>(
                read(judged.Verdict), new KeyValuePair<string, object?>("smr.group", judged.Group), new("smr.node", judged.Node))),
            unit,
            description);
}
