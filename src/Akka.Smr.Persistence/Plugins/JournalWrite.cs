using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;

namespace Akka.Smr.Persistence.Plugins;

/// <summary>One write request of a persistent actor, from the serialization of its events to the replies.</summary>
internal sealed class JournalWrite
{
    private readonly JournalClient _client;
    private readonly WriteMessages _request;
    private readonly DefaultSerializer? _serializer;
    private readonly List<Serialized> _writes = [];

    /// <summary>Serializes the events at once, before the actor can change them. A write that cannot be stored is rejected.</summary>
    public JournalWrite(
        JournalClient client,
        WriteMessages request,
        Func<IPersistentRepresentation, IPersistentRepresentation> adapt,
        DefaultSerializer? serializer)
    {
        (_client, _request, _serializer) = (client, request, serializer);
        foreach (var message in request.Messages)
        {
            if (message is AtomicWrite write)
                _writes.Add(Serialize(write, adapt));
        }
    }

    /// <summary>The actor's persistence id; null if the request has no events.</summary>
    public string? PersistenceId => _writes.Count > 0 ? _writes[0].PersistenceId : null;

    /// <summary>Stores the events and replies to the actor. Any failure fails the whole request, which stops the actor.</summary>
    /// <param name="journal">The sender of the replies.</param>
    /// <param name="failure">The failure of an earlier request of the incarnation, after which no event may be stored; or null.</param>
    /// <returns>The failure of this request or the earlier one; null if there is none.</returns>
    public async Task<Exception?> Run(IActorRef journal, Exception? failure)
    {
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

    private Serialized Serialize(AtomicWrite write, Func<IPersistentRepresentation, IPersistentRepresentation> adapt)
    {
        var (rows, writer, bytes, maxBytes) = (new List<EventRow>(), "", 0L, _client.Settings.MaxWriteBytes);
        try
        {
            Payloads.Storable(write.PersistenceId, "persistence id");
            foreach (var message in (IEnumerable<IPersistentRepresentation>)write.Payload)
            {
                writer = Payloads.Storable(message.WriterGuid, "writer id");
                rows.Add(RowOf(adapt(message), maxBytes));
                bytes += rows[^1].CalculateSize();
            }

            return bytes <= maxBytes
                ? new Serialized(write.PersistenceId, writer, rows, bytes, null)
                : throw Payloads.TooLarge($"The atomic write of {rows.Count} events", bytes, maxBytes);
        }
        catch (Exception rejection)
        {
            return new Serialized(write.PersistenceId, writer, [], 0, rejection);
        }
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

    private readonly record struct Serialized(string PersistenceId, string Writer, List<EventRow> Rows, long Bytes, Exception? Rejection)
    {
        public bool Continues(Serialized first) => Rejection is null && PersistenceId == first.PersistenceId && Writer == first.Writer;
    }
}
