using System.Collections.Concurrent;
using Akka.Actor;

namespace Akka.Smr.Protocol.Backups;

/// <summary>The state that the replicas of a node share about archives. Thread-safe.</summary>
internal sealed class ArchiveContext : IExtension
{
    private readonly ConcurrentDictionary<RestoreTarget, Func<RestoreTarget, string?>> _schedules = new();
    private readonly WeakReference<ArchiveChain?> _chain = new(null);
    private readonly ConcurrentDictionary<RestoreTarget, bool> _foreign = new();
    private volatile bool _isStopping;

    /// <summary>True once a stopping node takes its final cuts. Its proxies then accept the queries that a region's cut needs.</summary>
    public bool IsStopping
    {
        get => _isStopping;
        set => _isStopping = value;
    }

    public static ArchiveContext Of(ActorSystem system) => system.WithExtension<ArchiveContext, Provider>();

    /// <summary>Sets the source of a schedule's warning for a group or region.</summary>
    public void Register(RestoreTarget schedule, Func<RestoreTarget, string?> warning) => _schedules[schedule] = warning;

    /// <summary>Returns true if a schedule's files are another cluster's, so that this node must neither add nor delete one.</summary>
    public bool IsForeign(RestoreTarget schedule) => _foreign.GetValueOrDefault(schedule);

    public void SetForeign(RestoreTarget schedule, bool isForeign) => _foreign[schedule] = isForeign;

    /// <summary>Returns <see cref="GroupStatus.ArchiveWarning"/>.</summary>
    public string? WarningOf(RestoreTarget target) =>
        _schedules.GetValueOrDefault(target)?.Invoke(target) ?? _schedules.GetValueOrDefault(ArchiveFolder.Cluster)?.Invoke(target);

    /// <summary>Lets the shards that are restored together read each manifest once. The chain is released when they have ended.</summary>
    public ArchiveChain ChainOf(RestorePoint point)
    {
        if (!_chain.TryGetTarget(out var chain) || (chain.Point.Location, chain.Point.Id) != (point.Location, point.Id))
            _chain.SetTarget(chain = new ArchiveChain(point));
        return chain;
    }

    private sealed class Provider : ExtensionIdProvider<ArchiveContext>
    {
        public override ArchiveContext CreateExtension(ExtendedActorSystem system) => new();
    }
}
