using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Smr.Model.Keys;
using Akka.Smr.Runtime;

namespace Akka.Smr.Protocol.Keys;

/// <summary>Recognizes keys that contain the key of an event, or of an effect that this node has run. Thread-safe.</summary>
[ExtensionApi]
internal sealed class IssuedKeys : IExtension
{
    // An effect's key starts with its group's id and a hyphen. An application's key may have the same form, but never that id.
    private const int GroupIdLength = 32;

    private readonly ConcurrentDictionary<string, bool>.AlternateLookup<ReadOnlySpan<char>> _groups =
        new ConcurrentDictionary<string, bool>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

    public static IssuedKeys Of(ActorSystem system) => PerSystem.Get(system, static _ => new IssuedKeys());

    /// <summary>Returns the issuer of a key.</summary>
    /// <param name="system">The sender's actor system.</param>
    /// <param name="key">The key.</param>
    /// <param name="reader">The reader of <see cref="EventDelivery.Of"/>; null for none.</param>
    public static KeyIssuer IssuerOf(ActorSystem system, string key, DeliveryReader? reader)
    {
        if (EventKeyText.FindIn(key) is not null)
            return reader is null ? KeyIssuer.UnknownReader : KeyIssuer.OfReader(reader.Name) with { PinsKey = reader.PinsKey };
        if (key.Length <= GroupIdLength)
            return default;
        for (var end = key.IndexOf('-', GroupIdLength); end >= 0; end = key.IndexOf('-', end + 1))
        {
            if (Of(system)._groups.ContainsKey(key.AsSpan(end - GroupIdLength, GroupIdLength)))
                return KeyIssuer.Effect;
        }

        return default;
    }

    /// <summary>Registers the key of an effect before an attempt.</summary>
    public void AddEffect(string key)
    {
        var group = key.AsSpan(0, Math.Min(key.Length, GroupIdLength));
        if (!_groups.ContainsKey(group))
            _groups.TryAdd(group, true);
    }
}
