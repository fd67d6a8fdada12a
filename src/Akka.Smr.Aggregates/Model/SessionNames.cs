namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// Builds session names for shards. A session belongs to one aggregate, because two aggregates may be in different groups, now or later.
/// The name therefore includes the aggregate's id, which determines the slice that the session belongs to.
/// </summary>
internal static class SessionNames
{
    private const char Separator = '\n';

    /// <summary>Returns the name under which a shard stores a caller's session.</summary>
    public static string Of(string id, string session) => $"{id}{Separator}{session}";

    /// <summary>Returns the aggregate's id in every possible reading of a stored name.</summary>
    public static IEnumerable<string> IdsIn(string name) =>
        Enumerable.Range(0, name.Length).Where(end => name[end] == Separator).Select(end => name[..end]);

    /// <summary>
    /// Returns true if the session may belong to one of the slices. If the id or the caller's session name contains the separator, the name
    /// is ambiguous and belongs to the slice of every possible reading.
    /// </summary>
    public static bool MayBeOf(ReadOnlySpan<byte> name, Func<int, bool> slices)
    {
        while (name.LastIndexOf((byte)Separator) is > 0 and var end)
        {
            name = name[..end];
            if (slices(Slices.Of(name)))
                return true;
        }

        return false;
    }
}
