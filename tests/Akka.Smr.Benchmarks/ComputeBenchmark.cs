using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Benchmarks.Standby;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares a handler in three steps, on workers, with the same handler in one piece. Both groups run in this process and take turns. The
/// computation is a fixed amount of work, so threads that share a core gain nothing.
/// <code>compute [--rows distinct,hot,trivial,latency] [--threads 2] [--rounds 5] [--seconds 2] [--folder PATH]</code>
/// </summary>
internal static class ComputeBenchmark
{
    private static readonly Case[] Cases =
    [
        new("distinct", "throughput, 1 ms, distinct rows", Milliseconds: 1, Rows: 10_000, Aim: 1.6),
        new("hot", "throughput, 1 ms, one row", Milliseconds: 1, Rows: 1, Aim: 0.95),
        new("trivial", "throughput, trivial handler", Milliseconds: 0, Rows: 10_000, Aim: 0.95),
        new("latency", "latency, 2 ms, three members, 10 ms round trip", Milliseconds: 2, Rows: 10_000, Aim: 0.9, IsLatency: true),
    ];

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "rows", "threads", "rounds", "seconds", "folder");
        var stepsPerMillisecond = Enumerable.Range(0, 50).Max(static _ =>
        {
            var clock = Stopwatch.StartNew();
            return Work(1, 1_000_000) == 0 ? 0 : (int)(1_000_000 / clock.Elapsed.TotalMilliseconds);
        });
        foreach (var row in Cases.Where(row => options.IsWanted(row.Name)))
            await Run(row, row.Milliseconds * stepsPerMillisecond, options);
    }

    private static async Task Run(Case row, int steps, Options options)
    {
        var folder = Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-compute-{Environment.ProcessId}"));
        using var link = new DelayedLink(TimeSpan.FromMilliseconds(5));
        var routes = FreePorts.Take(row.IsLatency ? 6 : 2).Chunk(2).Select(static ports => (Node: ports[0], Link: ports[1])).ToList();
        var systems = routes.ConvertAll(route => CreateNode(route.Node, routes, folder.FullName, options.Number("threads", 2)));
        try
        {
            routes.ForEach(route => link.Expose(route.Link, route.Node, isStandby: false));
            var (serial, split) = (await StartGroup(systems, "serial"), await StartGroup(systems, "split"));
            var (duration, ratios) = (options.Seconds("seconds", 2), new List<double>());

            // Round zero warms up.
            for (var round = 0; round <= options.Number("rounds", 5); round++)
            {
                var (before, after) = (await Rate(serial, row, steps, duration), await Rate(split, row, steps, duration));
                Console.WriteLine($"{row.Name,-10}{round,3}{before,10:N0} serial{after,10:N0} split commands/s");
                if (round > 0)
                    ratios.Add(row.IsLatency ? before / after : after / before);
            }

            ratios.Sort();
            var median = new Finding($"Parallel to serial handlers: {row.What}", ratios[ratios.Count / 2], "", row.Aim, row.IsLatency);
            Findings.Add([median with { Lowest = ratios[0], Highest = ratios[^1] }]);
        }
        finally
        {
            await Task.WhenAll(systems.Select(static system => system.Terminate()));
            folder.Delete(recursive: true);
        }
    }

    private static ActorSystem CreateNode(int port, List<(int Node, int Link)> routes, string folder, int threads) =>
        ActorSystem.Create("compute", ConfigurationFactory.ParseString(string.Create(CultureInfo.InvariantCulture, $$"""
            akka.loglevel = ERROR
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            {{string.Join('\n', LinkTransport.Settings(routes))}}
            akka.smr.group.members = "{{string.Join(',', routes.Select(static route => $"akka.tcp://compute@127.0.0.1:{route.Node}"))}}"
            akka.smr.group.request-timeout = 60 s
            akka.smr.groups.split.compute-threads = {{threads}}
            akka.persistence {
              log.folder = "{{folder.Replace('\\', '/')}}/{{port}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """)).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config));

    /// <summary>Returns the client on the leader's node.</summary>
    private static async Task<SmrClient> StartGroup(List<ActorSystem> systems, string name)
    {
        systems.ForEach(system => Smr.Get(system).Start(name, Props.Create<Pricing>(name == "split")));
        foreach (var client in systems.Select(system => Smr.Get(system).Client(name)))
        {
            await client.Execute<long>(new Reprice(0, 0));
            if ((await client.Status()).Role == "Leader")
                return client;
        }

        throw new InvalidOperationException($"The group {name} has no leader.");
    }

    private static async Task<double> Rate(SmrClient client, Case row, int steps, TimeSpan duration)
    {
        var (clock, sent) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, row.IsLatency ? 1 : 128).Select(async _ =>
        {
            while (clock.Elapsed < duration)
            {
                if (await client.Execute<long>(new Reprice(Interlocked.Increment(ref sent) % row.Rows, steps)) is { IsDone: false } failure)
                    throw new InvalidOperationException(failure.ToString());
            }
        }));
        return sent / clock.Elapsed.TotalSeconds;
    }

    private static long Work(long value, int steps)
    {
        for (var step = 0; step <= steps; step++)
            value = ((value ^ (value >>> 29)) * 6364136223846793005) + 1;
        return value;
    }

    internal sealed record Reprice(int Book, int Steps);

    private sealed record Case(string Name, string What, int Milliseconds, int Rows, double Aim, bool IsLatency = false);

    private sealed class Pricing : TableStateMachine
    {
        public Pricing(bool isSplit)
        {
            var books = Table<int, long>("books");
            if (isSplit)
                Command((Reprice c) => books.Get(c.Book), static (c, book) => Work(book, c.Steps), (c, priced) => books[c.Book] = priced);
            else
                Command<Reprice>(c => books[c.Book] = Work(books.Get(c.Book), c.Steps));
        }
    }
}
