namespace Akka.Smr.Aggregates.Model;

/// <summary>
/// A session belongs to one aggregate, for two may live in different groups, now or later. So the aggregate's id is part of its name, and says to which
/// slice the group's memory of it belongs.
/// </summary>
internal static class SessionNames
{
    private const char Separator = '\n';

    /// <summary>What a shard calls a caller's session.</summary>
    public static string Of(string id, string session) => $"{id}{Separator}{session}";

    /// <summary>Whether it is of one of some slices. If the separator stands in the id or the caller's name too, it is of each slice that it can be read for.</summary>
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
