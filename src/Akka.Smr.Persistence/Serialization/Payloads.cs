using System.Text;
using Akka.Actor;
using Akka.Shared;
using Akka.Smr.Persistence.Model;
using Akka.Smr.Persistence.Protos;
using Akka.Smr.Values.Serializers;
using Google.Protobuf;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Smr.Persistence.Serialization;

/// <summary>Converts between an application's objects and stored payloads. Exceptions of the serializers propagate.</summary>
internal static class Payloads
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    /// <summary>Serializes an event or snapshot. Throws <see cref="ArgumentException"/> if it exceeds the limit.</summary>
    public static Payload Of(ExtendedActorSystem system, object value, int maxBytes, DefaultSerializer? chosen = null)
    {
        var payload = AkkaSerialization.WithTransport(system, (system, value, chosen), static state =>
        {
            var serializer = state.chosen?.For(state.value) ?? state.system.Serialization.FindSerializerFor(state.value);
            return new Payload
            {
                Serializer = serializer.Identifier,
                Manifest = Storable(AkkaSerialization.ManifestFor(serializer, state.value), "serializer manifest"),

                // A copy, because the serializer of byte arrays returns the application's own array.
                Data = ByteString.CopyFrom(serializer.ToBinary(state.value)),
            };
        });
        return payload.Data.Length <= maxBytes
            ? payload
            : throw TooLarge($"The serialized {value.GetType()}", payload.Data.Length, maxBytes);
    }

    /// <summary>Deserializes a payload whose bytes have been loaded.</summary>
    public static object Read(ExtendedActorSystem system, Payload payload) =>
        RemotingSerializers.Deserialize(system.Serialization, payload.Data.ToByteArray(), payload.Serializer, payload.Manifest)!;

    /// <summary>Returns the text, or throws <see cref="ArgumentException"/> if it is too long or has an unpaired surrogate.</summary>
    public static string Storable(string? text, string kind)
    {
        int bytes;
        try
        {
            bytes = Strict.GetByteCount(text ??= "");
        }
        catch (EncoderFallbackException invalid)
        {
            throw new ArgumentException($"The {kind} \"{text}\" contains an unpaired surrogate. Use valid Unicode text.", invalid);
        }

        return bytes <= Limits.NameBytes
            ? text
            : throw new ArgumentException(
                $"The {kind} \"{text[..40]}...\" has {bytes} bytes in UTF-8, but the limit is {Limits.NameBytes}. Use a shorter one.");
    }

    /// <summary>Returns the exception for a write that exceeds <c>max-write-bytes</c>.</summary>
    public static ArgumentException TooLarge(string subject, long bytes, int maxBytes) =>
        new($"{subject} has {bytes} bytes, but the limit is {maxBytes}. "
            + $"Write less at once, or raise {JournalSettings.Path}.max-write-bytes.");
}
