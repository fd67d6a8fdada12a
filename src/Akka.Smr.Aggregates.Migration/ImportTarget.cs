using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Migration;

/// <summary>Sends the commands and queries of a migration to its region.</summary>
internal sealed class ImportTarget(ActorSystem system, IActorRef region)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(60);

    private readonly RetryLoop _retries = new(system, RetryDelay) { AlsoAfter = IsWorthRetrying };

    // For the requests that a member of version 2.0.0 may be unable to serve. They must not wait for its upgrade.
    private readonly RetryLoop _withoutUpgrade = new(system, RetryDelay)
    {
        AlsoAfter = static failure => failure is SmrUnknownOutcomeException { Reason: not UnknownReason.UnreadableReply },
    };

    private readonly ILoggingAdapter _log = Logging.GetLogger(system, typeof(ActorMigration));
    private readonly ConcurrentQueue<string> _withSkippedTimers = new();
    private bool _hasWarnedOfTimers;

    /// <inheritdoc cref="ActorMigration.FailOnSkippedTimers" />
    public bool FailOnSkippedTimers { get; set; }

    /// <inheritdoc cref="ActorMigration.AggregatesWithSkippedTimers" />
    public IReadOnlyCollection<string> WithSkippedTimers => _withSkippedTimers;

    /// <summary>Returns the sequence number in the reply to an import with a <see cref="ImportEvents.SnapshotId"/>.</summary>
    public static long SequenceIn(long reply) => reply < 0 ? ~reply : reply;

    public Task<AggregateReport> Inspect(string id, CancellationToken cancellationToken) =>
        AskWithRetry<AggregateReport>(
            id, new SmrQuery(new InspectAggregate(), ReadConsistency.Linearizable), cancellationToken, _withoutUpgrade);

    /// <summary>Warns once if an import could not be finished now, so that the operator knows before the old actors are stopped.</summary>
    public async Task WarnOfTimers(string id, CancellationToken cancellationToken)
    {
        if (!FailOnSkippedTimers || Volatile.Read(ref _hasWarnedOfTimers))
            return;
        try
        {
            await AskWithRetry<long>(id, new ImportEvents(0, []) { RefusesTimers = true }, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrCommandFailedException refused)
        {
            if (!Interlocked.Exchange(ref _hasWarnedOfTimers, true))
                _log.Warning("Finish will fail unless later events cancel all timers. {0}", Identifiers.OnOneLine(refused.Message));
        }
    }

    /// <summary>Sends the last command of an import. Only it checks for timers, because any later event could cancel one.</summary>
    public async Task<long> Complete(string id, ImportEvents completion, CancellationToken cancellationToken)
    {
        try
        {
            return await SendImport(id, completion with { RefusesTimers = true }, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrCommandFailedException refused) when (!FailOnSkippedTimers)
        {
            // A refusal for any other reason recurs here.
            var reply = await SendImport(id, completion, cancellationToken).ConfigureAwait(false);
            _withSkippedTimers.Enqueue(id);
            _log.Warning("{0}", Identifiers.OnOneLine(refused.Message));
            return reply;
        }
    }

    /// <summary>Sends an import command. If it is too large, a batch of events is split in half, and a snapshot is sent in parts.</summary>
    public async Task<long> SendImport(string id, ImportEvents import, CancellationToken cancellationToken)
    {
        object command = import.Events.Any(static past => past.Event is EventGroup) ? new AdaptedImport(import) : import;
        try
        {
            return await AskWithRetry<long>(id, command, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge && import.Snapshot is not null)
        {
            var sender = new PartSender(system, id, part => AskWithRetry<long>(id, part, cancellationToken, _withoutUpgrade));
            return await sender.Send(command, cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge && import.Events.Count > 1)
        {
            var half = import.Events.Count / 2;
            await SendImport(id, new ImportEvents(import.After, [.. import.Events.Take(half)]), cancellationToken).ConfigureAwait(false);
            return await SendImport(id, new ImportEvents(import.After + half, [.. import.Events.Skip(half)]), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (SmrRejectedException rejected) when (rejected.Reason == SmrRejection.TooLarge)
        {
            throw new SmrRejectedException(
                rejected.Reason,
                $"Event {import.After + 1} of {id} is too large for one command after conversion by the adapter: {rejected.Message}");
        }
    }

    /// <summary>Sends a message and retries after transient failures. That is safe because imports are idempotent.</summary>
    public Task<T> AskWithRetry<T>(string id, object message, CancellationToken cancellationToken, RetryLoop? loop = null) =>
        (loop ?? _retries).Run(() => region.Ask<T>(new ShardingEnvelope(id, message), AskTimeout, cancellationToken), cancellationToken);

    private static bool IsWorthRetrying(Exception failure) =>
        failure is SmrUnknownOutcomeException or SmrRejectedException { Reason: SmrRejection.NotYetHandled };
}
