using Akka.Smr.Benchmarks.Journals;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Measures one group on PostgreSQL with slots. It runs beside a group without slots, or beside one with the slots of an earlier build.
/// </summary>
internal static class SlotsBenchmark
{
    private const double MinCommandRatio = 0.6;
    private const string Slots = "follow-cluster = on";

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "postgres", "baseline", "clients", "compile", "warm-up", "seconds", "runs", "folder");
        NodeProcess.UseCollectorOfTemplate();
        var isOfBuilds = options.Baseline is not null;
        using var database = new SeededDatabase(options.Text("postgres")!);
        using var baseline = await Start(options, database, options.Baseline, isOfBuilds ? Slots : "follow-cluster = off");
        Console.WriteLine(Report.Head);
        await Compare("slots");
        if (isOfBuilds)
            await Compare("slots under a hold", Invariant($"akka.smr-upgrade.hold-feature-level = {FeatureLevels.Previous}"));

        async Task Compare(string name, params string[] settings)
        {
            using var own = new SeededDatabase(options.Text("postgres")!);
            using var slots = await Start(options, own, build: null, [Slots, .. settings]);
            var comparison = new SideBySide(options, (isOfBuilds ? "Earlier build" : "Lasting names", baseline), ($"With {name}", slots));
            foreach (var clients in options.Numbers("clients", 1, 64))
            {
                var commands = new Workload(Target.Group, clients);
                await comparison.Compare($"commands with {name}", commands, isOfBuilds ? 1 : MinCommandRatio);
                await comparison.Compare($"reads with {name}", commands with { ReadPercent = 100 }, isOfBuilds ? 1 : 0);
            }
        }
    }

    private static async Task<Deployment> Start(Options options, SeededDatabase database, string? build, params string[] further)
    {
        var peers = Deployment.NewPeers("n", 3);
        string[] settings =
        [
            .. JournalNode.PostgresSettings(database.Connection),
            Invariant($"akka.cluster.seed-nodes = [\"akka.tcp://{NodeOptions.SystemName}@127.0.0.1:{peers[0].Port}\"]"),
            "members = []",
            "bootstrap-expect = 3",
            .. further,
        ];
        var nodes = await Deployment.Start(build, NodeKind.Group, options.Folder, peers, settings);
        try
        {
            await WarmUp.Of(nodes.Nodes, new Workload(Target.Group, Clients: 64, ReadPercent: 50), options.Seconds("compile", 60));
            return nodes;
        }
        catch
        {
            nodes.Dispose();
            throw;
        }
    }
}
