namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Names the feed subscription of a store that keeps the content of events, so that a purge on any node can report it.</summary>
internal static class CopySubscription
{
    private const string Prefix = "copy to ";
    private const string HashesPrefix = "hashes to ";

    /// <summary>Returns the subscription's name for a store, such as "topic topics/orders".</summary>
    public static string NameOf(string store) => Prefix + store;

    /// <summary>Returns the name for a store that keeps only hashes, and which a purge therefore does not report.</summary>
    public static string NameForHashes(string store) => HashesPrefix + store;

    /// <summary>Returns the name for a projection or a subscriber.</summary>
    public static string NameForProjection(string name) => NameOf($"projection {name}");

    public static bool IsOfProjection(string name) => name.StartsWith(NameForProjection(""), StringComparison.Ordinal);

    /// <summary>Returns true for either kind of name. Such a subscription needs the events of all shards.</summary>
    public static bool IsOfExport(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) || name.StartsWith(HashesPrefix, StringComparison.Ordinal);

    /// <summary>Returns the stores among a feed's subscriptions; null for none.</summary>
    public static IReadOnlyList<string>? StoresIn(IEnumerable<string> subscriptions) => subscriptions
        .Where(static name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(static name => name[Prefix.Length..]).ToList()
        is { Count: > 0 } stores ? stores : null;
}
