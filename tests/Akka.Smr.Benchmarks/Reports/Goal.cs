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
    private static readonly int[] Clients = [1, 64, 256, 1024];
    private static readonly int[] ClientsOfAggregates = [64, 1024];

    /// <summary>Kommander's numbers of partitions: many, and as few as a new region has shards.</summary>
    public static IReadOnlyList<int> Partitions { get; } = [32, 3];

    /// <summary>The rows that aggregates are compared with, each with the minimum ratio for few and for many clients.</summary>
    public static IEnumerable<(string What, double Few, double Many)> RivalsOfAggregates =>
        [.. Partitions.Select(static partitions => (RowNames.KommanderWith(partitions), 1.1, 1.3)), (RowNames.ShardingOnPostgres, 2, 2)];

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
        TailToBaseline, TailToRivals, TailOfLargeState, Overload,
        .. Clients.Select(Rivals),
        .. Clients[1..].Select(LoneActor),
        OneWrite,
        .. Clients[1..].Select(Reads),
        .. RivalsOfAggregates.SelectMany(static rival => ClientsOfAggregates.Select(clients => Aggregates(rival, clients))),
        HandedBytes, Restart, NoWriteAfterKill,
    ];

    public static Goal Rivals(int clients) => new(
        $"writes to those of the best rival, {Shown(clients)}",
        clients switch { < 64 => 2, < 256 => 1.9, < 1024 => 1.4, _ => 1.2 },
        IsLimit: false);

    public static Goal Aggregates((string What, double Few, double Many) rival, int clients) => new(
        $"writes to aggregates, to those of {rival.What}, {Shown(clients)}", clients < 1024 ? rival.Few : rival.Many, IsLimit: false);

    public static Goal LoneActor(int clients) =>
        new($"writes to one unreplicated actor's PersistAsync on Akka.Persistence.Sql, {Shown(clients)}", 1, IsLimit: false);

    public static Goal Reads(int clients) => new($"linearizable reads to writes, {Shown(clients)}", 4, IsLimit: false);

    public Finding Measured(double figure) => new(What, figure, Unit, Aim, IsLimit);

    private static string Shown(int clients) =>
        string.Create(CultureInfo.InvariantCulture, $"{clients:N0} client{(clients == 1 ? "" : "s")}");
}
