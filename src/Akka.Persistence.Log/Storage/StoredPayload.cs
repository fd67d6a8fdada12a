using System.Text;
using Akka.Actor;
using Akka.Persistence.Journal;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Persistence.Log.Storage;

/// <summary>An event or snapshot as serialized by Akka: the serializer id, the manifest and the bytes.</summary>
internal readonly record struct StoredPayload(int Serializer, string Manifest, byte[] Bytes)
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    /// <summary>
    /// Serializes an object, and propagates the serializer's exceptions. Tags are dropped, because this plugin has no queries.
    /// </summary>
    public static StoredPayload Of(ExtendedActorSystem system, object payload) =>
        AkkaSerialization.WithTransport(system, (system, payload), static state =>
    {
        var (system, payload) = state;
        var untagged = payload is Tagged tagged ? tagged.Payload : payload;
        var serializer = system.Serialization.FindSerializerFor(untagged);
        var manifest = AkkaSerialization.ManifestFor(serializer, untagged);
        return new StoredPayload(serializer.Identifier, Storable(manifest), serializer.ToBinary(untagged));
    });

    /// <summary>
    /// Returns the text unchanged. Throws <see cref="ArgumentException"/> if it could not be read back because it contains a NUL character
    /// or an unpaired surrogate.
    /// </summary>
    public static string Storable(string text)
    {
        if (text.Contains('\0', StringComparison.Ordinal))
            throw new ArgumentException("A persistence id or manifest contains a NUL character, which cannot be stored.", nameof(text));
        if (text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF'))
            _ = Strict.GetByteCount(text);
        return text;
    }

    /// <summary>Deserializes the object, and propagates the serializer's exceptions.</summary>
    public object Read(ExtendedActorSystem system) => system.Serialization.Deserialize(Bytes, Serializer, Manifest);
}
