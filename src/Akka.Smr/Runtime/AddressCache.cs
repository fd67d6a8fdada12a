using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;

namespace Akka.Smr.Runtime;

/// <summary>
/// Addresses and paths of nodes, made once for all groups: a thousand of them name the same few nodes, several times each. What is
/// remembered here equals what would be made, so nothing depends on it.
/// </summary>
internal static class AddressCache
{
    // Beyond so many, all are forgotten.
    private const int MaxRemembered = 4096;

    private static readonly ConcurrentDictionary<string, Address> Addresses = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<Address, ActorPath> Systems = new();

    /// <summary>As <see cref="Address.TryParse(string, out Address)"/>.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out Address? address)
    {
        address = null;
        if (text is null)
            return false;
        if (!Addresses.TryGetValue(text, out address) && Address.TryParse(text, out var parsed))
            address = Remember(Addresses, text, parsed);
        return address is not null;
    }

    /// <summary>The path of "system" on a node, as that spells it.</summary>
    public static ActorPath SystemAt(Address node) =>
        Systems.TryGetValue(node, out var path) ? path : Remember(Systems, node, new RootActorPath(NodeAddress.Spell(node)) / "system");

    private static TValue Remember<TKey, TValue>(ConcurrentDictionary<TKey, TValue> known, TKey key, TValue value)
        where TKey : notnull
    {
        if (known.Count >= MaxRemembered)
            known.Clear();
        return known.GetOrAdd(key, value);
    }
}
