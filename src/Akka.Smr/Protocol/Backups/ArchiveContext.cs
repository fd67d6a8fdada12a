using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The state that the replicas of a node share about archives, scheduled backups and restores. Thread-safe.</summary>
internal sealed class ArchiveContext(IScheduler scheduler) : IExtension
{
    private readonly ConcurrentDictionary<RestoreTarget, bool> _foreign = new();
    private volatile bool _isStopping;

    /// <summary>True once a stopping node takes its final cuts. Its proxies then accept the queries that a region's cut needs.</summary>
    public bool IsStopping
    {
        get => _isStopping;
        set => _isStopping = value;
    }

    /// <summary>The sources of <see cref="GroupStatus.ArchiveWarning"/>.</summary>
    public ScheduleWarnings ArchiveWarnings { get; } = new();

    /// <summary>The sources of <see cref="GroupStatus.BackupWarning"/>.</summary>
    public ScheduleWarnings BackupWarnings { get; } = new();

    public RunningRestores Restores { get; } = new(scheduler);

    public static ArchiveContext Of(ActorSystem system) => system.WithExtension<ArchiveContext, Provider>();

    /// <summary>Returns true if a schedule's files are another cluster's, so that this node must neither add nor delete one.</summary>
    public bool IsForeign(RestoreTarget schedule) => _foreign.GetValueOrDefault(schedule);

    public void SetForeign(RestoreTarget schedule, bool isForeign) => _foreign[schedule] = isForeign;

    private sealed class Provider : ExtensionIdProvider<ArchiveContext>
    {
        public override ArchiveContext CreateExtension(ExtendedActorSystem system) => new(system.Scheduler);
    }
}
