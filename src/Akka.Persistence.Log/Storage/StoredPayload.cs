using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Journal;
using Akka.Shared;
using AkkaSerialization = Akka.Serialization.Serialization;

namespace Akka.Persistence.Log.Storage;

/// <summary>An event or snapshot as serialized by Akka: the serializer id, the manifest and the bytes.</summary>
internal readonly record struct StoredPayload(int Serializer, string Manifest, byte[] Bytes)
{
    private const string GroupPluginPrefix = "akka.persistence.smr.";

    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    /// <summary>
    /// Returns a plugin's serializer for unbound types, or null. The instances of Akka.Smr's groups inherit the application's section, but
    /// their records have a fixed format.
    /// </summary>
    public static DefaultSerializer? SerializerOf(IActorContext plugin, Config section) =>
        plugin.Self.Path.Name.StartsWith(GroupPluginPrefix, StringComparison.Ordinal) ? null : DefaultSerializer.Of(plugin, section);

    /// <summary>
    /// Serializes an object, and propagates the serializer's exceptions. Tags are dropped, because this plugin has no queries.
    /// </summary>
    public static StoredPayload Of(ExtendedActorSystem system, object payload, DefaultSerializer? chosen = null) =>
        AkkaSerialization.WithTransport(system, (system, payload, chosen), static state =>
    {
        var (system, payload, chosen) = state;
        var untagged = payload is Tagged tagged ? tagged.Payload : payload;
        var serializer = chosen?.For(untagged) ?? system.Serialization.FindSerializerFor(untagged);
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
