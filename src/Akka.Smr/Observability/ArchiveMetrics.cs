using System.Diagnostics.Metrics;

namespace Akka.Smr.Observability;

/// <summary>The gauges of one archive on one node. They are reported until disposed, except while the lag is null.</summary>
internal sealed class ArchiveMetrics : IDisposable
{
    private static readonly GaugeSet<ArchiveMetrics> Archives = new();

    private readonly KeyValuePair<string, object?>[] _tags;
    private readonly TimeSpan _interval;
    private readonly Func<TimeSpan?> _lag;

    public ArchiveMetrics(string name, string kind, string node, TimeSpan interval, Func<TimeSpan?> lag)
    {
        (_tags, _interval, _lag) = ([new("smr.group", name), new("smr.node", node), new("smr.kind", kind)], interval, lag);
        Archives.Add(this);
    }

    public static void CreateGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "smr.archive.lag", static () => Observe(static archive => archive._lag()), "s",
            "The age of the newest cut in the archive, or the time since archiving started if there is none.");
        meter.CreateObservableGauge(
            "smr.archive.interval", static () => Observe(static archive => archive._interval), "s", "The interval of the archive's cuts.");
    }

    public void Dispose() => Archives.Remove(this);

    private static IEnumerable<Measurement<double>> Observe(Func<ArchiveMetrics, TimeSpan?> read) =>
        from archive in Archives.Sources
        let time = read(archive)
        where time is not null
        select new Measurement<double>(time.Value.TotalSeconds, archive._tags);
}
