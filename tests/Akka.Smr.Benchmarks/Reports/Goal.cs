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

    public static Goal OneWrite { get; } = new("one client's write, to a flush of the disk and a remote round trip", 1.6, IsLimit: true);

    public static Goal NoWriteAfterKill { get; } = new("no write after `kill -9` of the leader, median", 300, IsLimit: true, "ms");

    public static Goal Restart { get; } = new(
        "first write after three nodes were killed and started, to that of one plain Akka.NET node", 1.5, IsLimit: true);

    public static Goal CpuAtRest { get; } = new(
        "at rest: CPU of a node, less that of one without the plugin", 1, IsLimit: true, "% of a core");

    public static Goal CpuOfGroups { get; } = new(
        "at rest: CPU of a node with 1,000 groups, less that of one with one", 2, IsLimit: true, "% of a core");

    public static Goal MemoryOfGroups { get; } = new(
        "at rest: memory of a node with 1,000 groups, less that of one with one", 100, IsLimit: true, "MB");

    public static Goal MemoryAtRest { get; } = new(
        "at rest: memory of a node, less that of one without the plugin", 20, IsLimit: true, "MB");

    public static Goal HandedBytes { get; } = new(
        "bytes that a node hands to write calls for one client's command of 128 bytes", 1_000, IsLimit: true);

    /// <summary>All goals, in display order.</summary>
    public static IEnumerable<Goal> All =>
    [
        OneWrite,
        .. Clients.Select(Rivals),
        .. Clients[1..].Select(LoneActor),
        .. Clients[1..].Select(Reads),
        NoWriteAfterKill, Restart, CpuAtRest, MemoryAtRest, HandedBytes,
    ];

    public static Goal Rivals(int clients) =>
        new($"writes to those of the best rival, {Shown(clients)}", clients == 1 ? 1.5 : 2, IsLimit: false);

    public static Goal LoneActor(int clients) =>
        new($"writes to one unreplicated actor's PersistAsync on Akka.Persistence.Sql, {Shown(clients)}", 1, IsLimit: false);

    public static Goal Reads(int clients) => new($"linearizable reads to writes, {Shown(clients)}", 4, IsLimit: false);

    public Finding Measured(double figure) => new(What, figure, Unit, Aim, IsLimit);

    private static string Shown(int clients) =>
        string.Create(CultureInfo.InvariantCulture, $"{clients:N0} client{(clients == 1 ? "" : "s")}");
}
