using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using Akka.Pattern;
using Akka.Persistence.Journal;
using Akka.Persistence.Log.Events;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;
using Akka.Shared;

namespace Akka.Persistence.Log;

/// <summary>
/// The Akka.Persistence journal plugin. It serializes and deserializes events, and stores them in its folder's <see cref="EventLog"/>,
/// which all journals of an actor system share.
/// </summary>
internal sealed class LogJournal : AsyncWriteJournal
{
    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly string _path;
    private readonly MessageDispatcher _readers;
    private readonly DefaultSerializer? _serializer;
    private readonly CircuitBreaker _breaker;
    private readonly object _replyLock = new();
    private readonly ILoggingAdapter _logger = Context.GetLogger();
    private LogFolder? _folder;
    private bool _hasWarnedOfTags;

    /// <summary>Called by Akka.Persistence with the plugin's section.</summary>
    public LogJournal(Config section)
    {
        _path = LogFolders.PathOf(_system, section);
        _readers = _system.Dispatchers.Lookup(section.GetString("replay-dispatcher"));
        _serializer = StoredPayload.SerializerOf(Context, section);
        _breaker = new CircuitBreaker(
            _system.Scheduler,
            section.GetInt("circuit-breaker.max-failures"),
            section.GetTimeSpan("circuit-breaker.call-timeout"),
            section.GetTimeSpan("circuit-breaker.reset-timeout"));
    }

    private EventLog Log => _folder!.Events;

    /// <inheritdoc />
    public override Task<PersistenceHealthCheckResult> CheckHealthAsync(CancellationToken cancellationToken = default) => _breaker.IsClosed
        ? base.CheckHealthAsync(cancellationToken)
        : Task.FromResult(
            new PersistenceHealthCheckResult(
                PersistenceHealthStatus.Degraded, "Writes have failed and are being retried one at a time.", _breaker.LastCaughtException));

    /// <inheritdoc />
    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        Log.HighestOf(persistenceId);

    /// <inheritdoc />
    public override async Task ReplayMessagesAsync(
        IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr, long max,
        Action<IPersistentRepresentation> recoveryCallback)
    {
        StoredPayload.Storable(persistenceId);
        for (var (from, left) = (fromSequenceNr, max); left > 0 && from <= toSequenceNr;)
        {
            // Serializers and event adapters are application code, and must not run on the log's thread.
            var events = await _readers.ContinueOn(Log.Read(persistenceId, from, toSequenceNr, left)).ConfigureAwait(false);
            if (events.Count == 0)
                return;
            foreach (var read in events)
                recoveryCallback(
                    new Persistent(
                        read.Payload.Read(_system),
                        read.SequenceNr,
                        persistenceId,
                        read.Adapter,
                        false,
                        ActorRefs.NoSender,
                        read.Writer,
                        read.Time));
            from = events[^1].SequenceNr + 1;
            left -= events.Count;
        }
    }

    protected override void PreStart()
    {
        _folder = LogFolders.Of(_system).Open(_path);
        base.PreStart();
    }

    protected override void PostStop()
    {
        if (_folder is not null)
            LogFolders.Of(_system).Close(_folder);
        base.PostStop();
    }

    /// <summary>
    /// Handles writes instead of the base class, which orders its replies through an actor on the default dispatcher. That dispatcher is
    /// usually the .NET thread pool, so no write would complete while an application blocks the pool. Here replies are sent in order from
    /// one thread.
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is ReplayMessages replay && Log.MayHaveLosses)
        {
            CheckEnd(replay, Self, Sender);
            return true;
        }

        if (message is not WriteMessages write)
            return base.AroundReceive(receive, (message as CheckedReplay)?.Request ?? message);

        // An await continues on the thread pool if its task completes while it subscribes. So the write starts after all awaits have
        // subscribed.
        var subscribed = new TaskCompletionSource();
        _ = WriteAndReply(write, Self, subscribed.Task);
        subscribed.SetResult();
        return true;
    }

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(
        IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var events = new List<(string Id, StoredEvent Event)>();
        var rejections = new List<Exception?>();
        var now = DateTime.UtcNow.Ticks;
        foreach (var write in messages)
        {
            var before = events.Count;
            try
            {
                foreach (var message in (IEnumerable<IPersistentRepresentation>)write.Payload)
                    events.Add((StoredPayload.Storable(message.PersistenceId), Store(message, now)));
                rejections.Add(null);
            }
            catch (Exception unserializable)
            {
                events.RemoveRange(before, events.Count - before);
                rejections.Add(unserializable);
            }
        }

        // Null means that nothing was rejected.
        var answer = rejections.Exists(static rejection => rejection is not null) ? ImmutableList.CreateRange(rejections) : null;
        return events.Count == 0
            ? Task.FromResult<IImmutableList<Exception>>(answer!)
            : Log.Write<IImmutableList<Exception>>(events, answer!);
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        Log.Delete(StoredPayload.Storable(persistenceId), toSequenceNr);

    /// <summary>Refuses an id whose end is uncertain. In the base class, that failure would open the circuit breaker of all ids.</summary>
    private void CheckEnd(ReplayMessages replay, IActorRef self, IActorRef sender) => Log.HighestOf(replay.PersistenceId).ContinueWith(
        highest =>
        {
            if (highest.Exception?.InnerException is { } failure && failure.Data.Contains(Refusals.EndUncertainKey))
                replay.PersistentActor.Tell(new ReplayMessagesFailure(failure), self);
            else
                self.Tell(new CheckedReplay(replay), sender);
        },
        CancellationToken.None,
        TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    private StoredEvent Store(IPersistentRepresentation message, long now)
    {
        if (!_hasWarnedOfTags && message.Payload is Tagged { Tags.Count: > 0 })
        {
            _hasWarnedOfTags = true;
            _logger.Warning(
                "An event of {0} has tags, but the embedded journal has no queries and stores events without their tags. If you need "
                + "them, use a journal that supports Akka.Persistence.Query. This is logged once.",
                message.PersistenceId);
        }

        return new StoredEvent(
            message.SequenceNr, now, StoredPayload.Storable(message.WriterGuid), StoredPayload.Storable(message.Manifest),
            StoredPayload.Of(_system, message.Payload, _serializer));
    }

    private async Task WriteAndReply(WriteMessages write, IActorRef self, Task start)
    {
        IReadOnlyList<Exception?>? rejections = null;
        Exception? failure = null;
        try
        {
            rejections = await _breaker.WithCircuitBreaker(
                (Journal: this, Messages: PreparePersistentBatch(write.Messages), Start: start),
                static (call, token) => call.Start.ContinueWith(
                    _ => call.Journal.WriteMessagesAsync(call.Messages, token),
                    CancellationToken.None,
                    TaskContinuationOptions.ExecuteSynchronously,
                    TaskScheduler.Default).Unwrap()).ConfigureAwait(false);
        }
        catch (Exception failed)
        {
            failure = TryUnwrapException(failed);
        }

        // An actor sends its next write when it receives the first message of this result. An immediate failure of that write must not
        // overtake the remaining messages.
        lock (_replyLock)
            WriteResultSender.Send(write, rejections, failure, self);
    }

    private sealed record CheckedReplay(ReplayMessages Request) : INoSerializationVerificationNeeded;
}
