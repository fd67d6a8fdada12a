using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Regions;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>The rows of a subscriber, as one node has found them.</summary>
/// <param name="Home">The row that counts.</param>
/// <param name="Own">The row of each of the subscriber's regions, in their order.</param>
internal sealed record SubscriberLocation(StoredSubscriber Home, IReadOnlyList<StoredSubscriber> Own)
{
    /// <summary>The further rows, which releases with other regions have left behind.</summary>
    public IEnumerable<StoredSubscriber> Strays => Own.Where(one => one.HasBegun && one.Region != Home.Region);

    /// <summary>True if the row is in a region that the subscriber no longer reads.</summary>
    public bool IsForeign => Own.All(one => one.Region != Home.Region);
}

/// <summary>
/// Finds a subscriber's row. It begins in the first region, and stays there while the subscriber reads that region. So the nodes of a
/// rollout that changes the regions compete for one token. Thread-safe.
/// </summary>
/// <param name="smr">The node.</param>
/// <param name="subscriber">The subscriber.</param>
/// <param name="settings">Its settings.</param>
/// <param name="forgetsUpTo">The UTC ticks up to which a retirement has made a row void.</param>
internal sealed class SubscriberLocator(Smr smr, ProjectionIdentity subscriber, ProjectionSettings settings, long forgetsUpTo)
{
    private readonly IReadOnlyList<string> _regions = subscriber.SourceNames;

    // The other regions of this node that had a row at the only search; null before it.
    private volatile List<string>? _formerRegions;
    private volatile SubscriberLocation? _last;

    public SubscriberTable Table { get; } = new(smr, subscriber.Name);

    /// <summary>The last result of <see cref="Find"/>, which precedes every write. If it is outdated, the token is too.</summary>
    public SubscriberLocation Last => _last!;

    public async Task<SubscriberLocation> Find(CancellationToken cancellation)
    {
        var own = await Read(_regions, cancellation).ConfigureAwait(false);
        var begun = own.FindAll(static one => one.HasBegun);
        if (begun.Count == 0)
            begun = await FindFormer(cancellation).ConfigureAwait(false);

        // A row that does not name its own region is being moved.
        var home = begun.Find(one => one.Regions.SequenceEqual(_regions))
            ?? begun.Find(static one => one.Regions.Contains(one.Region))
            ?? begun.FirstOrDefault(own[0]);
        var found = new SubscriberLocation(home, own);
        _last = found;
        return found;
    }

    private async Task<List<StoredSubscriber>> FindFormer(CancellationToken cancellation)
    {
        if (_formerRegions is null)
        {
            var others = RegionExtension.Of(smr.System).Names.Except(_regions);
            var rows = await Table.Search(others, settings.TakeoverAfter, cancellation).ConfigureAwait(false);
            _formerRegions = [.. rows.Where(IsFormer).Select(static one => one.Region)];
        }

        return (await Read(_formerRegions, cancellation).ConfigureAwait(false)).FindAll(IsFormer);

        bool IsFormer(StoredSubscriber stored) => stored.Regions.Intersect(_regions).Any();
    }

    private async Task<List<StoredSubscriber>> Read(IReadOnlyList<string> regions, CancellationToken cancellation)
    {
        var rows = await Task.WhenAll(regions.Select(region => Table.Read(region, withSkipped: false, cancellation))).ConfigureAwait(false);
        return [.. rows.Select(one => one.RetiredAt <= forgetsUpTo ? Emptied(one) : one)];

        static StoredSubscriber Emptied(StoredSubscriber retired)
        {
            var empty = new SubscriberRow(retired.Row.Name) { Token = retired.Row.Token };
            return retired with { Reply = retired.Reply with { Row = empty, Skipped = 0 } };
        }
    }
}
