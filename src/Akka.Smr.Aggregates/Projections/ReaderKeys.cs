using Akka.Smr.Aggregates.Events;
using Akka.Smr.Model.Keys;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Runs a reader's batches as an <see cref="EventDelivery"/>, and keeps their idempotency keys alive. One task uses it at a time.
/// </summary>
/// <remarks>
/// A retry renews the keys that it sends. But a batch that has failed at its fifth event may then fail at its first for days, or be paused.
/// So this class repeats the applied requests of the events that are still to be delivered again. Their keys make them change nothing.
/// </remarks>
internal sealed class ReaderKeys(TaskClock clock, ProjectionIdentity reader, ProjectionSettings settings, int heldLevel)
{
    private const int RepeatedAtOnce = 64;

    private readonly Dictionary<(string Target, string Key), Sent> _sent = [];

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
        var isStored = false;
        try
        {
            isStored = await write().ConfigureAwait(false);
            return isStored;
        }
        finally
        {
            if (!isStored)
            {
                Remember(delivery, batch);
                await Renew(EventDelivery.MaxRequests, cancellation).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Renews the oldest keys of a paused reader. It sends few requests, because a pause may last for days.</summary>
    public async Task RenewDuringPause(IReadOnlyList<ExportMark> stored, CancellationToken cancellation)
    {
        ForgetUpTo(stored);
        using var delivery = new EventDelivery(reader.Name, reader.SourceNames);
        await Renew(RepeatedAtOnce, cancellation).ConfigureAwait(false);
    }

    private void ForgetUpTo(IReadOnlyList<ExportMark> stored)
    {
        if (_sent.Count == 0)
            return;
        var positions = stored.ToLookup(static mark => (mark.Region, mark.Feed), static mark => mark.Sequence);
        foreach (var (name, sent) in _sent)
        {
            var at = sent.At;
            if (positions[(at.Region, at.Feed)].Any(sequence => sequence >= at.Sequence))
                _sent.Remove(name);
        }
    }

    private void Remember(EventDelivery delivery, List<ProjectedEvent> batch)
    {
        // Below the level, a target may renew no key. A repetition would then run again after each retention.
        if (heldLevel != 0 && heldLevel < Feature.IssuedKeys.Level)
            return;

        // A position in a history cannot be compared with those in the feeds that follow it.
        var positions = batch.Where(static one => one is { Event: AggregateEvent, At.Feed: not IProjectionSource.HistoryFeed })
            .ToLookup(static one => ((AggregateEvent)one.Event!).Key, static one => one.At);
        foreach (var request in delivery.Requests)
        {
            foreach (var at in positions[request.Key[..EventKeyText.FindIn(request.Key)!.Value.End]])
            {
                if (_sent.Count < EventDelivery.MaxRequests || _sent.ContainsKey((request.Target, request.Key)))
                    _sent[(request.Target, request.Key)] = new Sent(at, request) { SentAt = clock.Now };
            }
        }
    }

    private async Task Renew(int atMost, CancellationToken cancellation)
    {
        var due = _sent.Values.Where(one => clock.Now - one.SentAt >= settings.RenewInterval).OrderBy(static one => one.SentAt)
            .Take(atMost).ToList();
        if (due.Count == 0 || cancellation.IsCancellationRequested)
            return;
        using var timeout = clock.Timeout(settings.RenewInterval, cancellation);
        foreach (var some in due.Chunk(RepeatedAtOnce).TakeWhile(_ => !timeout.Token.IsCancellationRequested))
            await Task.WhenAll(some.Select(one => Repeat(one, timeout.Token))).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A request whose key is unused would run, so it is left to the next delivery of its event.</summary>
    private async Task Repeat(Sent sent, CancellationToken cancellation)
    {
        sent.SentAt = clock.Now;
        if (await sent.Request.LookUp(cancellation).ConfigureAwait(false) is { IsDone: true, Value.State: SmrKeyState.Done })
            await sent.Request.Repeat(cancellation).ConfigureAwait(false);
    }

    private sealed record Sent(ExportMark At, DeliveryRequest Request)
    {
        public TimeSpan SentAt { get; set; }
    }
}
