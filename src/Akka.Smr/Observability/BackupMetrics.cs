using System.Diagnostics.Metrics;
using Akka.Actor;

namespace Akka.Smr.Observability;

/// <summary>The gauges of one backup schedule on one node. They are reported until disposed.</summary>
internal sealed class BackupMetrics : IDisposable
{
    private static readonly GaugeSet<BackupMetrics> Schedules = new();

    private readonly KeyValuePair<string, object?>[] _tags;
    private readonly ITimeProvider _clock;
    private readonly TimeSpan _interval;
    private long _newestUtcTicks;

    public BackupMetrics(string name, string kind, string node, TimeSpan interval, ITimeProvider clock)
    {
        (_tags, _interval, _clock) = ([new("smr.group", name), new("smr.node", node), new("smr.kind", kind)], interval, clock);
        _newestUtcTicks = clock.Now.UtcTicks;
        Schedules.Add(this);
    }

    private TimeSpan Age => new(Math.Max(0, _clock.Now.UtcTicks - Volatile.Read(ref _newestUtcTicks)));

    public static void CreateGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "smr.backup.age", static () => Observe(static schedule => schedule.Age), "s",
            "The age of the newest scheduled backup, or the time since the schedule started if there is none.");
        meter.CreateObservableGauge(
            "smr.backup.interval", static () => Observe(static schedule => schedule._interval), "s",
            "The interval of the backup schedule.");
    }

    /// <summary>Records the time of the newest good backup.</summary>
    public void Record(DateTimeOffset takenAt) => Volatile.Write(ref _newestUtcTicks, takenAt.UtcTicks);

    public void Dispose() => Schedules.Remove(this);

    private static IEnumerable<Measurement<double>> Observe(Func<BackupMetrics, TimeSpan> read) =>
        Schedules.Sources.Select(schedule => new Measurement<double>(read(schedule).TotalSeconds, schedule._tags));
}
