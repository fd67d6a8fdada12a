using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Storage.PostgreSql;

/// <summary>Converts events and snapshots to the rows of Akka.Persistence.Sql, and back.</summary>
/// <param name="system">The node.</param>
/// <param name="defaultSerializer">The name of the plugin's serializer for types without a binding, if it has one.</param>
internal sealed class RowSerializer(ExtendedActorSystem system, string? defaultSerializer)
{
    /// <summary>Tags are dropped: an adapter of the application may add them, but its queries must not find a group's records.</summary>
    public EventRow RowOf(IPersistentRepresentation message) => new(
        message.PersistenceId, message.SequenceNr, message.Timestamp == 0 ? system.Scheduler.Now.UtcTicks : message.Timestamp,
        Write(message.Payload is Tagged tagged ? tagged.Payload : message.Payload), message.WriterGuid ?? "");

    public SnapshotRow RowOf(SnapshotMetadata metadata, object snapshot) =>
        new(metadata.PersistenceId, metadata.SequenceNr, metadata.Timestamp.Ticks, Write(snapshot));

    public IPersistentRepresentation EventOf(EventRow row) => new Persistent(
        Read(row.Payload), row.SequenceNr, row.PersistenceId, row.Payload.Manifest, isDeleted: false, ActorRefs.NoSender, row.Writer,
        row.Time);

    public SelectedSnapshot SnapshotOf(SnapshotRow row) =>
        new(new SnapshotMetadata(row.PersistenceId, row.SequenceNr, new DateTime(row.Time, DateTimeKind.Utc)), Read(row.Payload));

    public RowPayload Write(object value)
    {
        var serializer = system.Serialization.FindSerializerForType(value.GetType(), defaultSerializer);
        var bytes = AkkaSerialization.WithTransport(system, (serializer, value), static state => state.serializer.ToBinary(state.value));
        return new RowPayload(serializer.Identifier, AkkaSerialization.ManifestFor(serializer, value), bytes);
    }

    public object Read(RowPayload payload)
    {
        if (payload.SerializerId is { } id)
            return system.Serialization.Deserialize(payload.Bytes, id, payload.Manifest);
        var type = Type.GetType(payload.Manifest, throwOnError: true)!;
        var serializer = system.Serialization.FindSerializerForType(type, defaultSerializer);
        return AkkaSerialization.WithTransport(system, () => serializer.FromBinary(payload.Bytes, type));
    }
}
