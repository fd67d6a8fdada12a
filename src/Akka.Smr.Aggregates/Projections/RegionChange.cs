using Akka.Event;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Clients;
using Akka.Smr.Projections;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Adapts a subscriber's row to this node's regions, before a takeover. The row keeps the positions of a removed region, because a node of
/// the earlier release may take it back.
/// </summary>
internal sealed class RegionChange(ProjectionContext context, SubscriberLocator locator)
{
    private IReadOnlyList<string> Regions => context.Projection.SourceNames;

    /// <summary>Returns a subscriber's row of other regions in the form of this node's regions; null for any other row.</summary>
    public static ProjectionRow? Translate(ProjectionContext context, ProjectionRow row)
    {
        if (!context.Projection.IsSubscriber || context.Sources.Of(row) is not null || RowText.RegionsOf(row.Source) is not { } former)
            return null;
        var regions = context.Projection.SourceNames;
        return row with { Source = context.Sources.OfFeeds.Key, Marks = [.. row.Marks.Select(mark => Translate(mark, former, regions))] };
    }

    /// <summary>Returns true if the row that was last loaded must change before this node can take a turn.</summary>
    public bool IsNeeded(ProjectionRow row) => RowText.RegionsOf(row.Source) is not null
        && (context.Sources.Of(row) is null || locator.Last.IsForeign || locator.Last.Strays.Any());

    /// <summary>Takes the token, and stores the change. It does nothing if another runner has written first.</summary>
    public async Task Apply(ProjectionRow row, string runner, CancellationToken cancellation)
    {
        var location = locator.Last;
        var table = locator.Table;
        var former = RowText.RegionsOf(row.Source)!;
        if (!former.SequenceEqual(Regions))
            await RequireLevel(location.Home.Region, former, cancellation).ConfigureAwait(false);
        var marks = await MarksOf(location, cancellation).ConfigureAwait(false);
        var stored = await table.Read(location.Home.Region, withSkipped: true, cancellation).ConfigureAwait(false);
        var next = new ProjectionRow(row.Version, context.Sources.OfFeeds.Key, context.Random.NextLong(), marks)
        {
            Runner = runner,
            Lag = context.Monitor.Lag,
            EventToSkip = row.EventToSkip,
            Skips = row.Skips,
        };
        if (location.Home.Row.Token != row.Token || !await Write(location.Home).ConfigureAwait(false))
            return;
        context.Log.Info("{0} continues with [{1}], after [{2}].", context.Projection.Subject, context.Projection.Source, Names(former));

        // A later release may not have the row's region at all.
        if (location.IsForeign && await Write(location.Own[0]).ConfigureAwait(false))
            await table.Remove(location.Home.Region, cancellation).ConfigureAwait(false);
        foreach (var stray in location.Strays)
            await table.Remove(stray.Region, cancellation).ConfigureAwait(false);

        Task<bool> Write(StoredSubscriber replaced)
        {
            var skipped = stored.Row.Skipped.Select(
                one => one with { Position = RowText.Of(Translate(RowText.MarkOf(one.Position), former, Regions)) });
            var changed = table.CommandFor(replaced.Row.Token, next).Row with { Skipped = [.. skipped] };
            return table.Write(replaced.Region, new WriteSubscriber(replaced.Row.Token, changed) { IsReset = true }, cancellation);
        }
    }

    /// <summary>A mark names its region, unless that is the subscriber's only one.</summary>
    private static ExportMark Translate(ExportMark mark, IReadOnlyList<string> former, IReadOnlyList<string> regions)
    {
        var region = mark.Region ?? former[0];
        return mark with { Region = regions is [var only] && only == region ? null : region };
    }

    private static string Names(IReadOnlyList<string> regions) => ProjectionIdentity.SourceOf(regions);

    /// <summary>Returns the furthest mark of each feed in any row, and the first positions in the regions that are new.</summary>
    private async Task<List<ExportMark>> MarksOf(SubscriberLocation location, CancellationToken cancellation)
    {
        var rows = location.Strays.Where(static one => RowText.RegionsOf(one.Row.Source) is not null).Append(location.Home).ToList();
        var marks = rows.SelectMany(one => RowText.MarksOf(one.Row.Positions).Select(mark => Translate(mark, one.Regions, Regions)))
            .GroupBy(static mark => (mark.Region, mark.Feed), static (_, ofFeed) => ofFeed.MaxBy(static mark => mark.Sequence))
            .ToList();
        var known = rows.SelectMany(static one => one.Regions).ToHashSet();
        List<ExportSource> added = [.. context.Sources.Feeds.Where(one => !known.Contains(one.Name) && one.OwnOf(marks).Count == 0)];
        if (context.Projection.StartAt == StartAt.Now)
            marks.AddRange(await new SubscriberPositions(context).Subscribe(added, cancellation).ConfigureAwait(false));
        return marks;
    }

    /// <summary>After a rollback, version 2.0.0 would stop at the changed row, or begin another one.</summary>
    private async Task RequireLevel(string home, IReadOnlyList<string> former, CancellationToken cancellation)
    {
        var feature = Feature.ChangedSubscriberRegions;
        var level = await FeatureLevelRead.For(feature, locator.Table.CoordinatorOf(home), cancellation).ValueOrThrow(cancellation)
            .ConfigureAwait(false);
        if (level < feature.Level)
        {
            throw new ProjectionBlockedException(
                $"{feature.Name} needs feature level {feature.Level}, but \"{home}\" has level {level}. Finish the upgrade and remove the "
                + $"hold, or let the subscriber read [{Names(former)}] until then.");
        }
    }
}
