namespace Akka.Smr.Benchmarks.Aging;

/// <summary>One thing that grows in one program.</summary>
/// <param name="Name">The value for <c>--loads</c>.</param>
/// <param name="Project">The program's folder in the repository.</param>
/// <param name="Size">The final size.</param>
/// <param name="Create">Creates the load inside that program.</param>
internal sealed record AgingCase(string Name, string Project, int Size, Func<IServiceProvider, AgingLoad> Create)
{
    public const string Server = "src/Akka.Smr.Cli";
    public const string Actor = "tests/Applications/TemplateActor";
    public const string Aggregates = "tests/Applications/TemplateAggregates";

    private const int Accounts = 10_000;

    public static IReadOnlyList<AgingCase> All { get; } =
    [
        new("actor-rate", Actor, 1_000_000, static host => new DepositLoad(host, "account")) { HasKeys = true },
        new("aggregate-rate", Aggregates, 1_000_000, static host => new RegionDepositLoad(host, Accounts)) { HasKeys = true },
        new("aggregates", Aggregates, 1_000_000, static host => new RegionDepositLoad(host, int.MaxValue)),
        new("watches", Server, 10_000, static host => new WatchLoad(host)) { HasReaders = true },
        new("partitions", Server, 1_000, static host => new PartitionLoad(host)) { HasReaders = true },
        new("journal", Server, 5_000_000, static host => new PersistLoad(host)),
        new("events", Aggregates, 10_000_000, static host => new RegionDepositLoad(host, Accounts)),
        new("actor-keys", Actor, 17_000_000, static host => new DepositLoad(host, "account")) { HasKeys = true },
        new("aggregate-keys", Aggregates, 17_000_000, static host => new RegionDepositLoad(host, Accounts)) { HasKeys = true },
    ];

    public bool HasKeys { get; init; }

    /// <summary>True if the size counts what readers wait for. Otherwise it counts the operations so far.</summary>
    public bool HasReaders { get; init; }
}
