using System.Globalization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>The names of the measurements, as shown in tables and charts.</summary>
internal static class RowNames
{
    public const string Flush = "disk: write a page, fdatasync";
    public const string RoundTrip = "Akka remote round trip";
    public const string PersistAsyncSql = "one actor, PersistAsync, SQLite";
    public const string Writes = "writes";
    public const string WritesBetweenSnapshots = "writes, between snapshots";
    public const string Baseline = "writes, baseline";
    public const string Overload = "writes, twice the peak";
    public const string LargeState = "writes, ten times the state";
    public const string WritesOnDotNetty = "writes, DotNetty";
    public const string WritesOnDefaults = "writes, without the template";
    public const string Linearizable = "reads, linearizable";
    public const string EtcdWrites = "etcd writes";
    public const string KommanderWrites = "Kommander writes";
    public const string DotNextWrites = "DotNext writes";
    public const string Aggregates = "Akka.Smr.Aggregates";
    public const string AggregatesInThreeShards = "Aggregates, three shards";
    public const string AggregatesOnDisk = "Aggregates, state on disk";
    public const string AggregatesWithJson = "Aggregates, JSON orders";
    public const string AggregatesOfBaseline = "Aggregates, baseline";
    public const string AggregatesAtLeaders = "Aggregates, clients at the leaders";
    public const string ShardingOnSqlite = "Cluster.Sharding on SQLite";
    public const string ShardingOnPostgres = "Cluster.Sharding on PostgreSQL";

    /// <summary>The writes to groups of Akka.Smr with different settings.</summary>
    public static IReadOnlyList<string> Groups { get; } = [Writes, WritesOnDefaults, WritesOnDotNetty, Baseline];

    /// <summary>The competing systems that also replicate, and store a write on a majority of disks before acknowledging it.</summary>
    public static IReadOnlyList<string> Rivals { get; } = [KommanderWrites, DotNextWrites, EtcdWrites];

    public static string KommanderWith(int partitions) =>
        string.Create(CultureInfo.InvariantCulture, $"Kommander, {partitions} partition{(partitions == 1 ? "" : "s")}");
}
