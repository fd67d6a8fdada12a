using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Events;
using Akka.Smr.Extensibility;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The sources that a projection can read on this node. Thread-safe.</summary>
internal sealed class ProjectionSources
{
    private const string HistorySource = "Akka.Smr.Aggregates.History.Archiving.HistorySource, Akka.Smr.Aggregates.History";
    private const int MaxNamedGroups = 8;

    private readonly bool _waitsForAll;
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
        FirstGroup = groups?.NameOf(0) ?? smr.Client(name).Group;
        NodeName = smr.Groups.First(started => started.Name == FirstGroup).Node;
        Feeds = [.. names.Select(one => new ExportSource(smr, one, projection.IsOfRegion) { MarkRegion = names.Count > 1 ? one : null })];
        _nodes = [.. names.Select(one => new RegionApi(smr, one))];
        _waitsForAll = projection is { IsOfRegion: true, IsOrdered: true };
        _feedSource = new FeedSource(Feeds, projection);
        if (names.Count == 1 && groups is { Settings.History.Length: > 0 })
            _history = (IHistorySource)Activator.CreateInstance(Type.GetType(HistorySource, throwOnError: true)!, smr, name, _feedSource)!;
    }

    /// <summary>The regions in the order of their names, or the group.</summary>
    public IReadOnlyList<ExportSource> Feeds { get; }

    /// <summary>The groups of the feeds that have started on this node.</summary>
    public IEnumerable<string> LocalGroups => Feeds.SelectMany(static source => source.LocalGroups);

    /// <summary>The replicated actor's group, or group 0 of the first region.</summary>
    public string FirstGroup { get; }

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

    /// <summary>Returns the last offset that a mark's feed has now; null if it is unavailable. A history's end is never passed.</summary>
    public async Task<long?> FindEnd(ExportMark mark, CancellationToken cancellation)
    {
        if (mark.Feed == IProjectionSource.HistoryFeed)
            return long.MaxValue;
        if (Feeds.FirstOrDefault(source => source.MarkRegion == mark.Region)?.KnownFeeds()?.GetValueOrDefault(mark.Feed) is not { } feed)
            return null;
        var range = feed.FeedRange(count: 0, cancellation);
        await ((Task)range).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return range.IsCompletedSuccessfully ? (await range.ConfigureAwait(false)).Last : null;
    }

    /// <summary>Returns the problem of a projection that waits for some groups.</summary>
    public string DescribeOutage(ReaderBacklog backlog) =>
        $"A part of the source is unavailable: {string.Join(", ", backlog.Unavailable.Take(MaxNamedGroups))}."
        + (_waitsForAll ? " All events wait for it, because the projection is ordered." : "");

    /// <summary>Returns the marks that a <see cref="RegionChange"/> has kept for regions that this node does not read.</summary>
    public IEnumerable<ExportMark> OfRemovedRegions(IReadOnlyList<ExportMark> marks) =>
        marks.Where(mark => mark.Region is { } region && !Feeds.Any(source => source.Name == region));

    /// <summary>Returns a row with the marks after an event, and with the source that has issued them.</summary>
    public ProjectionRow After(ProjectedEvent last, ProjectionRow row)
    {
        List<ExportMark> marks = [.. last.Marks, .. OfRemovedRegions(row.Marks)];
        return row with { Marks = marks, Source = marks is [{ Feed: IProjectionSource.HistoryFeed }] ? row.Source : _feedSource.Key };
    }

    /// <summary>
    /// Chooses the source of a new version: the history if the feeds lack events. During the rollout that adds a history, its journal may
    /// not run yet, and the earlier nodes can neither fill nor read it.
    /// </summary>
    /// <param name="previous">The row of the previous version.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public async Task<IProjectionSource> Choose(ProjectionRow previous, CancellationToken cancellation)
    {
        if (_history is null)
            return _feedSource;
        var feeds = await _feedSource.Retain(rewinds: true, cancellation).ConfigureAwait(false);
        if (feeds.TrueForAll(static feed => feed.Trimmed == 0))
            return _feedSource;
        if (previous.Source == _history.Key || feeds.Exists(static feed => feed.IsArchived))
            return _history;
        return previous.Source != _feedSource.Key && await Answers(_history, cancellation).ConfigureAwait(false) ? _history : _feedSource;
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
