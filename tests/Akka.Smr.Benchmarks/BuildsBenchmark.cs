using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures the effect of a change to the code or to the settings. The nodes of this build and those of a baseline run side by side.
/// <c>--baseline</c> names another build's <c>Akka.Smr.Benchmarks.dll</c>; without it, the baseline is this build too. <c>--with</c> and
/// <c>--baseline-with</c> add settings to one side; see <see cref="Options.Settings"/>. Each side has its own template's settings.
/// </summary>
internal static class BuildsBenchmark
{
    private const int Aggregates = 10_000;

    // Each shard then takes a snapshot in a turn of a few seconds.
    private const string FrequentSnapshots = "akka.smr.group.raft.snapshot-after-bytes = 4 MiB";

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "baseline", "with", "baseline-with", "transport", "rows", "shards", "clients", "reads", "compile", "warm-up", "seconds",
            "runs", "rate", "folder");
        NodeProcess.UseCollectorOfTemplate();
        var baseline = options.Baseline;
        if (baseline is null && options.Text("with") is null && options.Text("baseline-with") is null)
            throw new ArgumentException("Pass --baseline with the path of another build's Akka.Smr.Benchmarks.dll, or --with and HOCON.");
        string[] common = [.. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport(options.Text("transport") ?? "sockets")];
        Console.WriteLine(Report.Head);
        if (options.IsWanted("actors"))
            await Compare(options, baseline, NodeKind.Group, common, minRatio: 0.97);
        if (options.IsWanted("aggregates"))
        {
            string[] settings = [NodeOptions.WithShards(options.Number("shards", 32)), NodeConfiguration.FixedShards, .. common];
            await Compare(options, baseline, NodeKind.Region, settings, minRatio: 0.85);
        }

        if (options.IsWanted("orders"))
            await Compare(options, baseline, NodeKind.Orders, [NodeConfiguration.FixedShards, FrequentSnapshots, .. common], minRatio: 1.25);
    }

    private static async Task Compare(Options options, string? baseline, NodeKind kind, string[] settings, double minRatio)
    {
        var what = kind switch { NodeKind.Region => "aggregates", NodeKind.Orders => "JSON orders", _ => "one actor" };
        var reads = options.Number("reads", 0);
        var loads = options.Numbers("clients", 64, 1024).Select(clients => kind != NodeKind.Group
            ? new Workload(Target.Group, clients, Slots: Math.Max(1, Aggregates / clients)) { PlacesOrders = kind == NodeKind.Orders }
            : new Workload(Target.Group, clients, ReadPercent: reads)).ToList();
        if (options.Number("rate", 0) is > 0 and var rate)
            loads.Add(loads[0] with { Clients = 3, Slots = Aggregates / 3, PerSecond = rate / 3.0 });
        using var before = await Deployment.Start(
            baseline, kind, options.Folder, 3, [.. settings, NodeConfiguration.TemplateOf(baseline), .. options.Settings("baseline-with")]);
        using var after = await Deployment.Start(
            kind, options.Folder, 3, [.. settings, NodeConfiguration.Template, .. options.Settings("with")]);
        foreach (var side in new[] { before, after })
            await WarmUp.Of(side.Nodes, loads, options.Seconds("compile", 90), []);
        var sides = new SideBySide(options, ($"{what}, baseline", before), ($"{what}, this build", after));
        foreach (var load in loads)
            await sides.Compare($"{(reads > 0 ? "requests" : "writes")} to {what}, to the baseline's", load, minRatio);
    }
}
