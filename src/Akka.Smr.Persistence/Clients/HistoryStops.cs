using System.Collections.Immutable;
using Akka.Smr.Persistence.Protos;

namespace Akka.Smr.Persistence.Clients;

/// <summary>The calls of a region that this node has started with a journal as its history.</summary>
/// <param name="Compare">Searches for a stop that is not recorded yet. It throws for one, and returns true if it has excluded one.</param>
/// <param name="Confirm">Starts to confirm the history of a restored journal, unless that is under way.</param>
internal sealed record ArchivedRegion(Func<CancellationToken, Task<bool>> Compare, Action Confirm);

/// <summary>
/// Fails the queries that may lack events because the history of a region has stopped. The journal reports the recorded stops with each
/// page. Thread-safe.
/// </summary>
internal sealed class HistoryStops(string journal)
{
    private ImmutableSortedDictionary<string, ArchivedRegion> _regions =
        ImmutableSortedDictionary.Create<string, ArchivedRegion>(StringComparer.Ordinal);

    public void Register(string name, ArchivedRegion region) =>
        ImmutableInterlocked.Update(ref _regions, regions => regions.SetItem(name, region));

    /// <summary>Returns a read that names this node's regions.</summary>
    public ReadPage WithRegions(ReadPage query) => _regions.IsEmpty ? query : new ReadPage(query) { ReadersRegions = { _regions.Keys } };

    /// <summary>Examines a page, also an empty one, before it is emitted.</summary>
    public async Task Check(ReadPage query, Page page, CancellationToken cancellationToken)
    {
        var stops = page.Stops.Where(stop => query.Concerns(stop.Source)).ToList();
        foreach (var (name, region) in _regions)
        {
            if (query.Concerns(name) && await region.Compare(cancellationToken).ConfigureAwait(false))
                stops.RemoveAll(stop => stop.Source == name);
        }

        if (stops is [var first, ..])
            throw Describe(first);
    }

    /// <summary>Handles a read that a restored journal has refused. Throws if the history has stopped, because no wait ends that.</summary>
    public Task OnHeld(ReadPage query, Closed held, CancellationToken cancellationToken)
    {
        if (_regions.TryGetValue(held.AwaitedRegion, out var region))
            region.Confirm();
        return held.Stop is { } stop ? Check(query, new Page { Stops = { stop } }, cancellationToken) : Task.CompletedTask;
    }

    public SmrInvalidPositionException Describe(ArchiveStop stop) => new(
        $"{stop.Source}.{stop.Feed}",
        stop.Offset,
        (stop.IsArchivedElsewhere
            ? $"the history has stopped, because events of this shard were archived, but the journal \"{journal}\" has none of the region; "
                + "name or restore the journal that has them"
            : "the history has stopped there, because the region or its journal was restored or recreated; restore both from one backup of "
                + "the region")
        + ", or call AggregateHistory.SkipLostEvents while the region runs with this history");
}
