using Akka.Smr.Benchmarks.Comparisons;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures a group of three node processes under load, alternating with the systems that it is compared with (see
/// <see cref="LoadRounds"/>). Then measures a new group when idle, after a restart and after losing its leader. Finally prints the goals.
/// </summary>
/// <remarks>
/// The figures have limits. All processes share one machine and one disk. The clients are closed-loop, so a pause delays the requests that
/// would have arrived during it, and quantiles cover only the requests that were sent (coordinated omission). Clients run on the nodes, as
/// a plugin's users do, so their CPU time and allocations are included; a separate row shows how much that is. A single client runs on the
/// leader's node; another row measures it on a follower's.
/// </remarks>
internal static class LoadBenchmark
{
    private static readonly TimeSpan WatchedAfterKill = TimeSpan.FromSeconds(2);
    private static readonly string[] RowsOfRounds = ["disk", "alone", "writes", "reads", "sizes", "variants", "rivals", "etcd"];

    // Defaults. Later arguments override them.
    private static readonly string[] RowsOfGoals = ["--rows", "disk,alone,writes,reads,rivals,rest,restart,failover"];
    private static readonly string[] Quick =
        ["--clients", "1,64", "--compile", "2", "--warm-up", "0", "--seconds", "1", "--runs", "1", "--settle", "1", "--rest", "1",
            "--starts", "1", "--times", "1"];

    public static async Task Run(string[] words)
    {
        var options = new Options(
            [.. RowsOfGoals, .. words.Contains("--quick") ? Quick : [], .. words.Where(word => word != "--quick")],
            "clients", "bytes", "nodes", "compile", "warm-up", "seconds", "runs", "rows", "rivals", "journal", "folder", "json", "html",
            "settle", "rest", "starts", "times", "transport");
        string[] settings =
        [
            .. NodeConfiguration.Journal(options.Text("journal") ?? "log"),
            .. NodeConfiguration.Transport(options.Text("transport") ?? "dotnetty"),
        ];
        var rivals = RivalSet.Wanted(options);
        var rounds = new LoadRounds(options, settings);
        if (rivals.Count > 0 || RowsOfRounds.Any(options.IsWanted))
            await rounds.Run(rivals);
        if (options.IsWanted("growth"))
            await rounds.Grow();

        var report = Report.Of(rounds.Rows);
        report.Print(Console.Out);
        Findings.Add(report.Findings);
        if (options.Text("json") is { } json)
            await File.WriteAllTextAsync(json, report.ToJson());
        if (options.Text("html") is { } html)
            await File.WriteAllTextAsync(html, report.ToHtml());
        await WithoutLoad(options, settings);
        Console.WriteLine();
        Console.WriteLine($"{Report.ThisMachine}:");
        Console.WriteLine();
        WritesTable.Print(Console.Out, report.Rows, rounds.LeftOut);
        Console.WriteLine();
        Findings.PrintGoals();
    }

    private static async Task WithoutLoad(Options options, string[] settings)
    {
        if (!options.IsWanted("rest") && !options.IsWanted("restart") && !options.IsWanted("failover"))
            return;
        using var group = await Deployment.Start(options.Folder, 3, settings);
        using (var cluster = await Deployment.Start(NodeKind.Plain, options.Folder, 3, settings))
        {
            if (options.IsWanted("rest"))
            {
                using var plain = await Deployment.Start(NodeKind.Plain, options.Folder, 1, settings);
                await IdleBenchmark.Compare(group, cluster, plain, options.Seconds("settle", 60), options.Seconds("rest", 20));
            }

            if (options.IsWanted("restart"))
                await RestartBenchmark.Compare(group, cluster, options.Number("starts", 5));
        }

        if (options.IsWanted("failover"))
            await FailoverBenchmark.Kill(group, options.Number("times", 20), clients: 64, WatchedAfterKill);
    }
}
