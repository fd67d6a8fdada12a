using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Shared;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Runtime;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>One write request of a persistent actor, from the serialization of its events to the replies.</summary>
internal sealed class JournalWrite : ILocalMessage
{
    private const int EventsPerStep = 1000;

    private readonly JournalClient _client;
    private readonly WriteMessages _request;
    private readonly DefaultSerializer? _serializer;
    private readonly Func<IPersistentRepresentation, IPersistentRepresentation> _adapt;
    private readonly List<Serialized> _writes;
    private readonly TaskCompletionSource _serialized = new();

    // The position of the first write that is not completely serialized.
    private int _next;

    public JournalWrite(
        JournalClient client,
        WriteMessages request,
        Func<IPersistentRepresentation, IPersistentRepresentation> adapt,
        DefaultSerializer? serializer)
    {
        (_client, _request, _adapt, _serializer) = (client, request, adapt, serializer);
        _writes = [.. request.Messages.OfType<AtomicWrite>().Select(static write => new Serialized(write))];
    }

    /// <summary>The actor's persistence id; null if the request has no events.</summary>
    public string? PersistenceId => _writes.Count > 0 ? _writes[0].PersistenceId : null;

    /// <summary>Serializes the next events, and returns true after the last. A write that cannot be stored is rejected.</summary>
    public bool SerializeNext()
    {
        for (var left = EventsPerStep; _next < _writes.Count; left--)
        {
            if (left == 0)
                return false;
            if (SerializeEvent(_writes[_next]))
                _next++;
        }

        _serialized.SetResult();
        return true;
    }

    /// <summary>Stores the events and replies to the actor. Any failure fails the whole request, which stops the actor.</summary>
    /// <param name="journal">The sender of the replies.</param>
    /// <param name="failure">The failure of an earlier request of the incarnation, after which no event may be stored; or null.</param>
    /// <returns>The failure of this request or the earlier one; null if there is none.</returns>
    public async Task<Exception?> Run(IActorRef journal, Exception? failure)
    {
        await _serialized.Task.ConfigureAwait(false);
        try
        {
            for (var next = 0; failure is null && next < _writes.Count;)
                next = await Store(next).ConfigureAwait(false);
        }
        catch (Exception failed)
        {
            failure = failed;
        }

        Reply(failure, journal);
        return failure;
    }

    /// <summary>Serializes the next event of a write. Returns true if the write is then complete or rejected.</summary>
    private bool SerializeEvent(Serialized write)
    {
        var (rows, maxBytes) = (write.Rows, _client.Settings.MaxWriteBytes);
        try
        {
            if (rows.Count == 0)
                Payloads.Storable(write.PersistenceId, "persistence id");
            var message = write.Events[rows.Count];
            write.Writer = Payloads.Storable(message.WriterGuid, "writer id");
            rows.Add(RowOf(_adapt(message), maxBytes));
            write.Bytes += rows[^1].CalculateSize();
            if (rows.Count < write.Events.Count)
                return false;
            if (write.Bytes > maxBytes)
                write.Rejection = Payloads.TooLarge($"The atomic write of {rows.Count} events", write.Bytes, maxBytes);
        }
        catch (Exception rejection)
        {
            write.Rejection = rejection;
        }

        return true;
    }

    private EventRow RowOf(IPersistentRepresentation message, int maxBytes)
    {
        var row = new EventRow { SequenceNr = message.SequenceNr, AdapterManifest = Payloads.Storable(message.Manifest, "event manifest") };
        var value = message.Payload;
        if (value is Tagged tagged)
        {
            value = tagged.Payload;
            row.Tags.AddRange(tagged.Tags.Select(static tag => Payloads.Storable(tag, "tag")).Order(StringComparer.Ordinal));
            if (row.CalculateSize() is > Limits.MetadataBytes and var bytes)
                throw new ArgumentException($"The event's tags have {bytes} bytes, but the limit is {Limits.MetadataBytes}. Use fewer.");
        }

        row.Payload = Payloads.Of(_client.System, value, maxBytes, _serializer);
        return row;
    }

    /// <summary>Stores one atomic write, with those after it that fit in the same command. Returns the position of the next one.</summary>
    private async ValueTask<int> Store(int start)
    {
        var (first, actor) = (_writes[start], _request.PersistentActor);
        if (first.Rejection is not null)
        {
            _client.Writers.Rejected(actor, first.PersistenceId, first.Writer);
            return start + 1;
        }

        var append = new Append { PersistenceId = first.PersistenceId, Events = { first.Rows }, WantsMark = true };
        var (next, bytes) = (start + 1, first.Bytes);
        for (; next < _writes.Count && _writes[next].Continues(first) && (bytes += _writes[next].Bytes) <= Limits.MetadataBytes; next++)
            append.Events.AddRange(_writes[next].Rows);
        for (var i = 0; bytes > Limits.MetadataBytes && i < append.Events.Count; i++)
            await _client.Blobs.StageIfLarge(append.Events[i], append.Events[i].Payload).ConfigureAwait(false);

        append.Fence = _client.Writers.FenceOf(actor, first.PersistenceId, first.Writer);
        var reply = await (LongWrite.IsLong(append) ? LongWrite.Execute(_client, append) : _client.Execute(append)).ConfigureAwait(false);
        if (reply is Fenced fenced)
            throw WriterFencedException.Of(fenced, "write number", append.Events[0].SequenceNr, first.PersistenceId);
        _client.Writers.Wrote(actor, first.PersistenceId, first.Writer, append.Events[^1].SequenceNr, reply as Mark);
        return next;
    }

    /// <summary>Sends the result as Akka.Persistence requires: first for the whole request, then for each of its messages.</summary>
    private void Reply(Exception? failure, IActorRef journal)
    {
        var (actor, instance, position) = (_request.PersistentActor, _request.ActorInstanceId, 0);
        actor.Tell(failure is null ? WriteMessagesSuccessful.Instance : new WriteMessagesFailed(failure, _writes.Count), journal);
        foreach (var message in _request.Messages)
        {
            if (message is not AtomicWrite)
            {
                actor.Tell(new LoopMessageSuccess(message.Payload, instance), message.Sender);
                continue;
            }

            var rejection = _writes[position++].Rejection;
            foreach (var written in (IEnumerable<IPersistentRepresentation>)message.Payload)
            {
                IJournalResponse result = failure is not null ? new WriteMessageFailure(written, failure, instance)
                    : rejection is not null ? new WriteMessageRejected(written, rejection, instance)
                    : new WriteMessageSuccess(written, instance);
                actor.Tell(result, written.Sender);
            }
        }
    }

    private sealed class Serialized(AtomicWrite write)
    {
        public string PersistenceId => write.PersistenceId;

        public IReadOnlyList<IPersistentRepresentation> Events => (IReadOnlyList<IPersistentRepresentation>)write.Payload;

        public List<EventRow> Rows { get; } = [];

        public string Writer { get; set; } = "";

        public long Bytes { get; set; }

        public Exception? Rejection { get; set; }

        public bool Continues(Serialized first) => Rejection is null && PersistenceId == first.PersistenceId && Writer == first.Writer;
    }
}
