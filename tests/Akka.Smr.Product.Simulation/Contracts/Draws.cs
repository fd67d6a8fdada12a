namespace Akka.Smr.Product.Simulation.Contracts;

/// <summary>Further ways to draw from a seeded sequence.</summary>
internal static class Draws
{
    public static List<T> Shuffle<T>(this SeededRandom random, IEnumerable<T> items) => [.. items.OrderBy(_ => random.NextUInt64())];

    /// <summary>Returns a number of seconds, in whole milliseconds.</summary>
    public static double Seconds(this SeededRandom random, double min, double max) =>
        random.Next((long)(min * 1000), (long)(max * 1000) + 1) / 1000.0;
}
