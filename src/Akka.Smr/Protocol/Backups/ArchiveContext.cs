using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The state that the replicas of a node share about archives, scheduled backups and restores. Thread-safe.</summary>
internal sealed class ArchiveContext(IScheduler scheduler) : IExtension
{
    private readonly ConcurrentDictionary<RestoreTarget, bool> _foreign = new();
    private volatile bool _isStopping;
    private volatile bool _areProxiesClosed;
    private volatile bool _hasMovingMembers;

    /// <summary>
    /// True once a stopping node takes part in a final cut. Its proxies then accept the queries that a region's cut needs. Its leaders on
    /// folders that follow the cluster admit no more commands, because those would end with the folders.
    /// </summary>
    public bool IsStopping
    {
        get => _isStopping;
        set => _isStopping = value;
    }

    /// <summary>True if a group or region of this node follows the cluster on folders.</summary>
    public bool HasMovingMembers
    {
        get => _hasMovingMembers;
        set => _hasMovingMembers = value;
    }

    public RunningRestores Restores { get; } = new(scheduler);

    public static ArchiveContext Of(ActorSystem system) => PerSystem.Get(system, static system => new ArchiveContext(system.Scheduler));

    /// <summary>Records that this node archives a schedule. Returns false if it has started to do so before.</summary>
    public bool TryStartArchive(RestoreTarget schedule) => _foreign.TryAdd(schedule, false);

    public bool HasArchive(RestoreTarget schedule) => _foreign.ContainsKey(schedule);

    public void OnProxiesClosed() => _areProxiesClosed = true;

    /// <summary>
    /// Called when any node takes its final cut from a leader on this one. If both stop together, that node may take the majority with it
    /// before this node has taken a cut of its own.
    /// </summary>
    public void OnFinalCut()
    {
        if (_areProxiesClosed)
            _isStopping = true;
    }

    /// <summary>Returns true if a schedule's files are another cluster's, so that this node must neither add nor delete one.</summary>
    public bool IsForeign(RestoreTarget schedule) => _foreign.GetValueOrDefault(schedule);

    public void SetForeign(RestoreTarget schedule, bool isForeign) => _foreign[schedule] = isForeign;
}
