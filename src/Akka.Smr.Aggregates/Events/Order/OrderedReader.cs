using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Events;
using Akka.Smr.Runtime;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Events.Order;

/// <summary>Reads the feeds of some regions as one stream, in the <see cref="EventOrder"/>.</summary>
/// <param name="regions">The regions, sorted by name.</param>
/// <param name="options">The options of all feeds.</param>
internal sealed class OrderedReader(IReadOnlyList<ExportSource> regions, EventStreamOptions options)
{
    private readonly Smr _smr = regions[0].Smr;
    private readonly ReaderBacklog _backlog = options.Backlog ?? new ReaderBacklog();

    /// <summary>False to keep only the order of each aggregate's events, and to wait for no other shard.</summary>
    public bool IsOrdered { get; init; } = true;

    /// <inheritdoc cref="BoundSurvey.MaxUnarchivedBytes" />
    public long? MaxUnarchivedBytes { get; init; }

    /// <summary>Streams the events after some marks. Run the stream once, and end it with the token.</summary>
    public Source<OrderedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks, CancellationToken cancellation)
    {
        List<string> names = [.. regions.Select(static region => region.Name)];
        var survey = IsOrdered ? new BoundSurvey(_smr, names, _backlog, cancellation) { MaxUnarchivedBytes = MaxUnarchivedBytes } : null;
        var lag = new LagStage<OrderedEvent>(
            _smr, string.Join(", ", names), RegionGroups.NameOf(names[0], 0), options.Name ?? "", PublishedAt, _backlog);
        return Source.From(regions.Select((region, number) => PagesOf(region, number, marks)).ToList())
            .MergeMany(Slices.Count, static pages => pages)
            .Via(new OrderStage(regions.Count, survey, SeenStamp.Of(_smr.System)))
            .SelectMany(ElementsOf)
            .Via(lag)
            .Via(FeedReader.Deliver<OrderedEvent>());
    }

    /// <summary>Returns the marks of all feeds after an event of a stream that has started at some marks.</summary>
    public IEnumerable<ExportMark> MarksAfter(OrderedEvent last, IReadOnlyList<ExportMark> start)
    {
        foreach (var (number, region) in regions.Index())
        {
            var marks = last.Latest[number] is { } read
                ? read.Places.Select(at => region.MarkAt(at.Key, at.Value, read.PlaceTimestamps.GetValueOrDefault(at.Key)))
                : region.OwnOf(start);
            foreach (var mark in marks)
                yield return mark;
        }
    }

    private static IEnumerable<(OrderedEvent? Event, Exception? Failure)> ElementsOf(OrderedBatch batch)
    {
        foreach (var next in batch.Events)
            yield return (next, null);
        if (batch.Failure is not null)
            yield return (null, batch.Failure);
    }

    private long PublishedAt(OrderedEvent next) => RegionReader.PublishedAt(next.Read, _smr.System.Scheduler);

    private Source<RegionPage, NotUsed> PagesOf(ExportSource region, int number, IReadOnlyList<ExportMark> marks) =>
        (region with { Options = options with { Backlog = _backlog } }).ReaderAfter(marks)
            .ReadPages(static _ => true)
            .Select(next => new RegionPage(number, next.Merger, next.Page));
}
