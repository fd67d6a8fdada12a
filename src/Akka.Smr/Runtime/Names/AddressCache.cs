using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;

namespace Akka.Smr.Runtime.Names;

/// <summary>
/// Caches parsed node addresses and paths for all groups, because a thousand groups refer to the same few nodes many times. A cached value
/// equals a newly parsed one, so the cache does not affect behaviour.
/// </summary>
internal static class AddressCache
{
    // The cache is cleared when it reaches this size.
    private const int MaxEntries = 4096;

    private static readonly ConcurrentDictionary<string, Address> Addresses = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<Address, ActorPath> Systems = new();

    /// <summary>A cached <see cref="Address.TryParse(string, out Address)"/>.</summary>
    public static bool TryParse(string? text, [NotNullWhen(true)] out Address? address)
    {
        address = null;
        if (text is null)
            return false;
        if (!Addresses.TryGetValue(text, out address) && Address.TryParse(text, out var parsed))
            address = AddToCache(Addresses, text, parsed);
        return address is not null;
    }

    /// <summary>Returns the <c>/system</c> path of a node, with the address in normalized form.</summary>
    public static ActorPath SystemAt(Address node) =>
        Systems.TryGetValue(node, out var path)
            ? path
            : AddToCache(Systems, node, new RootActorPath(NodeAddress.Normalize(node)) / "system");

    private static TValue AddToCache<TKey, TValue>(ConcurrentDictionary<TKey, TValue> known, TKey key, TValue value)
        where TKey : notnull
    {
        if (known.Count >= MaxEntries)
            known.Clear();
        return known.GetOrAdd(key, value);
    }
}
