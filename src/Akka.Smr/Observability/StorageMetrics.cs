using System.Diagnostics.Metrics;

namespace Akka.Smr.Observability;

/// <summary>The values of one replica for the instruments of its storage. The space is null if it is unknown.</summary>
internal sealed record StorageMetrics(long Corruptions, long Repairs, IEnumerable<string> Problems, long? FreeBytes, long? TotalBytes)
{
    public static void Define(GaugeSet<GroupMetrics> replicas)
    {
        Count(
            "smr.storage.corruptions", "found", "{corruption}", "Times that the replica has found corrupt data.",
            static read => read.Corruptions);
        Count("smr.storage.repairs", "completed", "{repair}", "Repairs that the replica has completed.", static read => read.Repairs);
        Gauge("smr.disk.free", "By", "The free space of the replica's fullest volume.", static read => read.FreeBytes);
        Gauge("smr.disk.size", "By", "The size of that volume.", static read => read.TotalBytes);
        replicas.Define(
            "smr.storage.problem",
            "",
            "1 for each problem of the replica's stored data or its disk.",
            static groups =>
                from metrics in groups
                from reason in metrics.Storage?.Invoke().Problems ?? []
                select new Measurement<long>(1, metrics.GroupTag, metrics.NodeTag, new("smr.reason", reason)));

        void Gauge(string name, string unit, string description, Func<StorageMetrics, long?> valueOf) =>
            replicas.Define(name, unit, description, groups => Measure(groups, valueOf));

        // Prometheus adds a suffix to a counter's name, so the released gauge cannot become one.
        void Count(string gauge, string ending, string unit, string description, Func<StorageMetrics, long?> valueOf)
        {
            Gauge(gauge, unit, description, valueOf);
            SmrMetrics.Meter.CreateObservableCounter($"{gauge}_{ending}", () => Measure(replicas.Sources, valueOf), unit, description);
        }
    }

    private static IEnumerable<Measurement<long>> Measure(IEnumerable<GroupMetrics> groups, Func<StorageMetrics, long?> valueOf) =>
        from metrics in groups
        let value = metrics.Storage is { } read ? valueOf(read()) : null
        where value is not null
        select new Measurement<long>(value.Value, metrics.GroupTag, metrics.NodeTag);
}
