using Akka.Smr.Aggregates.Events;
using Akka.Smr.Model.Keys;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Runs a reader's batches as an <see cref="EventDelivery"/>, and keeps their idempotency keys alive. One task uses it at a time.
/// </summary>
/// <remarks>
/// A retry renews the keys that it sends. But a batch that has failed at its fifth event may then fail at its first for days. So this
/// class repeats the applied requests of the events that are still to be delivered again. Their keys make them change nothing.
/// </remarks>
internal sealed class ReaderKeys(TaskClock clock, ProjectionIdentity reader, ProjectionSettings settings)
{
    private const int RepeatedAtOnce = 64;

    private readonly Dictionary<(string Target, string Key), Applied> _applied = [];

    /// <summary>Runs the write that delivers a batch, and returns its result.</summary>
    /// <param name="batch">The events.</param>
    /// <param name="stored">The reader's position before the batch.</param>
    /// <param name="write">Calls the application, and stores the position.</param>
    /// <param name="cancellation">Signals that the runner stops.</param>
    public async Task<bool> Deliver(
        List<ProjectedEvent> batch, IReadOnlyList<ExportMark> stored, Func<Task<bool>> write, CancellationToken cancellation)
    {
        ForgetUpTo(stored);
        using var delivery = new EventDelivery(reader.Name, reader.SourceNames);
        try
        {
            return await write().ConfigureAwait(false);
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            Remember(delivery, batch);
            await Renew(cancellation).ConfigureAwait(false);
            throw;
        }
    }

    private void ForgetUpTo(IReadOnlyList<ExportMark> stored)
    {
        if (_applied.Count == 0)
            return;
        var positions = stored.ToLookup(static mark => (mark.Region, mark.Feed), static mark => mark.Sequence);
        foreach (var (name, applied) in _applied)
        {
            var at = applied.At;
            if (positions[(at.Region, at.Feed)].Any(sequence => sequence >= at.Sequence))
                _applied.Remove(name);
        }
    }

    private void Remember(EventDelivery delivery, List<ProjectedEvent> batch)
    {
        // A position in a history cannot be compared with those in the feeds that follow it.
        var positions = batch.Where(static one => one is { Event: AggregateEvent, At.Feed: not IProjectionSource.HistoryFeed })
            .ToLookup(static one => ((AggregateEvent)one.Event!).Key, static one => one.At);
        foreach (var request in delivery.Requests.Where(static request => request.IsDone()))
        {
            foreach (var at in positions[request.Key[..EventKeyText.FindIn(request.Key)!.Value.End]])
            {
                if (_applied.Count < EventDelivery.MaxRequests || _applied.ContainsKey((request.Target, request.Key)))
                    _applied[(request.Target, request.Key)] = new Applied(at, request.Repeat) { SentAt = clock.Now };
            }
        }
    }

    private async Task Renew(CancellationToken cancellation)
    {
        var due = _applied.Values.Where(one => clock.Now - one.SentAt >= settings.RenewInterval).OrderBy(static one => one.SentAt).ToList();
        if (due.Count == 0)
            return;
        using var timeout = clock.Timeout(settings.RenewInterval, cancellation);
        foreach (var some in due.Chunk(RepeatedAtOnce).TakeWhile(_ => !timeout.Token.IsCancellationRequested))
            await Task.WhenAll(some.Select(one => Repeat(one, timeout.Token))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Repeat(Applied applied, CancellationToken cancellation)
    {
        applied.SentAt = clock.Now;
        await applied.Repeat(cancellation).ConfigureAwait(false);
    }

    private sealed record Applied(ExportMark At, Func<CancellationToken, Task> Repeat)
    {
        public TimeSpan SentAt { get; set; }
    }
}
