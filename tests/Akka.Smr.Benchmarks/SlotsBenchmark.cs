using Akka.Smr.Benchmarks.Journals;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;
using static System.FormattableString;

namespace Akka.Smr.Benchmarks;

/// <summary>Measures the cost of the checks of <c>follow-cluster</c>: one group on PostgreSQL with slots, beside one without.</summary>
internal static class SlotsBenchmark
{
    private const double MinCommandRatio = 0.6;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "postgres", "clients", "compile", "warm-up", "seconds", "runs", "folder");
        NodeProcess.UseCollectorOfTemplate();
        using var plainDatabase = new SeededDatabase(options.Text("postgres")!);
        using var slotsDatabase = new SeededDatabase(options.Text("postgres")!);
        using var plain = await Start(options, plainDatabase, "off");
        using var slots = await Start(options, slotsDatabase, "on");
        var comparison = new SideBySide(options, ("Lasting names", plain), ("Slots", slots));
        Console.WriteLine(Report.Head);
        foreach (var clients in options.Numbers("clients", 1, 64))
        {
            await comparison.Compare("commands with slots", new Workload(Target.Group, clients), MinCommandRatio);
            await comparison.Compare("reads with slots", new Workload(Target.Group, clients, ReadPercent: 100), minRatio: 0);
        }
    }

    private static async Task<Deployment> Start(Options options, SeededDatabase database, string followCluster)
    {
        var peers = Deployment.NewPeers("n", 3);
        string[] settings =
        [
            .. JournalNode.PostgresSettings(database.Connection),
            Invariant($"akka.cluster.seed-nodes = [\"akka.tcp://{NodeOptions.SystemName}@127.0.0.1:{peers[0].Port}\"]"),
            "members = []",
            "bootstrap-expect = 3",
            $"follow-cluster = {followCluster}",
        ];
        var nodes = await Deployment.Start(build: null, NodeKind.Group, options.Folder, peers, settings);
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
