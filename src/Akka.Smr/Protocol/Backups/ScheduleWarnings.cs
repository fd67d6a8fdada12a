using System.Collections.Concurrent;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The warnings of a node's schedules of one kind. Thread-safe.</summary>
internal sealed class ScheduleWarnings
{
    private readonly ConcurrentDictionary<RestoreTarget, Func<RestoreTarget, string?>> _schedules = new();

    /// <summary>Sets the source of a schedule's warning, and names the groups and regions that the schedule leaves out.</summary>
    public void Register(RestoreTarget schedule, IReadOnlyList<string> except, Func<string?> warning) =>
        _schedules[schedule] = target => except.Contains(target.Name) ? null : warning();

    /// <summary>Returns the warning of the own schedule of a group or region, or else that of the cluster's.</summary>
    public string? Of(RestoreTarget target) =>
        _schedules.GetValueOrDefault(target)?.Invoke(target) ?? _schedules.GetValueOrDefault(ArchiveFolder.Cluster)?.Invoke(target);
}
