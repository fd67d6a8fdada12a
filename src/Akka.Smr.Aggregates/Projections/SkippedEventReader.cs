using Akka.Smr.Aggregates.Events;
using Akka.Smr.Events;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>Reads skipped events again, from their feeds or from the history.</summary>
internal sealed class SkippedEventReader(ProjectionContext context)
{
    private readonly Dictionary<ExportMark, long> _times = [];

    /// <summary>Finds the timestamps that positions lack, for <see cref="InOrder"/>. The table of skipped events has none.</summary>
    public async Task ReadTimes(IReadOnlyList<ExportMark> positions, CancellationToken cancellation)
    {
        foreach (var position in positions.Where(static one => one is { Timestamp: 0, Feed: > 0 }))
        {
            try
            {
                _times[position] = (await Read(position, cancellation).ConfigureAwait(false)).At.Timestamp;
            }
            catch (Exception lost) when (lost is SmrEventsGoneException or SmrInvalidPositionException)
            {
                // The retry reports it.
            }
        }
    }

    /// <summary>Sorts the events of shards by their times. Any others keep the order of their list, and come first.</summary>
    public IEnumerable<ExportMark> InOrder(IEnumerable<ExportMark> positions) => positions.OrderBy(_times.GetValueOrDefault);

    /// <exception cref="SmrEventsGoneException">The source has deleted the event.</exception>
    /// <exception cref="SmrInvalidPositionException">The source has lost the event.</exception>
    public async Task<ProjectedEvent> Read(ExportMark position, CancellationToken cancellation)
    {
        var read = position.Feed == IProjectionSource.HistoryFeed
            ? await FromHistory(position, cancellation).ConfigureAwait(false)
            : await context.Sources.OfFeeds.Read(position, cancellation).ConfigureAwait(false);
        return read is { Event: not null } found && (position.Timestamp == 0 ? found.At with { Timestamp = 0 } : found.At) == position
            ? found
            : throw new SmrInvalidPositionException(context.Projection.Source, position.Sequence, "the skipped event is not there");
    }

    private async Task<ProjectedEvent?> FromHistory(ExportMark position, CancellationToken cancellation)
    {
        if (context.Sources.Preferred is not IHistorySource history)
            return null;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        try
        {
            var events = history.After([new ExportMark(position.Feed, position.Sequence - 1, 0)], new ReaderBacklog(), ended.Token);
            var reader = new BatchReader<ProjectedEvent>(context.System, events, maxWeight: 1, static _ => 1, ended.Token);
            return (await reader.Next(context.Settings.RenewInterval).ConfigureAwait(false))?[0];
        }
        finally
        {
            await context.Clock.Cancel(ended).ConfigureAwait(false);
        }
    }
}
