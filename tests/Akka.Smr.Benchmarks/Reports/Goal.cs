using System.Globalization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>
/// A performance target. Every goal is a ratio within one run, or a time or size that barely depends on the machine. Ratios of writes and
/// reads compare measurements from the same round, so that machine conditions are comparable.
/// </summary>
/// <param name="What">A unique description of the goal.</param>
/// <param name="Aim">The target value.</param>
/// <param name="IsLimit">True if the target is a maximum, false if it is a minimum.</param>
/// <param name="Unit">Its unit; empty for a ratio.</param>
internal sealed record Goal(string What, double Aim, bool IsLimit, string Unit = "")
{
    /// <summary>Writes per second that no system should find difficult, so that a snapshot decides their tail.</summary>
    public const double LowRate = 4_000;

    private static readonly int[] Clients = [1, 64, 256, 1024];
    private static readonly int[] ClientsOfAggregates = [64, 1024];

    /// <summary>Kommander's numbers of partitions: as many as the template's region has shards, and one for each node.</summary>
    public static IReadOnlyList<int> Partitions { get; } = [1, 3];

    /// <summary>The rows of aggregates, each with a row that it is compared with, and the minimum ratio for few and many clients.</summary>
    public static IEnumerable<(string Own, string Other, double Few, double Many)> PairsOfAggregates =>
    [
        (RowNames.Aggregates, RowNames.AggregatesOfBaseline, 1.9, 1.15),
        (RowNames.AggregatesInThreeShards, RowNames.AggregatesOfBaseline, 1.35, 1),
        (RowNames.Aggregates, RowNames.KommanderWith(1), 1.1, 1.3),
        (RowNames.AggregatesInThreeShards, RowNames.KommanderWith(3), 1.1, 1.3),
        (RowNames.Aggregates, RowNames.ShardingOnPostgres, 2, 2),
    ];

    public static Goal TailAtLowRate { get; } = new("p99 at 4,000 writes a second with a snapshot, to Kommander's", 1, IsLimit: true);

    public static Goal TailToBaseline { get; } = new("p99 at half of the baseline's peak, to the baseline's", 0.4, IsLimit: true);

    public static Goal TailToRivals { get; } = new("that p99, to the best rival's at the same rate", 1, IsLimit: true);

    public static Goal TailOfLargeState { get; } = new("p99 with ten times the state, to that p99", 2, IsLimit: true);

    public static Goal Overload { get; } = new("writes that are committed at twice the peak, to the peak", 0.8, IsLimit: false);

    public static Goal OneWrite { get; } = new("one client's write, to a flush of the disk and a remote round trip", 1.5, IsLimit: true);

    public static Goal NoWriteAfterKill { get; } = new("no write after `kill -9` of the leader, median", 178, IsLimit: true, "ms");

    public static Goal Restart { get; } = new(
        "first write after three nodes were killed and started, to that of three plain Akka.NET nodes", 1.25, IsLimit: true);

    public static Goal CpuOfGroups { get; } = new(
        "at rest: CPU of a node with 1,000 groups, less that of one with one", 2, IsLimit: true, "% of a core");

    public static Goal StartOfGroups { get; } = new(
        "time until 1,000 new groups have each applied a command, to that of Kommander's partitions", 1.5, IsLimit: true);

    public static Goal MemoryOfGroups { get; } = new(
        "at rest: memory of a node with 1,000 groups, less that of one with one", 100, IsLimit: true, "MB");

    public static Goal HandedBytes { get; } = new(
        "bytes that a node hands to write calls for one client's command of 128 bytes", 1_000, IsLimit: true);

    /// <summary>The goals for speed, in display order.</summary>
    public static IEnumerable<Goal> OfSpeed =>
    [
        TailAtLowRate, TailToBaseline, TailToRivals, TailOfLargeState, Overload,
        .. Clients.Select(Baseline),
        .. Clients.Select(Rivals),
        .. Clients[1..].Select(LoneActor),
        OneWrite,
        .. Clients[1..].Select(Reads),
        .. PairsOfAggregates.SelectMany(static pair => ClientsOfAggregates.Select(clients => Aggregates(pair, clients))),
        HandedBytes, Restart, NoWriteAfterKill,
    ];

    public static Goal Baseline(int clients) =>
        new($"writes to those of the baseline, {Shown(clients)}", clients switch { < 64 => 1, < 256 => 1.15, _ => 1.2 }, IsLimit: false);

    public static Goal Rivals(int clients) => new(
        $"writes to those of the best rival, {Shown(clients)}",
        clients switch { < 64 => 2, < 256 => 1.9, < 1024 => 1.4, _ => 1.2 },
        IsLimit: false);

    public static Goal Aggregates((string Own, string Other, double Few, double Many) pair, int clients) => new(
        $"writes of \"{pair.Own}\" to those of \"{pair.Other}\", {Shown(clients)}", clients < 1024 ? pair.Few : pair.Many, IsLimit: false);

    public static Goal LoneActor(int clients) =>
        new($"writes to one unreplicated actor's PersistAsync on Akka.Persistence.Sql, {Shown(clients)}", 1, IsLimit: false);

    public static Goal Reads(int clients) => new($"linearizable reads to writes, {Shown(clients)}", 4, IsLimit: false);

    public Finding Measured(double figure) => new(What, figure, Unit, Aim, IsLimit);

    private static string Shown(int clients) =>
        string.Create(CultureInfo.InvariantCulture, $"{clients:N0} client{(clients == 1 ? "" : "s")}");
}
