using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Tries, before anything is written, what the configuration does to bytes on their way to a journal and back. They need no serializer
/// of the plugin's; but another one may be bound to them, and event adapters may be bound to everything.
/// </summary>
internal static class JournalRoundTripCheck
{
    /// <summary>Throws <see cref="ConfigurationException"/> unless the bytes come back.</summary>
    public static void Check(ExtendedActorSystem system, string journal)
    {
        var written = StorageEnvelope.Write(HighWaterMark.Of(new StorageId(1), 1));
        string? trouble;
        try
        {
            trouble = ThereAndBack(system, journal, written) is byte[] read && read.AsSpan().SequenceEqual(written) ? null : "something else comes back.";
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // What adapters and serializers throw is their own business: any of it means the same here.
            trouble = failure.Message;
        }

        if (trouble is not null)
        {
            throw new ConfigurationException(
                $"{journal} can't keep bytes as they are: {trouble} See its event-adapter-bindings, and akka.actor.serialization-bindings for System.Byte[].");
        }
    }

    private static object ThereAndBack(ExtendedActorSystem system, string journal, byte[] bytes)
    {
        var adapter = Persistence.Persistence.Instance.Apply(system).AdaptersFor(journal).Get<byte[]>();
        var adapted = adapter.ToJournal(bytes);
        var payload = adapted is Tagged tagged ? tagged.Payload : adapted;
        var serializer = system.Serialization.FindSerializerFor(payload);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, payload);
        var read = system.Serialization.Deserialize(serializer.ToBinary(payload), serializer.Identifier, manifest);
        return adapter.FromJournal(read, adapter.Manifest(bytes)).Events.Single();
    }
}
