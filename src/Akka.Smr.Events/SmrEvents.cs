using Akka.Persistence.Query;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Names;
using Akka.Streams.Dsl;

namespace Akka.Smr.Events;

/// <summary>Streams the events that a group's state machine has published: <c>Smr.Get(system).Events("accounts")</c>.</summary>
/// <remarks>
/// Events arrive in order and exactly once. They are read from any replica, and the stream switches to another if that one fails. It ends
/// only with its materializer, or, after all earlier events, with <see cref="SmrEventsGoneException"/>,
/// <see cref="SmrInvalidPositionException"/> or <see cref="SmrUnreadableEventException"/>. In the envelopes,
/// <see cref="EventEnvelope.Offset"/> is a <see cref="Sequence"/>, the persistence id is the group's name, and the timestamp is the wall
/// clock of the leader that logged the command.
/// </remarks>
public static class SmrEvents
{
    internal static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <summary>Streams the events after an offset that the reader stores itself, ideally together with its read model.</summary>
    /// <param name="smr">The extension of an actor system on which the group was started, if only as a proxy.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="from">
    /// The offset of the reader's last event; null or <see cref="NoOffset"/> to start at the oldest retained event.
    /// </param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public static Source<EventEnvelope, NotUsed> Events(this Smr smr, string group, Offset? from = null) =>
        Events(smr, group, from, EventStreamOptions.Default);

    /// <inheritdoc cref="Events(Smr, string, Offset?)" path="/*[not(self::param)]" />
    /// <param name="smr">The extension of an actor system on which the group was started, if only as a proxy.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="from">The offset of the reader's last event; null or <see cref="NoOffset"/> to start from the beginning.</param>
    /// <param name="options">Controls the handling of trimmed and unreadable events.</param>
    /// <param name="timestamp">
    /// The <see cref="EventEnvelope.Timestamp"/> of the reader's last event, if it was stored. The stream fails with
    /// <see cref="SmrInvalidPositionException"/> if the feed has another event at that offset.
    /// </param>
    public static Source<EventEnvelope, NotUsed> Events(
        this Smr smr, string group, Offset? from, EventStreamOptions options, long? timestamp = null)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentNullException.ThrowIfNull(options);
        var client = smr.Client(group);
        var start = from is null or NoOffset ? FeedPosition.Beginning(options) : new(SequenceOf(from)) { Timestamp = timestamp };
        return From(client, start, options);
    }

    /// <summary>
    /// Streams the events after the last one that a named subscription has committed with <see cref="CommitEvents"/>. A new subscription
    /// starts at the oldest retained event.
    /// </summary>
    /// <param name="smr">The extension of an actor system on which the group was started, if only as a proxy.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="subscription">The subscription's name, of at most 256 bytes.</param>
    /// <exception cref="InvalidOperationException">The group was not started on this node.</exception>
    public static Source<EventEnvelope, NotUsed> EventsFor(this Smr smr, string group, string subscription) =>
        EventsFor(smr, group, subscription, EventStreamOptions.Default);

    /// <inheritdoc cref="EventsFor(Smr, string, string)" path="/*[not(self::param)]" />
    /// <param name="smr">The extension of an actor system on which the group was started, if only as a proxy.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="subscription">The subscription's name, of at most 256 bytes.</param>
    /// <param name="options">Controls the handling of trimmed and unreadable events.</param>
    public static Source<EventEnvelope, NotUsed> EventsFor(this Smr smr, string group, string subscription, EventStreamOptions options)
    {
        ArgumentNullException.ThrowIfNull(smr);
        ArgumentException.ThrowIfNullOrEmpty(subscription);
        Identifiers.ThrowIfMalformed(subscription, "subscription name");
        ArgumentNullException.ThrowIfNull(options);
        return From(smr.Client(group), new FeedPosition(After: null) { Subscription = subscription }, options);
    }

    /// <summary>
    /// Durably records that a subscription has processed an event and all earlier ones. The task completes when the group has committed the
    /// offset, and retries across leader failures.
    /// </summary>
    /// <param name="smr">The extension of an actor system on which the group was started, if only as a proxy.</param>
    /// <param name="group">The group's name.</param>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="offset">The event's offset.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="SmrCommandFailedException">There is no such event, or the subscription name is invalid.</exception>
    /// <exception cref="SmrRejectedException">The node is leaving, or a member runs a version that does not support events.</exception>
    /// <exception cref="SmrUnknownOutcomeException">The actor system has terminated.</exception>
    public static async Task CommitEvents(
        this Smr smr, string group, string subscription, Offset offset, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(smr);
        var (client, sequence) = (smr.Client(group), SequenceOf(offset));
        var retries = new RetryLoop(smr.System, RetryDelay) { AlsoAfter = static failure => failure is SmrUnknownOutcomeException };
        await retries.Run(Commit, cancellationToken).ConfigureAwait(false);

        async Task<long> Commit() =>
            (await client.CommitEvents(subscription, sequence, cancellationToken).ConfigureAwait(false)).ValueOrThrow();
    }

    private static Source<EventEnvelope, NotUsed> From(SmrClient client, FeedPosition start, EventStreamOptions options)
    {
        var backlog = options.Backlog ?? new ReaderBacklog();
        return new FeedReader(client, options, backlog).From(start)
            .Where(static entry => entry.Event is not null || entry.Failure is not null)
            .Select(entry => (Envelope(client.Group, entry), entry.Failure))
            .Via(new LagStage<EventEnvelope>(
                Smr.Get(client.System), client.Group, client.Group, options.Name ?? start.Subscription ?? "",
                static read => read.Timestamp, backlog))
            .Via(FeedReader.Deliver<EventEnvelope>());
    }

    private static EventEnvelope? Envelope(string group, FeedEntry entry) =>
        entry.Event is null ? null : new(new Sequence(entry.Sequence), group, entry.Sequence, entry.Event, entry.UtcTicks, []);

    private static long SequenceOf(Offset offset) => offset is Sequence { Value: >= 0 } sequence
        ? sequence.Value
        : throw new ArgumentException(
            $"The offset of a group's event must be a non-negative {nameof(Sequence)}, but was {offset}.", nameof(offset));
}
