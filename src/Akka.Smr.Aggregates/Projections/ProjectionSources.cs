using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Extensibility;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The sources that a projection can read on this node. Thread-safe.</summary>
internal sealed class ProjectionSources
{
    private const string HistorySource = "Akka.Smr.Aggregates.History.Archiving.HistorySource, Akka.Smr.Aggregates.History";

    private readonly RegionApi _node;
    private readonly FeedSource _feedSource;
    private readonly IHistorySource? _history;

    /// <exception cref="InvalidOperationException">The region or the group was not started on this node.</exception>
    public ProjectionSources(Smr smr, ProjectionIdentity projection)
    {
        var (name, regions) = (projection.Source, RegionExtension.Of(smr.System));
        CheckKind(smr, projection, isRegion: regions.Find(name) is not null);
        var groups = projection.IsOfRegion ? regions.GroupsOf(name) : null;
        var group = groups?.NameOf(0) ?? smr.Client(name).Group;
        NodeName = smr.Groups.First(started => started.Name == group).Node;
        Feeds = new ExportSource(smr, name, projection.IsOfRegion);
        _node = new RegionApi(smr, name);
        _feedSource = new FeedSource(Feeds, projection.Name);
        if (groups is { Settings.History.Length: > 0 })
            _history = (IHistorySource)Activator.CreateInstance(Type.GetType(HistorySource, throwOnError: true)!, smr, name)!;
    }

    public ExportSource Feeds { get; }

    /// <summary>This node's name in the source, for metrics.</summary>
    public string NodeName { get; }

    /// <summary>The source of a new version. Retention and purges empty the feeds, but not the history.</summary>
    public IProjectionSource Preferred => (IProjectionSource?)_history ?? _feedSource;

    /// <summary>False at a standby. Its copy lags behind the marks that the primary's runner stores.</summary>
    public bool IsAtPrimary => _node.Site.TakesCommands;

    /// <summary>Returns the source that has issued a row's marks; null if this node does not have it.</summary>
    public IProjectionSource? Of(ProjectionRow row) => row.Source == _feedSource.Key ? _feedSource
        : row.Source == _history?.Key ? _history
        : null;

    private static void CheckKind(Smr smr, ProjectionIdentity projection, bool isRegion)
    {
        var isGroup = smr.Groups.Any(group => group.Name == projection.Source);
        if (projection.IsOfRegion ? isRegion : isGroup)
            return;
        var cause = isRegion ? $"is a region. Derive the projection from {nameof(SqlProjection)}"
            : isGroup ? $"is a replicated actor. Derive the projection from {nameof(ActorSqlProjection)}"
            : "was not started on this node. Correct the name, or start it first, if only as a proxy";
        throw new InvalidOperationException($"{projection.Subject} cannot start, because \"{projection.Source}\" {cause}.");
    }
}
