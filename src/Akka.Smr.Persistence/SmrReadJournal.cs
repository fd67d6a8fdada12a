using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Queries;
using Akka.Smr.Persistence.Serialization;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Akka.Smr.Persistence;

/// <summary>
/// The read journal of a replicated journal, with all standard queries of Akka.Persistence.Query. Every query sees the writes that were
/// acknowledged before it started. All events have one <see cref="Sequence"/> offset, in the order in which they were committed.
/// </summary>
/// <remarks>
/// A live query waits while the journal is unavailable, and then continues where it was. A current query fails after the group's
/// <c>request-timeout</c>. While the history of a region has stopped, each query that could return events of that region fails with
/// <see cref="SmrInvalidPositionException"/>.
/// </remarks>
public sealed class SmrReadJournal :
    IPersistenceIdsQuery, ICurrentPersistenceIdsQuery, IEventsByPersistenceIdQuery, ICurrentEventsByPersistenceIdQuery,
    IEventsByTagQuery, ICurrentEventsByTagQuery, IAllEventsQuery, ICurrentAllEventsQuery
{
    /// <summary>The plugin id for the journal named "journal". <see cref="JournalPluginIds"/> has the ids for other names.</summary>
    public const string Identifier = "akka.persistence.query.journal.smr";

    private readonly JournalClient _client;
    private readonly EventAdapters _adapters;

    internal SmrReadJournal(JournalClient client, EventAdapters adapters) => (_client, _adapters) = (client, adapters);

    /// <summary>Returns the defaults of all settings. Akka.Persistence.Query calls this method.</summary>
    public static Config DefaultConfiguration() => JournalSettings.Reference;

    /// <summary>Returns each persistence id that has events once, and then each id that gets events.</summary>
    public Source<string, NotUsed> PersistenceIds() => Ids(isLive: true);

    /// <summary>Returns the persistence ids that have events, and completes.</summary>
    public Source<string, NotUsed> CurrentPersistenceIds() => Ids(isLive: false);

    /// <summary>Returns the present and future events of one persistence id. It completes at the last sequence number.</summary>
    /// <param name="persistenceId">The id.</param>
    /// <param name="fromSequenceNr">The first sequence number, inclusive.</param>
    /// <param name="toSequenceNr">The last sequence number, inclusive.</param>
    public Source<EventEnvelope, NotUsed> EventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        Events(RangeOfId(persistenceId, fromSequenceNr, toSequenceNr), isLive: true);

    /// <summary>Returns the present events of one persistence id, and completes.</summary>
    /// <inheritdoc cref="EventsByPersistenceId" path="/param"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByPersistenceId(string persistenceId, long fromSequenceNr, long toSequenceNr) =>
        Events(RangeOfId(persistenceId, fromSequenceNr, toSequenceNr), isLive: false);

    /// <summary>Returns the present and future events with a tag.</summary>
    /// <param name="tag">The tag.</param>
    /// <param name="offset">The <see cref="Sequence"/> after which to start, <see cref="NoOffset"/> or <see cref="FromEnd"/>.</param>
    public Source<EventEnvelope, NotUsed> EventsByTag(string tag, Offset offset) => Events(RangeOfTag(tag, offset), isLive: true);

    /// <summary>Returns the present events with a tag, and completes.</summary>
    /// <inheritdoc cref="EventsByTag" path="/param"/>
    public Source<EventEnvelope, NotUsed> CurrentEventsByTag(string tag, Offset offset) => Events(RangeOfTag(tag, offset), isLive: false);

    /// <summary>Returns all present and future events.</summary>
    /// <param name="offset">The <see cref="Sequence"/> after which to start, <see cref="NoOffset"/> or <see cref="FromEnd"/>.</param>
    public Source<EventEnvelope, NotUsed> AllEvents(Offset offset) => Events(From(offset, new QueryRange(Listing.All)), isLive: true);

    /// <summary>Returns all present events, and completes.</summary>
    /// <inheritdoc cref="AllEvents" path="/param"/>
    public Source<EventEnvelope, NotUsed> CurrentAllEvents(Offset offset) =>
        Events(From(offset, new QueryRange(Listing.All)), isLive: false);

    private static QueryRange RangeOfId(string persistenceId, long fromSequenceNr, long toSequenceNr)
    {
        ArgumentNullException.ThrowIfNull(persistenceId);
        return new QueryRange(
            Listing.Stream, Payloads.Storable(persistenceId, "persistence id"), Math.Max(fromSequenceNr, 1) - 1, toSequenceNr);
    }

    private static QueryRange RangeOfTag(string tag, Offset offset)
    {
        ArgumentNullException.ThrowIfNull(tag);
        return From(offset, new QueryRange(Listing.Tag, Payloads.Storable(tag, "tag")));
    }

    private static QueryRange From(Offset? offset, QueryRange range) => offset switch
    {
        null or NoOffset => range,
        Sequence sequence => range with { After = Math.Max(0, sequence.Value) },
        FromEnd last => range with { Last = last.Count },
        _ => throw new ArgumentException(
            $"The replicated journal has no offsets of type {offset.GetType().Name}. Use Offset.Sequence, NoOffset or FromEnd.",
            nameof(offset)),
    };

    // The buffer reads the next batch while this one is processed, and passes on the completion without further demand.
    private static Source<T, NotUsed> Flatten<T>(Func<IAsyncEnumerable<List<T>>> batches) =>
        Source.From(batches).Buffer(1, OverflowStrategy.Backpressure).SelectMany(static batch => batch);

    private Source<string, NotUsed> Ids(bool isLive) =>
        Flatten(() => new QueryCursor(_client, new QueryRange(Listing.Ids), isLive).Ids());

    private Source<EventEnvelope, NotUsed> Events(QueryRange range, bool isLive) =>
        Flatten(() => new QueryCursor(_client, range, isLive).Events()).SelectMany(Envelopes);

    private List<EventEnvelope> Envelopes(StoredEvent stored)
    {
        var row = stored.Row;
        object value;
        try
        {
            value = Payloads.Read(_client.System, row.Payload);
        }
        catch (Exception failure)
        {
            throw new SerializationException(
                $"Cannot deserialize event {row.SequenceNr} of \"{row.PersistenceId}\" at offset {stored.Offset}, with serializer "
                + $"{row.Payload.Serializer} and manifest '{row.Payload.Manifest}'. Deploy its type and serializer on this node.", failure);
        }

        var (envelopes, offset) = (new List<EventEnvelope>(1), new Sequence(stored.Offset));
        foreach (var adapted in _adapters.Get(value.GetType()).FromJournal(value, row.AdapterManifest).Events)
        {
            string[] tags = [.. row.Tags, .. row.Notes];
            envelopes.Add(new EventEnvelope(offset, row.PersistenceId, row.SequenceNr, adapted, row.Timestamp, tags));
        }

        return envelopes;
    }
}
