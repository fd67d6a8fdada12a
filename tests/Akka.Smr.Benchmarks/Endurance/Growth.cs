namespace Akka.Smr.Benchmarks.Endurance;

/// <summary>The change of one resource between the first and the last third of a node's samples.</summary>
/// <param name="Resource">The name and unit.</param>
/// <param name="Early">The median of the first third. A median ignores the peaks of snapshots and restarts.</param>
/// <param name="Late">The median of the last third.</param>
/// <param name="Noise">An increase that is too small to judge, such as a few pool threads or one segment file.</param>
internal sealed record Growth(string Resource, double Early, double Late, double Noise)
{
    public const int MinSamples = 30;

    private const double Tolerance = 0.1;

    public bool IsLevel => Late - Early <= Math.Max(Noise, Early * Tolerance);

    public static Growth[] Of(IReadOnlyList<ResourceSample> samples)
    {
        var third = samples.Count / 3;
        return
        [
            Compare("live heap, MiB", static sample => sample.Live, noise: 2),
            Compare("resident, MiB", static sample => sample.Resident, noise: 16),
            Compare("threads", static sample => sample.Threads, noise: 3),
            Compare("handles", static sample => sample.Handles, noise: 8),
            Compare("disk, MiB", static sample => sample.Disk, noise: 2),
            Compare("files", static sample => sample.Files, noise: 8),
        ];

        Growth Compare(string resource, Func<ResourceSample, double> figure, double noise) =>
            new(resource, Median(samples.Take(third).Select(figure)), Median(samples.TakeLast(third).Select(figure)), noise);

        double Median(IEnumerable<double> values) => values.Order().ElementAt(third / 2);
    }

    public override string ToString() => FormattableString.Invariant($"{Resource}: {Early:0.#} to {Late:0.#}");
}
