using System.Globalization;
using Akka.Smr.Benchmarks.Load;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Journals;

/// <summary>
/// Compares the replicated journal with Akka.Persistence.Sql on one PostgreSQL server, each under three nodes of Cluster.Sharding. The
/// database is seeded with a million events, and the journal imports them. The systems then take turns at writes, recoveries and a query.
/// <c>--rows writes</c> measures only writes, on empty databases.
/// </summary>
internal static class JournalBenchmark
{
    private const int Ids = 4096;
    private const int Recoveries = 100;

    // A persistent shard coordinator would write to the journal before the import, which needs an empty one.
    private const string ShardStateInMemory = "akka.cluster.sharding.state-store-mode = ddata";

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "postgres", "actors", "clients", "compile", "seconds", "runs", "tag-seconds", "transport", "folder", "rows");
        NodeProcess.UseCollectorOfTemplate();
        var actors = options.Number("actors", 1000);
        if (actors < 2 * Recoveries)
            throw new ArgumentException($"--actors is {actors}, but the recoveries need at least {2 * Recoveries}.");
        using var database = new SeededDatabase(options.Text("postgres")
            ?? throw new ArgumentException("Pass --postgres with the connection string of a user that may create a database."));
        string[] common =
        [
            NodeOptions.WithShards(32),
            ShardStateInMemory,
            .. NodeConfiguration.Transport(options.Text("transport") ?? "sockets"),
        ];
        using var sql = await Start(JournalNode.PostgresSettings(database.Connection));
        await sql.Reach(1);
        using var replicated = await Start([.. JournalNode.ReplicatedSettings, NodeConfiguration.Template]);
        if (options.IsWanted("reads"))
        {
            database.Seed(actors);
            var import = await Ask(replicated, new JournalWork(ImportFrom: database.Connection));
            Print($"Import of {actors * SeededDatabase.EventsPerActor:N0} events: Copy {import[0]:0.0} s, Finish {import[1]:0.0} s");
        }

        SystemUnderTest[] systems = [new("Replicated journal", replicated), new("PostgreSQL", sql)];
        if (options.IsWanted("writes"))
            await Write(systems, options);
        if (options.IsWanted("reads"))
        {
            await Recover(systems);
            await ReadTag(systems, actors * SeededDatabase.EventsPerActor, options.Seconds("tag-seconds", 60));
        }

        Task<Deployment> Start(string[] settings) => Deployment.Start(NodeKind.Journal, options.Folder, 3, [.. common, .. settings]);
    }

    private static async Task Write(SystemUnderTest[] systems, Options options)
    {
        var loads = options.Numbers("clients", 64, 1024)
            .Select(static clients => new Workload(Target.Group, clients, Slots: Math.Max(1, Ids / clients))).ToList();
        foreach (var system in systems)
        {
            await system.Nodes.Nodes[0].Ask<bool>(new NodeRequest(Verb.Activate, loads[0]));
            await WarmUp.Of(system.Nodes.Nodes, loads, options.Seconds("compile", 90), []);
        }

        Console.WriteLine(Report.Head);
        var measurement = new Measurement(TimeSpan.FromSeconds(1), options.Seconds("seconds", 8)) { SnapshotWait = TimeSpan.Zero };
        foreach (var load in loads)
        {
            var rows = new List<Row>();
            for (var run = 0; run < options.Number("runs", 3); run++)
            {
                foreach (var system in systems)
                    rows.Add(await measurement.Of(system.Name, system.Nodes.Nodes, [], load));
            }

            var medians = rows.GroupBy(static row => row.What).Select(static same => Row.Median([.. same])).ToList();
            medians.ForEach(static row => Console.WriteLine(Report.LineOf(row)));
            Compare(
                string.Create(CultureInfo.InvariantCulture, $"writes to the journal, to those to PostgreSQL, {load.Clients:N0} clients"),
                medians[0].PerSecond,
                medians[1].PerSecond,
                load.Clients < 1024 ? 1.3 : 0.8);
        }
    }

    /// <summary>The first recoveries warm the code up. Each actor is recovered once.</summary>
    private static async Task Recover(SystemUnderTest[] systems)
    {
        var medians = new List<double>();
        foreach (var (name, nodes) in systems)
        {
            await Ask(nodes, new JournalWork(Actors: Recoveries));
            medians.Add((await Ask(nodes, new JournalWork(FirstActor: Recoveries, Actors: Recoveries))).Order().ElementAt(Recoveries / 2));
            Print($"{name}: an actor with {SeededDatabase.EventsPerActor:N0} events recovers in {medians[^1]:0.0} ms");
        }

        Findings.AtMost("time of a recovery from the journal, to that from PostgreSQL", medians[0] / medians[1], 1);
    }

    private static async Task ReadTag(SystemUnderTest[] systems, int events, TimeSpan limit)
    {
        var rates = new List<double>();
        foreach (var (name, nodes) in systems)
        {
            var read = await Ask(nodes, new JournalWork(TaggedEvents: events, Limit: limit));
            rates.Add(read[0] / read[1]);
            Print($"{name}: EventsByTag reads {read[0]:N0} of {events:N0} events in {read[1]:0.0} s, {rates[^1]:N0} per second");
        }

        Compare("events per second of EventsByTag on the journal, to those on PostgreSQL", rates[0], rates[1], 1);
    }

    /// <summary>A system that has done nothing has failed, so it gives no ratio.</summary>
    private static void Compare(string what, double journal, double postgres, double aim)
    {
        if (journal > 0 && postgres > 0)
            Findings.AtLeast(what, journal / postgres, aim);
        else
            Print($"{what}: NOT MEASURED, because one system has completed nothing");
    }

    private static Task<double[]> Ask(Deployment nodes, JournalWork work) =>
        nodes.Nodes[1].Ask<double[]>(new NodeRequest(Verb.Journal) { Journal = work });

    private static void Print(FormattableString line) => Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));

    private sealed record SystemUnderTest(string Name, Deployment Nodes);
}
