using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Runtime;

namespace Akka.Smr.Model;

/// <summary>Holds this node's <see cref="FollowStatus"/> of each group and region that follows the cluster. Thread-safe.</summary>
internal sealed class FollowReports : IExtension
{
    private readonly ConcurrentDictionary<string, FollowStatus> _reports = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _isDatabaseAway = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _zones = new(StringComparer.Ordinal);
    private volatile bool _isLeaving;

    /// <summary>True from the start of an orderly shutdown. A node that was downed does not leave in order.</summary>
    public bool IsLeaving
    {
        get => _isLeaving;
        set => _isLeaving = value;
    }

    public static FollowReports Of(ActorSystem system) => PerSystem.Get(system, static _ => new FollowReports());

    /// <summary>Returns the status of a group outside regions, or of a region; null if it does not follow the cluster.</summary>
    public FollowStatus? Find(string owner) => _reports.TryGetValue(owner, out var status) ? status with { IsLeaving = IsLeaving } : null;

    public void Report(string owner, FollowStatus status) => _reports[owner] = status;

    /// <summary>Returns true if the latest read of the slots of a group or region has failed.</summary>
    public bool IsDatabaseAway(string owner) => _isDatabaseAway.GetValueOrDefault(owner);

    public void ReportDatabase(string owner, bool isAway) => _isDatabaseAway[owner] = isAway;

    /// <summary>Returns the zone in which this node would hold a slot of a group or region; null if it has none, or claims none.</summary>
    public string? ZoneOf(string owner) => _zones.GetValueOrDefault(owner) is { Length: > 0 } zone ? zone : null;

    public void ReportZone(string owner, string zone) => _zones[owner] = zone;
}
