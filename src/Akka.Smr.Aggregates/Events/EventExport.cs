using Akka.Event;
using Akka.Smr.Clients;
using Akka.Smr.Events;
using Akka.Smr.Retries;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Events;

/// <summary>
/// Copies each event of a group or region into a sink exactly once. Any number of nodes may run the same export, because the sink stores
/// the position with the events. A subscription on each feed retains the events that the sink lacks.
/// </summary>
/// <param name="source">The events.</param>
/// <param name="subscription">The subscription's name. A purge reports those that <c>CopySubscription</c> has named.</param>
/// <param name="sink">The store.</param>
internal sealed class EventExport(ExportSource source, string subscription, IExportSink sink)
{
    private const int BatchEvents = 512;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly TaskClock _clock = new(source.Smr.System);
    private readonly ILoggingAdapter _log = Logging.GetLogger(source.Smr.System, typeof(EventExport));
    private volatile ExportState _state = new([]);

    /// <summary>True to continue at the nearest event, with a warning, if the position was lost or the next events were trimmed.</summary>
    public bool AcceptsLoss { get; init; }

    private RetryLoop Retries => new(source.Smr.System, Interval) { AlsoAfter = static failure => failure is SmrUnknownOutcomeException };

    /// <summary>Runs until it is cancelled, or fails with the exception of the source's stream or of the sink.</summary>
    public async Task Run(CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var run = FirstOf(ended, Export(ended.Token), SubscribeToNewShards(ended.Token));

        // Only a replica has a status, and this node may have one of either side.
        await NodeWarnings.Of(source.Smr.System)
            .ReportFailureOf(run, Describe(source, subscription), () => source.LocalGroups.Append(sink.Group), cancellation, RemedyFor)
            .ConfigureAwait(false);

        static string RemedyFor(Exception failure) => IsLoss(failure) ? "For an export, pass acceptLoss instead." : "";
    }

    /// <summary>Removes the subscriptions of an export that will not run again.</summary>
    public static async Task Unsubscribe(ExportSource source, string subscription, CancellationToken cancellation)
    {
        foreach (var feed in (await source.Feeds(cancellation).ConfigureAwait(false)).Values)
            (await feed.Unsubscribe(subscription, cancellation).ConfigureAwait(false)).ValueOrThrow();
        NodeWarnings.Of(source.Smr.System).Clear(Describe(source, subscription));
    }

    private static string Describe(ExportSource source, string subscription) => $"The export of \"{source.Name}\" ({subscription})";

    private static bool IsLoss(Exception failure) => failure is SmrEventsGoneException or SmrInvalidPositionException;

    /// <summary>Ends as the first of the tasks does, once the others are cancelled.</summary>
    private async Task FirstOf(CancellationTokenSource ended, params Task[] parts)
    {
        var first = await Task.WhenAny(parts).ConfigureAwait(false);
        await _clock.Cancel(ended).ConfigureAwait(false);
        await Task.WhenAll(parts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first.ConfigureAwait(false);
    }

    /// <summary>Runs even while the sink is unavailable. A shard that may have a replica of 1.1.0 inherits no subscription.</summary>
    private async Task SubscribeToNewShards(CancellationToken cancellation)
    {
        for (var subscriptions = new ExportSubscriptions(source, subscription); ;)
        {
            await _clock.Delay(Interval, cancellation).ConfigureAwait(false);
            await subscriptions.Advance([], cancellation).ConfigureAwait(false);
        }
    }

    private async Task Export(CancellationToken cancellation)
    {
        while (true)
        {
            _state = await sink.Load(cancellation).ConfigureAwait(false);
            var marks = AcceptsLoss
                ? await Retries.Run(() => NearestMarks(cancellation), cancellation).ConfigureAwait(false)
                : _state.Marks;
            if (await sink.Skip(_state, marks, cancellation).ConfigureAwait(false) is not { } skipped)
                continue;
            _state = skipped;
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
            var subscriptions = new ExportSubscriptions(source, subscription);
            try
            {
                await FirstOf(ended, Copy(marks, subscriptions, ended.Token), Watch(subscriptions, ended.Token)).ConfigureAwait(false);
            }
            catch (Exception lost) when (AcceptsLoss && IsLoss(lost))
            {
                _log.Warning("The export \"{0}\" restarts at the nearest event: {1}", subscription, lost.Message);
            }

            await _clock.Delay(Interval, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<IReadOnlyList<ExportMark>> NearestMarks(CancellationToken cancellation)
    {
        var marks = new List<ExportMark>();
        foreach (var (number, feed) in await source.Feeds(cancellation).ConfigureAwait(false))
        {
            var mark = _state.Marks.FirstOrDefault(one => one.Feed == number, new ExportMark(number, 0, 0));
            var nearest = await feed.NearestPosition(mark.Sequence, mark.Timestamp, cancellation).ConfigureAwait(false);
            marks.Add(nearest == mark.Sequence ? mark : new ExportMark(number, nearest, 0));
            if (nearest != mark.Sequence)
                _log.Warning(
                    "The export \"{0}\" continues after event {1} of {2}, not {3}.", subscription, nearest, feed.Group, mark.Sequence);
        }

        return marks;
    }

    /// <summary>Ends when another copy of the export has appended first.</summary>
    private async Task Copy(IReadOnlyList<ExportMark> marks, ExportSubscriptions subscriptions, CancellationToken cancellation)
    {
        // A purge finds the copy by its subscription, so that must exist before the first append.
        while (!await subscriptions.Advance([], cancellation).ConfigureAwait(false))
            await _clock.Delay(Interval, cancellation).ConfigureAwait(false);
        var backlog = new ReaderBacklog();
        var events = (source with { Options = source.Options with { Backlog = backlog } }).After(marks);
        var state = _state;
        await new BatchReader<ExportedEvent>(source.Smr.System, events, BatchEvents, static _ => 1, cancellation)
            .CopyTo(Append, backlog, static one => one.PublishedAt).ConfigureAwait(false);

        async Task<bool> Append(List<ExportedEvent> batch)
        {
            if (await sink.Append(state, batch, cancellation).ConfigureAwait(false) is not { } next)
                return false;
            state = next;
            _state = next;
            return true;
        }
    }

    /// <summary>Releases the stored events. Ends when the sink has lost some, which no append notices while the source is idle.</summary>
    private async Task Watch(ExportSubscriptions subscriptions, CancellationToken cancellation)
    {
        while (true)
        {
            await _clock.Delay(Interval, cancellation).ConfigureAwait(false);
            var known = _state.Marks;
            var stored = (await sink.Load(cancellation).ConfigureAwait(false)).Marks;
            var sequences = stored.ToDictionary(static mark => mark.Feed, static mark => mark.Sequence);
            if (known.Any(mark => mark.Sequence > sequences.GetValueOrDefault(mark.Feed)))
                return;
            await subscriptions.Advance(stored, cancellation).ConfigureAwait(false);
        }
    }
}
