using System.Diagnostics.Metrics;

namespace Akka.Smr.Observability;

/// <summary>The gauges of one backup schedule on one node. They are reported until disposed.</summary>
internal sealed class BackupMetrics : IDisposable
{
    private static readonly GaugeSet<BackupMetrics> Schedules = new();

    private readonly KeyValuePair<string, object?>[] _tags;
    private readonly TimeSpan _interval;
    private readonly Func<TimeSpan> _age;
    private readonly Func<bool> _isFailing;

    public BackupMetrics(string name, string kind, string node, TimeSpan interval, Func<TimeSpan> age, Func<bool> isFailing)
    {
        _tags = [new("smr.group", name), new("smr.node", node), new("smr.kind", kind)];
        (_interval, _age, _isFailing) = (interval, age, isFailing);
        Schedules.Add(this);
    }

    public static void CreateGauges(Meter meter)
    {
        meter.CreateObservableGauge(
            "smr.backup.age", static () => Observe(static schedule => schedule._age()), "s",
            "The age of the newest scheduled backup, or else of the schedule. It counts from 1970 until the store has been read.");
        meter.CreateObservableGauge(
            "smr.backup.interval", static () => Observe(static schedule => schedule._interval), "s",
            "The interval of the backup schedule.");
        meter.CreateObservableGauge(
            "smr.backup.failing",
            static () => Schedules.Sources.Select(static schedule => new Measurement<long>(schedule._isFailing() ? 1 : 0, schedule._tags)),
            "", "1 while the scheduled backups fail, or their store is unreadable.");
    }

    public void Dispose() => Schedules.Remove(this);

    private static IEnumerable<Measurement<double>> Observe(Func<BackupMetrics, TimeSpan> read) =>
        Schedules.Sources.Select(schedule => new Measurement<double>(read(schedule).TotalSeconds, schedule._tags));
}
