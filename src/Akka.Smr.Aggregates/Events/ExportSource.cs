using Akka.Persistence.Query;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Events;
using Akka.Streams.Dsl;

namespace Akka.Smr.Aggregates.Events;

/// <summary>The events of a group or of a region, as an <see cref="EventExport"/> reads them.</summary>
internal sealed record ExportSource(Smr Smr, string Name, bool IsRegion)
{
    public EventStreamOptions Options { get; init; } = EventStreamOptions.Default;

    /// <summary>The <see cref="ExportMark.Region"/> of this source's marks. It ignores all others.</summary>
    public string? MarkRegion { get; init; }

    /// <summary>The source's groups that have started on this node.</summary>
    public IEnumerable<string> LocalGroups =>
        IsRegion ? Smr.Groups.Select(static group => group.Name).Where(name => Smr.Names.RegionOf(name) == Name) : [Name];

    /// <summary>Returns the group of each feed.</summary>
    public async Task<Dictionary<int, SmrClient>> Feeds(CancellationToken cancellation) =>
        IsRegion ? await RegionFeeds.Of(Smr, Name, cancellation).ConfigureAwait(false) : new() { [0] = Smr.Client(Name) };

    /// <summary>Like <see cref="Feeds"/>, but from this node's plan, which may lag. It sends nothing. Null if there is no plan.</summary>
    public Dictionary<int, SmrClient>? KnownFeeds()
    {
        if (!IsRegion)
            return new() { [0] = Smr.Client(Name) };
        var region = RegionExtension.Of(Smr.System).Find(Name);
        return region?.Metrics.OfNode.Plan is { IsFounded: true } plan
            ? RegionFeeds.Used(plan).ToDictionary(static number => number, number => region.Groups.ClientOf(number, plan))
            : null;
    }

    public ExportMark MarkAt(int feed, long sequence, long timestamp) => new(feed, sequence, timestamp) { Region = MarkRegion };

    public List<ExportMark> OwnOf(IEnumerable<ExportMark> marks) => [.. marks.Where(mark => mark.Region == MarkRegion)];

    public RegionReader ReaderAfter(IReadOnlyList<ExportMark> marks)
    {
        var own = OwnOf(marks);
        var timestamps = own.Where(static mark => mark.Timestamp != 0)
            .ToDictionary(static mark => mark.Feed, static mark => mark.Timestamp);
        return new RegionReader(Smr, Name, own.ToDictionary(static mark => mark.Feed, static mark => mark.Sequence), Options, timestamps);
    }

    public Source<ExportedEvent, NotUsed> After(IReadOnlyList<ExportMark> marks)
    {
        if (IsRegion)
        {
            return ReaderAfter(marks).Read(static _ => true).Select(read => new ExportedEvent(
                read,
                RegionReader.PublishedAt(read, Smr.System.Scheduler),
                read.Places.Select(at => MarkAt(at.Key, at.Value, read.PlaceTimestamps.GetValueOrDefault(at.Key)))));
        }

        var after = marks.Count > 0 ? Offset.Sequence(marks[0].Sequence) : null;
        return Smr.Events(Name, after, Options, marks is [{ Timestamp: not 0 and var timestamp }] ? timestamp : null)
            .Select(static read => new ExportedEvent(read, read.Timestamp, [new ExportMark(0, read.SequenceNr, read.Timestamp)]));
    }
}
