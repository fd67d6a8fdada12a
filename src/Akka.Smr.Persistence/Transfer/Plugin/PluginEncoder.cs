using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Shared;
using Akka.Smr.Persistence.Clients;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Persistence.Serialization;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Persistence.Transfer.Plugin;

/// <summary>Serializes the source's objects as the target's plugins would, and refuses what would be read back differently.</summary>
internal sealed class PluginEncoder
{
    private readonly JournalClient _client;
    private readonly JournalImportSource _source;
    private readonly JournalPluginIds _target;
    private readonly (EventAdapters Source, EventAdapters Target) _adapters;
    private readonly (DefaultSerializer? Events, DefaultSerializer? Snapshots) _serializers;

    public PluginEncoder(JournalClient client, JournalImportSource source)
    {
        (_client, _source, _target) = (client, source, JournalPluginIds.Of(client.Group.Group));
        var persistence = Akka.Persistence.Persistence.Instance.Apply(client.System);
        _adapters = (persistence.AdaptersFor(source.JournalPluginId), persistence.AdaptersFor(_target.Journal));
        _serializers = (SerializerOf(_target.Journal), SerializerOf(_target.SnapshotStore));
    }

    /// <summary>Returns the event without an offset.</summary>
    public TransferredEvent Encode(string id, IPersistentRepresentation stored)
    {
        var (value, manifest) = (stored.Payload is Tagged tagged ? tagged.Payload : stored.Payload, stored.Manifest ?? "");
        var subject = $"event {stored.SequenceNr} of \"{id}\"";
        var payload = Serialize(value, _serializers.Events, subject);
        var recovered = Recover(_adapters.Source);
        if (!IsUnchanged(recovered) && IsUnchanged(Recover(_adapters.Target)))
            throw MissingAdapter("converts");

        // Few plugins replay tags, so the adapters assign them again. Without them in the target, a query would miss all later events.
        var assigned = TagsBy(_adapters.Source);
        if (assigned.Count > 0 && TagsBy(_adapters.Target).Count == 0)
            throw MissingAdapter("tags");
        var tags = assigned.Concat(stored.Payload is Tagged replayed ? replayed.Tags : Enumerable.Empty<string>())
            .Union(_source.TagsOf(stored.WithPayload(value))).Order(StringComparer.Ordinal);
        return new TransferredEvent(
            Offset: 0, id, stored.SequenceNr, stored.Timestamp, stored.WriterGuid ?? "", payload.Serializer, payload.Manifest,
            payload.Data.Memory, [.. tags])
        {
            AdapterManifest = manifest,
        };

        List<object> Recover(EventAdapters adapters) => [.. adapters.Get(value.GetType()).FromJournal(value, manifest).Events];

        bool IsUnchanged(List<object> events) => events is [var only] && Equals(only, value);

        List<string> TagsBy(EventAdapters adapters) =>
            [.. recovered.Select(one => adapters.Get(one.GetType()).ToJournal(one)).OfType<Tagged>().SelectMany(static one => one.Tags)];

        JournalTransferException MissingAdapter(string verb) => new(
            $"Cannot import {subject}: an event adapter of {_source.JournalPluginId} {verb} its {value.GetType()}, but none of "
            + $"{_target.Journal} does. Give the replicated journal the same event adapters.");
    }

    public TransferredSnapshot Encode(SnapshotKey key, object snapshot)
    {
        var payload = Serialize(snapshot, _serializers.Snapshots, $"snapshot {key.SequenceNr} of \"{key.PersistenceId}\"");
        return new TransferredSnapshot(key, payload.Serializer, payload.Manifest, payload.Data.Memory);
    }

    private DefaultSerializer? SerializerOf(string plugin) =>
        DefaultSerializer.Of(_client.System, plugin, _client.System.Settings.Config.GetConfig(plugin));

    // The source may have used another serializer, or the database's own document format.
    private Payload Serialize(object value, DefaultSerializer? serializer, string subject)
    {
        string? problem;
        try
        {
            var payload = Payloads.Of(_client.System, value, _client.Settings.MaxWriteBytes, serializer);
            if ((problem = StateComparison.FirstLoss(value, Payloads.Read(_client.System, payload))) is null)
                return payload;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            problem = failure.Message;
        }

        throw new JournalTransferException($"Cannot import {subject}: {problem} Check the serializer that is bound to {value.GetType()}.");
    }
}
