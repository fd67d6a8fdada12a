using System.Globalization;

namespace Akka.Smr.Benchmarks.Reports;

/// <summary>Prints a Markdown table of the write throughput of the group and of all systems compared with it.</summary>
internal static class WritesTable
{
    private const string Majority = "on a majority of disks";
    private const string OneDisk = "on its one disk";

    // For each system: its row name, its display name, and where a write is durable when it is acknowledged.
    private static readonly (string What, string Who, string Safe)[] All =
    [
        (RowNames.Writes, "Akka.Smr", Majority),
        (RowNames.WritesOnDefaults, "Akka.Smr without the template's settings", Majority),
        (RowNames.WritesOnDotNetty, "Akka.Smr on DotNetty", Majority),
        (RowNames.Baseline, "The baseline", Majority),
        (RowNames.KommanderWrites, "Kommander", Majority),
        (RowNames.DotNextWrites, "DotNext.Net.Cluster", "on a majority of disks, since the benchmark has followers wait for their flush"),
        (RowNames.EtcdWrites, "etcd", Majority),
        (RowNames.PersistAsyncSql, "one actor, PersistAsync, Akka.Persistence.Sql on SQLite", OneDisk),
    ];

    /// <summary>Returns the display name of a row.</summary>
    public static string NameOf(string what) => Array.Find(All, system => system.What == what).Who ?? what;

    /// <param name="to">The output.</param>
    /// <param name="rows">The figures.</param>
    /// <param name="leftOut">The competing systems that were requested but not measured, with the reasons.</param>
    public static void Print(TextWriter to, IReadOnlyList<Row> rows, IReadOnlyDictionary<string, string> leftOut)
    {
        var writes = rows.Where(row => All.Any(one => one.What == row.What)).ToList();
        var smallest = writes.Select(row => row.Bytes).DefaultIfEmpty(0).Min();
        var clients = writes.Select(row => row.Clients).Distinct().Order().ToList();
        if (clients.Count == 0)
            return;
        to.WriteLine($"| writes a second, by clients | {string.Join(" | ", clients.Select(Shown))} | what is answered is |");
        to.WriteLine($"|---|{string.Concat(clients.Select(_ => "---|"))}---|");
        foreach (var (what, who, safe) in All)
        {
            var its = writes.Where(row => row.What == what && row.Bytes == smallest).ToDictionary(row => row.Clients, row => row.PerSecond);
            if (its.Count > 0)
                to.WriteLine(
                    $"| {who} | {string.Join(" | ", clients.Select(count => its.TryGetValue(count, out var perSecond) ? Shown(perSecond) : ""))} | {safe} |");
        }

        foreach (var (who, why) in leftOut)
            to.WriteLine($"| {who} | {string.Concat(clients.Select(_ => "| "))}left out: {why} |");
    }

    private static string Shown(int count) => count.ToString("N0", CultureInfo.InvariantCulture);

    private static string Shown(double figure) => figure.ToString("N0", CultureInfo.InvariantCulture);
}
