namespace Akka.Smr.Byzantine.Chain;

/// <summary>Builds and compares the hashes of an actor's state.</summary>
internal static class StateSums
{
    public const int MaxBytes = (2 * sizeof(ulong) * MaxPaths) + 32;

    private const int MaxPaths = 1024;

    public static Wire.StateHash Of(long height, Dictionary<ulong, ulong> sums)
    {
        var paths = sums.Keys.Order().Take(MaxPaths).ToList();
        return new Wire.StateHash { Height = height, Paths = { paths }, Sums = { paths.Select(path => sums[path]) } };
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
