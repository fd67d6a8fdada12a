using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Storage.Journal;

/// <summary>
/// Checks, before anything is written, that a byte array passes through the journal's configuration unchanged. Byte arrays need no
/// serializer of the plugin, but another serializer may be bound to them, and event adapters may be bound to any type.
/// </summary>
internal static class JournalRoundTripCheck
{
    /// <summary>Throws <see cref="ConfigurationException"/> unless the bytes round-trip.</summary>
    public static void Check(ExtendedActorSystem system, string journal)
    {
        var written = StorageEnvelope.Write(HighWaterMark.Of(new StorageId(1), 1));
        string? error;
        try
        {
            error = RoundTrip(system, journal, written) is byte[] read && read.AsSpan().SequenceEqual(written)
                ? null
                : "the value read back differs from the value written.";
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // Adapters and serializers may throw any exception, and each means that the round trip has failed.
            error = failure.Message;
        }

        if (error is not null)
        {
            throw new ConfigurationException(
                $"{journal} does not store byte arrays unchanged: {error} Check its event-adapter-bindings, and "
                + $"akka.actor.serialization-bindings for System.Byte[].");
        }
    }

    private static object RoundTrip(ExtendedActorSystem system, string journal, byte[] bytes)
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
