using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Smr.Storage.Journal;
using Akka.Streams;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Reads the events of persistent actors. A gap in the result means that events were deleted.</summary>
/// <remarks>
/// Read journals differ in whether they apply event adapters. If the journal plugin is known, events are therefore replayed by that plugin,
/// as in recovery.
/// </remarks>
internal sealed class JournalReader(ActorSystem system, ICurrentEventsByPersistenceIdQuery query, string? plugin)
{
    private const int PageEvents = 500;

    private readonly IMaterializer _materializer = system.Materializer();
    private readonly IActorRef? _journal = plugin is null
        ? null
        : Akka.Persistence.Persistence.Instance.Apply(system).JournalFor(ReplayFilters.ForImport(system.Settings, plugin));

    public IAsyncEnumerable<StoredEvent> ReadAfter(string persistenceId, long after, CancellationToken cancellationToken) =>
        _journal is null ? Query(persistenceId, after, cancellationToken) : Recover(persistenceId, after, cancellationToken);

    private async IAsyncEnumerable<StoredEvent> Query(
        string persistenceId, long after, [EnumeratorCancellation] CancellationToken cancelled)
    {
        var previous = 0L;
        await foreach (var envelope in Envelopes(persistenceId, after + 1, long.MaxValue).WithCancellation(cancelled).ConfigureAwait(false))
        {
            if (envelope.SequenceNr == previous)
            {
                throw new InvalidOperationException(
                    $"The read journal returns event {previous} of {persistenceId} more than once, so an event adapter splits it. " +
                    JournalPlugins.Remedy);
            }

            previous = envelope.SequenceNr;
            yield return new StoredEvent(envelope.SequenceNr, [envelope.Event], envelope.Timestamp);
        }
    }

    private async IAsyncEnumerable<StoredEvent> Recover(
        string persistenceId, long after, [EnumeratorCancellation] CancellationToken cancelled)
    {
        var (next, highest) = (after + 1, long.MaxValue);
        for (var from = after + 1; from <= highest; from += PageEvents)
        {
            var to = from + PageEvents - 1;
            var page = await Replay(persistenceId, from, to, long.MaxValue, cancelled).ConfigureAwait(false);
            highest = Math.Min(highest, page.Highest);
            if (page.Events is not [var first, ..])
                continue;
            if (first.SequenceNr > next && !await WereDropped(persistenceId, next, first.SequenceNr, cancelled).ConfigureAwait(false))
                next = first.SequenceNr;

            // Journals delete only the oldest events, so a gap after a replayed event consists of events that an adapter has dropped.
            var timestamps = await Timestamps(persistenceId, from, to, cancelled).ConfigureAwait(false);
            foreach (var stored in page.Events.GroupBy(static replayed => replayed.SequenceNr))
            {
                for (; next < stored.Key; next++)
                    yield return new StoredEvent(next, [], 0);
                next = stored.Key + 1;
                object[] events = [.. stored.Select(static replayed => replayed.Payload)];
                yield return new StoredEvent(stored.Key, events, timestamps.GetValueOrDefault(stored.Key));
            }
        }
    }

    /// <summary>
    /// Distinguishes events that an adapter dropped from deleted ones. The limit of a replay counts stored events, so a replay limited to
    /// the size of the gap reaches the event after the gap only if some were deleted. The second replay rules out that this event was
    /// deleted in the meantime.
    /// </summary>
    private async Task<bool> WereDropped(string persistenceId, long from, long found, CancellationToken cancelled) =>
        (await Replay(persistenceId, from, found, found - from, cancelled).ConfigureAwait(false)).Events.Count == 0
        && (await Replay(persistenceId, found, found, 1, cancelled).ConfigureAwait(false)).Events.Count > 0;

    /// <summary>Recovery does not use timestamps, so they are taken from the read journal.</summary>
    private async Task<Dictionary<long, long>> Timestamps(string persistenceId, long from, long to, CancellationToken cancelled)
    {
        var timestamps = new Dictionary<long, long>();
        await foreach (var envelope in Envelopes(persistenceId, from, to).WithCancellation(cancelled).ConfigureAwait(false))
            timestamps[envelope.SequenceNr] = envelope.Timestamp;
        return timestamps;
    }

    private IAsyncEnumerable<EventEnvelope> Envelopes(string persistenceId, long from, long to) =>
        query.CurrentEventsByPersistenceId(persistenceId, from, to).RunAsAsyncEnumerable(_materializer);

    private async Task<Replayed> Replay(string persistenceId, long from, long to, long max, CancellationToken cancelled)
    {
        var result = new TaskCompletionSource<Replayed>(TaskCreationOptions.RunContinuationsAsynchronously);
        var receiver = system.ActorOf(Props.Create(() => new ReplayReceiver(persistenceId, result)).WithDeploy(Deploy.Local));
        try
        {
            _journal!.Tell(new ReplayMessages(from, to, max, persistenceId, receiver), receiver);
            return await result.Task.WaitAsync(cancelled).ConfigureAwait(false);
        }
        finally
        {
            system.Stop(receiver);
        }
    }

    private sealed record Replayed(List<IPersistentRepresentation> Events, long Highest);

    private sealed class ReplayReceiver : ReceiveActor
    {
        private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

        private readonly string _persistenceId;
        private readonly TaskCompletionSource<Replayed> _result;

        public ReplayReceiver(string persistenceId, TaskCompletionSource<Replayed> result)
        {
            (_persistenceId, _result) = (persistenceId, result);
            var events = new List<IPersistentRepresentation>();
            Receive<ReplayedMessage>(replayed => events.Add(replayed.Persistent));
            Receive<RecoverySuccess>(success => result.TrySetResult(new Replayed(events, success.HighestSequenceNr)));
            Receive<ReplayMessagesFailure>(failure => Fail(failure.Cause.Message, failure.Cause));
            Receive<ReceiveTimeout>(_ => Fail($"The journal has not replied within {Timeout.TotalSeconds} seconds.", null));
            SetReceiveTimeout(Timeout);
        }

        protected override void PostStop() => _result.TrySetCanceled();

        private void Fail(string reason, Exception? cause) =>
            _result.TrySetException(new InvalidOperationException($"Cannot replay the events of {_persistenceId}: {reason}", cause));
    }
}
