using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Extensibility;
using Akka.Smr.Projections;
using Akka.Smr.Protocol.Records;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The sources that a projection can read on this node. Thread-safe.</summary>
internal sealed class ProjectionSources
{
    private const string HistorySource = "Akka.Smr.Aggregates.History.Archiving.HistorySource, Akka.Smr.Aggregates.History";

    private readonly List<RegionApi> _nodes;
    private readonly FeedSource _feedSource;
    private readonly IHistorySource? _history;

    /// <exception cref="InvalidOperationException">The region or the group was not started on this node.</exception>
    public ProjectionSources(Smr smr, ProjectionIdentity projection)
    {
        var (names, regions) = (projection.SourceNames, RegionExtension.Of(smr.System));
        foreach (var one in names)
            CheckKind(smr, projection, one, isRegion: regions.Find(one) is not null);
        var name = names[0];
        var groups = projection.IsOfRegion ? regions.GroupsOf(name) : null;
        var group = groups?.NameOf(0) ?? smr.Client(name).Group;
        NodeName = smr.Groups.First(started => started.Name == group).Node;
        Feeds = [.. names.Select(one => new ExportSource(smr, one, projection.IsOfRegion) { MarkRegion = names.Count > 1 ? one : null })];
        _nodes = [.. names.Select(one => new RegionApi(smr, one))];
        _feedSource = new FeedSource(Feeds, projection);
        if (names.Count == 1 && groups is { Settings.History.Length: > 0 })
            _history = (IHistorySource)Activator.CreateInstance(Type.GetType(HistorySource, throwOnError: true)!, smr, name)!;
    }

    /// <summary>The regions in the order of their names, or the group.</summary>
    public IReadOnlyList<ExportSource> Feeds { get; }

    /// <summary>The groups of the feeds that have started on this node.</summary>
    public IEnumerable<string> LocalGroups => Feeds.SelectMany(static source => source.LocalGroups);

    /// <summary>This node's name in the source, for metrics.</summary>
    public string NodeName { get; }

    /// <summary>The history, if there is one. Retention and purges empty the feeds, but not the history.</summary>
    public IProjectionSource Preferred => (IProjectionSource?)_history ?? _feedSource;

    public FeedSource OfFeeds => _feedSource;

    /// <summary>False at a standby. Its copy lags behind the marks that the primary's runner stores.</summary>
    public bool IsAtPrimary => _nodes.TrueForAll(static node => node.Site.TakesCommands);

    /// <summary>Returns the source that has issued a row's marks; null if this node does not have it.</summary>
    public IProjectionSource? Of(ProjectionRow row) => row.Source == _feedSource.Key ? _feedSource
        : row.Source == _history?.Key ? _history
        : null;

    /// <summary>
    /// Chooses the source of a new version. During the rollout that adds a history, its journal may not run yet, and the earlier nodes can
    /// neither fill nor read it. So a projection keeps reading the feeds until the history has more than they have.
    /// </summary>
    /// <param name="previous">The row of the previous version.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public async Task<IProjectionSource> Choose(ProjectionRow previous, CancellationToken cancellation)
    {
        if (_history is null || previous.Source == _history.Key)
            return Preferred;
        var feeds = await Feeds[0].Feeds(cancellation).ConfigureAwait(false);
        var probes = await Task.WhenAll(feeds.Values.Select(feed => feed.ProbeFeed(FeedArchive.Subscription, cancellation)))
            .ConfigureAwait(false);
        var hasHistoryBegun = Array.Exists(probes, static probe => !probe.IsNewSubscription);
        if (previous.Source == _feedSource.Key)
            return hasHistoryBegun && Array.Exists(probes, static probe => probe.First > 1) ? _history : _feedSource;
        return hasHistoryBegun || await Answers(_history, cancellation).ConfigureAwait(false) ? _history : _feedSource;
    }

    private static async Task<bool> Answers(IHistorySource history, CancellationToken cancellation)
    {
        try
        {
            await history.Probe(cancellation).ConfigureAwait(false);
            return true;
        }
        catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
        {
            return false;
        }
    }

    private static void CheckKind(Smr smr, ProjectionIdentity projection, string name, bool isRegion)
    {
        var isGroup = smr.Groups.Any(group => group.Name == name);
        if (projection.IsOfRegion ? isRegion : isGroup && projection.SourceNames.Count == 1)
            return;
        var cause = isRegion ? $"is a region. Derive the projection from {nameof(SqlProjection)}"
            : isGroup && projection.IsSubscriber ? "is a replicated actor. A subscriber reads only regions"
            : isGroup && projection.SourceNames.Count > 1 ? "is a replicated actor. Only regions can be read together"
            : isGroup ? $"is a replicated actor. Derive the projection from {nameof(ActorSqlProjection)}"
            : "was not started on this node. Correct the name, or start it first, if only as a proxy";
        throw new InvalidOperationException($"{projection.Subject} cannot start, because \"{name}\" {cause}.");
    }
}
