using Akka.Persistence.Log.Storage;

namespace Akka.Persistence.Log.Events;

/// <summary>An event as it is stored in the journal. The persistence id is stored in a separate table.</summary>
/// <param name="SequenceNr">The sequence number, greater than those of all earlier events of its persistence id.</param>
/// <param name="Time">The time of the write, in UTC ticks.</param>
/// <param name="Writer">The id of the persistent actor's incarnation that wrote the event.</param>
/// <param name="Adapter">The manifest from an event adapter; empty for none.</param>
/// <param name="Payload">The serialized event.</param>
internal sealed record StoredEvent(long SequenceNr, long Time, string Writer, string Adapter, StoredPayload Payload)
{
    /// <summary>Computes the checksum of all fields and of the key under which the event is stored.</summary>
    public long ChecksumAt(long key)
    {
        var sum = new Checksum();
        sum.Add(key);
        sum.Add(Time);
        sum.Add(Writer);
        sum.Add(Adapter);
        sum.Add(Payload.Serializer);
        sum.Add(Payload.Manifest);
        sum.Add(Payload.Bytes);
        return sum.Value;
    }
}
