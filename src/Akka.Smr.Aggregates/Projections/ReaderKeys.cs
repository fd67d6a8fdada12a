using Akka.Smr.Aggregates.Events;
using Akka.Smr.Calls;
using Akka.Smr.Model.Keys;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Projections;

/// <summary>
/// Runs a reader's batches as an <see cref="EventDelivery"/>, and keeps their idempotency keys alive. One task uses it at a time.
/// </summary>
/// <remarks>
/// A retry renews the keys that it sends. But a batch that has failed at its fifth event may then fail at its first for days, or be paused,
/// and its node may restart meanwhile. So this class repeats each applied request once, which changes nothing but pins its key at the
/// target. The next delivery of its event gives the key the usual retention again.
/// </remarks>
internal sealed class ReaderKeys(TaskClock clock, ProjectionIdentity reader, ProjectionSettings settings)
{
    private const int RepeatedAtOnce = 64;

    // A request whose call was cancelled may still be applied.
    private static readonly TimeSpan MaxTimeInFlight = TimeSpan.FromMinutes(1);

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
                await Pin(sentBefore: clock.Now - settings.RenewInterval, cancellation).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Pins the keys of a paused reader.</summary>
    public Task PinDuringPause(IReadOnlyList<ExportMark> stored, CancellationToken cancellation)
    {
        ForgetUpTo(stored);
        return Pin(sentBefore: clock.Now, cancellation);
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
        // A position in a history cannot be compared with those in the feeds that follow it.
        var positions = batch.Where(static one => one is { Event: AggregateEvent, At.Feed: not IProjectionSource.HistoryFeed })
            .ToLookup(static one => ((AggregateEvent)one.Event!).Key, static one => one.At);
        foreach (var request in delivery.Requests)
        {
            foreach (var at in positions[request.Key[..EventKeyText.FindIn(request.Key)!.Value.End]])
            {
                if (_sent.Count < EventDelivery.MaxRequests || _sent.ContainsKey((request.Target, request.Key)))
                    _sent[(request.Target, request.Key)] = new Sent(at, request, clock.Now);
            }
        }
    }

    private async Task Pin(TimeSpan sentBefore, CancellationToken cancellation)
    {
        var due = _sent.Values.Where(one => one.SentAt <= sentBefore && one.NextAttemptAt <= clock.Now)
            .OrderBy(static one => one.NextAttemptAt).ToList();
        if (due.Count == 0 || cancellation.IsCancellationRequested)
            return;
        using var delivery = new EventDelivery(reader.Name, reader.SourceNames, pinsKeys: true);
        using var timeout = clock.Timeout(settings.RenewInterval, cancellation);
        foreach (var some in due.Chunk(RepeatedAtOnce).TakeWhile(_ => !timeout.Token.IsCancellationRequested))
        {
            var attempts = Array.ConvertAll(some, one => TryPin(one, timeout.Token));
            await ((Task)Task.WhenAll(attempts)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (var (sent, _) in some.Zip(attempts).Where(static one => one.Second is { IsCompletedSuccessfully: true, Result: true }))
                _sent.Remove((sent.Request.Target, sent.Request.Key));
        }
    }

    /// <summary>Returns true if nothing is left to do. A request with an unused key would run, so it waits for a delivery.</summary>
    private async Task<bool> TryPin(Sent sent, CancellationToken cancellation)
    {
        sent.NextAttemptAt = clock.Now + settings.RenewInterval;
        if (await sent.Request.LookUp(cancellation).ConfigureAwait(false) is not { IsDone: true, Value: { } outcome })
            return false;
        if (outcome is { State: SmrKeyState.NotFound } or { State: SmrKeyState.Failed, Failure: SmrFailure.Threw })
            return clock.Now - sent.SentAt >= MaxTimeInFlight;
        return await sent.Request.Repeat(cancellation).ConfigureAwait(false) is SmrOutcome.Done or SmrOutcome.Failed;
    }

    private sealed record Sent(ExportMark At, DeliveryRequest Request, TimeSpan SentAt)
    {
        public TimeSpan NextAttemptAt { get; set; }
    }
}
