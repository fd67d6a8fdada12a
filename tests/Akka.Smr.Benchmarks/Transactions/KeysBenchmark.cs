using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>
/// Compares a shard that was filled with keys with a shard that never sees a key. Both are in the same processes, so their code is equally
/// warm. The rounds with keys are consecutive, so that they include their snapshots, and the others come before and after them.
/// </summary>
internal static class KeysBenchmark
{
    // An idle shard completes its snapshot in this time, so that it does not slow the other shard.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "keys", "fill-seconds", "state", "accounts", "clients", "compile", "seconds", "runs", "rows", "folder");
        NodeProcess.UseCollectorOfTemplate();
        var deposits = new BankLoad(
            BankWork.Deposits, options.Number("clients", 512), 0, options.Number("accounts", 10_000), options.Seconds("seconds", 3));
        var transfers = deposits with { Work = BankWork.Transfers };
        Console.WriteLine($"{deposits.Clients} clients on {Report.ThisMachine}");
        using var nodes = await Start(options);
        var bank = new Bank("bank", nodes);
        await bank.Visit(deposits with { Work = BankWork.Open });
        await bank.Visit(WithKeys(deposits) with { Work = BankWork.Open });

        // Filling warms up the deposits with keys.
        BankLoad[] others = options.IsWanted("transfers") ? [transfers, WithKeys(transfers), deposits] : [deposits];
        foreach (var load in others)
            await bank.Run(load with { Duration = options.Seconds("compile", 5) });
        await Fill(bank, WithKeys(deposits), options.Number("keys", 1_000_000), options.Seconds("fill-seconds", 120));
        Console.WriteLine(BankRow.Head);
        if (options.IsWanted("commands"))
            await Compare("commands", bank, deposits, options.Number("runs", 6));
        if (options.IsWanted("transfers"))
            await Compare("transfers", bank, transfers, options.Number("runs", 6));
    }

    private static BankLoad WithKeys(BankLoad load) => load with { HasKeys = true };

    private static Task<Deployment> Start(Options options)
    {
        var peers = Deployment.NewPeers("n", 3);
        var members = string.Join(", ", peers.Select(static peer => $"\"{peer.Name}={NodeOptions.AddressAt(peer.Port)}\""));
        string[] settings =
        [
            NodeConfiguration.Template, .. NodeConfiguration.Journal("log"), .. NodeConfiguration.Transport("sockets"),
            .. AmountSerializer.Settings, SectionOf(NodeConfiguration.Region), SectionOf(BankNode.KeyedRegion),
        ];
        return Deployment.Start(build: null, NodeKind.Bank, options.Folder, peers, settings);

        string SectionOf(string region) => $$"""
            akka.smr.regions.{{region}} {
              members = [{{members}}]
              shards = 1
              state = {{options.Text("state") ?? "memory"}}
              growth { split-above-bytes = 0, split-above-commands = 0 }
            }
            """;
    }

    private static async Task Fill(Bank bank, BankLoad load, int wanted, TimeSpan limit)
    {
        var (keys, watch) = (0L, Stopwatch.StartNew());
        while (keys < wanted && watch.Elapsed < limit)
        {
            keys += (await bank.Run(load)).Sum(static sample => sample.Latencies.Total);
            Console.WriteLine($"{keys,12:N0} keys after {watch.Elapsed.TotalSeconds:N0} s");
        }

        Findings.AtLeast("live idempotency keys in one shard", keys, wanted);
    }

    // A median would hide the rounds that contain a snapshot.
    private static async Task Compare(string name, Bank bank, BankLoad load, int runs)
    {
        var without = new BankRow($"{name} without keys");
        var with = new BankRow($"{name} with keys");
        var runsAround = Math.Max(1, runs / 3);
        await Measure(without, load, runsAround);
        await Measure(with, WithKeys(load), runs);
        await Measure(without, load, runsAround);
        Console.WriteLine($"{without}  mean {without.MeanPerSecond:N0}");
        Console.WriteLine($"{with}  mean {with.MeanPerSecond:N0}");
        Findings.AtLeast($"{name} with keys, to those without", with.MeanPerSecond / without.MeanPerSecond, 0.8);

        async Task Measure(BankRow row, BankLoad measured, int rounds)
        {
            if (!measured.HasKeys)
                await Task.Delay(Rest);
            for (var round = 0; round < rounds; round++)
                row.Add(measured, await bank.Run(measured));
        }
    }
}
