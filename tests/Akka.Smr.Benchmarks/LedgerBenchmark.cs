using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares a full ledger with a table of the same entries, with a small ledger, and with its signature operations alone. Three members run
/// in this process, two of them must sign, and the loads take turns.
/// <code>ledger [--rows appends,proofs,transactions] [--entries 1000000] [--rounds 5] [--seconds 2] [--folder PATH]</code>
/// </summary>
internal static class LedgerBenchmark
{
    private const int Clients = 256;
    private const int SmallSize = 1000;

    private static readonly byte[] Entry = new byte[128];
    private static readonly SigningKey[] Keys = [SigningKey.Generate("n1"), SigningKey.Generate("n2"), SigningKey.Generate("n3")];

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "rows", "entries", "rounds", "seconds", "folder");
        var (folder, ports) =
            (Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-ledger-{Guid.NewGuid():n}")), FreePorts.Take(3));
        var systems = ports.Select((_, i) => StartNode(i, ports, folder.FullName)).ToList();
        try
        {
            foreach (var client in Smr.Get(systems[0]).Groups.Select(group => Smr.Get(systems[0]).Client(group.Name)))
            {
                while ((await client.Status()).Leader != "n1")
                    await Task.WhenAll(client.TransferLeadership("n1"), Task.Delay(100));
            }

            await Measure(systems[0], options);
        }
        finally
        {
            await Task.WhenAll(systems.Select(static system => system.Terminate()));
            folder.Delete(recursive: true);
        }
    }

    private static async Task Measure(ActorSystem system, Options options)
    {
        var (ledgers, table, size) = (ReplicatedLedgers.Get(system), Smr.Get(system).Client("table"), options.Number("entries", 1_000_000));
        var (large, small) = (ledgers.Client("large"), ledgers.Client("small"));
        await Rate(4 * Clients, _ => large.AppendWithoutProof(Entry), (count, _) => count < size);
        if (options.IsWanted("appends"))
        {
            await Rate(4 * Clients, Store, (count, _) => count < size);
            await Compare(options, "appends with proofs, to a plain table", Clients, _ => large.Append(Entry), Store);
            await Compare(options, "appends without proofs, to a plain table", Clients, _ => large.AppendWithoutProof(Entry), Store);
        }

        if (options.IsWanted("proofs"))
        {
            await Rate(Clients, _ => small.Append(Entry), static (count, _) => count < SmallSize);

            // Both then read their files, and not the changes in memory.
            await Task.WhenAll(Smr.Get(system).Client("large").TakeSnapshot(), Smr.Get(system).Client("small").TakeSnapshot());
            await Compare(
                options, $"proofs in {size} entries, to those in {SmallSize}", 1,
                _ => large.Prove(Random.Shared.Next(size)), _ => small.Prove(Random.Shared.Next(SmallSize)));
        }

        if (options.IsWanted("transactions"))
            await Compare(options, "transactions, to their signatures alone", Clients, Transact, static _ => Task.Run(SignAndVerify));

        async Task Store(int client) => (await table.Execute<long>(Entry)).ValueOrThrow();

        async Task Transact(int client) => (await large.Submit(new Increment($"{client}"))).Reply<object>();
    }

    /// <summary>Two endorsers sign. The client and three replicas verify both signatures.</summary>
    private static void SignAndVerify()
    {
        foreach (var key in Keys[..2])
        {
            var signature = key.Sign(Entry);
            for (var i = 0; i <= Keys.Length; i++)
                _ = key.PublicKey.Verify(Entry, signature);
        }
    }

    private static async Task Compare(Options options, string what, int clients, Func<int, Task> load, Func<int, Task> baseline)
    {
        var (duration, ratios) = (options.Seconds("seconds", 2), new List<double>());

        // Round zero warms up.
        for (var round = 0; round <= options.Number("rounds", 5); round++)
        {
            var (other, own) = (await Rate(clients, baseline, IsInTime), await Rate(clients, load, IsInTime));
            Console.WriteLine($"{what,-50}{round,3}{own,10:N0} to{other,10:N0} per second");
            if (round > 0)
                ratios.Add(own / other);
        }

        ratios.Sort();
        Findings.Add(
            [new Finding($"Ledger: {what}", ratios[ratios.Count / 2], "", 0.5, false) { Lowest = ratios[0], Highest = ratios[^1] }]);

        bool IsInTime(int count, TimeSpan elapsed) => elapsed < duration;
    }

    private static async Task<double> Rate(int clients, Func<int, Task> request, Func<int, TimeSpan, bool> continues)
    {
        var (clock, sent) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            while (continues(sent, clock.Elapsed))
            {
                Interlocked.Increment(ref sent);
                await request(client);
            }
        }));
        return sent / clock.Elapsed.TotalSeconds;
    }

    private static ActorSystem StartNode(int number, int[] ports, string folder)
    {
        var system = ActorSystem.Create("ledger", ConfigurationFactory.ParseString($$"""
            akka.loglevel = ERROR
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{ports[number]}} }
            akka.remote.dot-netty.tcp.transport-class = "Akka.Remote.Sockets.SocketTransport, Akka.Remote.Sockets"
            akka.smr.group.members = "{{string.Join(',', ports.Select((port, i) => $"n{i + 1}=akka.tcp://ledger@127.0.0.1:{port}"))}}"
            akka.smr.group.request-timeout = 60 s
            akka.persistence {
              log.folder = "{{folder.Replace('\\', '/')}}/{{number}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config));
        foreach (var name in new[] { "large", "small" })
        {
            var policy = LedgerPolicy.Create(name, quorum: 2, Keys.Select(static key => key.PublicKey));
            ReplicatedLedgers.Get(system).Start<Counting>(name, new LedgerSettings(policy, [Keys[number]]));
        }

        Smr.Get(system).Start("table", Props.Create<PlainTable>());
        return system;
    }

    private sealed record Increment(string Key);

    private sealed class Counting : LedgerContract
    {
        public Counting() => Transaction<Increment>(static (world, t) => world.Put(t.Key, world.Get<long>(t.Key) + 1));
    }

    private sealed class PlainTable : TableStateMachine
    {
        public PlainTable()
        {
            var (counters, entries) = (Table<string, long>("counters"), Table<long, byte[]>("entries"));
            Command<byte[]>(entry =>
            {
                var index = counters.Get("size");
                (entries[index], counters["size"]) = (entry, index + 1);
                return index;
            });
        }
    }
}
