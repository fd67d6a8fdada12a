namespace Akka.Smr.Byzantine.Chain;

/// <summary>Builds and compares the hashes of an actor's state.</summary>
internal static class StateSums
{
    public const int MaxBytes = (2 * sizeof(ulong) * MaxPaths) + 32;

    private const int MaxPaths = 1024;

    public static Wire.StateHash Of(long height, Dictionary<ulong, ulong> sums)
    {
        // Paths above the limit are added up, so that builds with the same members still compare all of them.
        var kept = sums.Count <= MaxPaths ? sums : sums
            .AggregateBy(static one => one.Key % MaxPaths, (Path: 0UL, Sum: 0UL),
                static (all, one) => (all.Path + one.Key, all.Sum + (one.Value * (one.Key | 1))))
            .ToDictionary(static bucket => bucket.Value.Path, static bucket => bucket.Value.Sum);
        var paths = kept.Keys.Order().ToList();
        return new Wire.StateHash { Height = height, Paths = { paths }, Sums = { paths.Select(path => kept[path]) } };
    }

    /// <summary>Returns true if two states after the same block differ in a member that both have.</summary>
    public static bool Differ(Wire.StateHash? own, Wire.StateHash? other)
    {
        if (own is null || own.Height != other?.Height || own.Equals(other))
            return false;
        var sums = own.Paths.Zip(own.Sums).ToDictionary();
        return other.Paths.Zip(other.Sums).Take(MaxPaths).Any(one => sums.TryGetValue(one.First, out var sum) && sum != one.Second);
    }
}
