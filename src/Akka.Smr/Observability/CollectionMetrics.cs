using System.Diagnostics.Metrics;

namespace Akka.Smr.Observability;

/// <summary>Reports the process's garbage collection pauses, for each of its nodes that hosts a replica.</summary>
internal static class CollectionMetrics
{
    private static readonly (GCKind Kind, string Name)[] Kinds =
        [(GCKind.Ephemeral, "young"), (GCKind.Background, "background"), (GCKind.FullBlocking, "blocking")];

    public static void Create(Meter meter, GaugeSet<GroupMetrics> replicas)
    {
        meter.CreateObservableCounter(
            "smr.gc.pause.time",
            () => Nodes().Select(static node => new Measurement<double>(GC.GetTotalPauseDuration().TotalSeconds, node)),
            "s",
            "The time for which garbage collections have stopped the process.");
        meter.CreateObservableGauge(
            "smr.gc.pause.last",
            () => from node in Nodes()
                  from each in Kinds
                  select new Measurement<double>(LastPause(each.Kind), node, new("smr.kind", each.Name)),
            "s",
            "The longest pause of the latest collection of each kind; 0 if there has been none.");

        IEnumerable<KeyValuePair<string, object?>> Nodes() =>
            replicas.Sources.Select(static replica => replica.NodeTag).DistinctBy(static tag => tag.Value);
    }

    private static double LastPause(GCKind kind) => GC.GetGCMemoryInfo(kind).PauseDurations.ToArray().Max().TotalSeconds;
}
