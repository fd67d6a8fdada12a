using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>
/// Measures a shard that never sees a key, and then a shard that was filled with keys. They do not take turns, because the second would
/// write its snapshots during the turns of the first, which would inflate the ratio.
/// </summary>
internal static class KeysBenchmark
{
    public static async Task Run(string[] words)
    {
        var options = new Options(words, "keys", "fill-seconds", "state", "accounts", "clients", "compile", "seconds", "runs", "folder");
        var deposits = new BankLoad(
            BankWork.Deposits, options.Number("clients", 512), 0, options.Number("accounts", 10_000), options.Seconds("seconds", 3));
        string[] settings =
        [
            NodeOptions.WithShards(1), NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log"),
            $"akka.smr.regions.{NodeConfiguration.Region}.state = {options.Text("state") ?? "memory"}",
            .. NodeConfiguration.Transport("sockets"), .. AmountSerializer.Settings,
        ];
        Console.WriteLine($"{deposits.Clients} clients on {Report.ThisMachine}");
        var without = await Measure("without keys", deposits, settings, options);
        var with = await Measure("with keys", deposits with { HasKeys = true }, settings, options);
        Findings.AtLeast("commands with keys, to those without", with.Commands / without.Commands, 0.8);
        Findings.AtLeast("transfers with keys, to those without", with.Transfers / without.Transfers, 0.8);
    }

    private static async Task<(double Commands, double Transfers)> Measure(string name, BankLoad load, string[] settings, Options options)
    {
        using var nodes = await Deployment.Start(NodeKind.Bank, options.Folder, 3, settings);
        var (bank, transfers) = (new Bank(name, nodes), load with { Work = BankWork.Transfers });
        var (compile, runs) = (options.Seconds("compile", 20) / 2, options.Number("runs", 3));
        await bank.Visit(load with { Work = BankWork.Open });
        await bank.Run(transfers with { Duration = compile });
        if (load.HasKeys)
            await Fill(bank, load, options.Number("keys", 1_000_000), options.Seconds("fill-seconds", 90));
        else
            await bank.Run(load with { Duration = compile });
        Console.WriteLine(BankRow.Head);
        return (await MeanRate("commands", bank, load, runs), await MeanRate("transfers", bank, transfers, runs));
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
    private static async Task<double> MeanRate(string name, Bank bank, BankLoad load, int runs)
    {
        var row = new BankRow($"{name} {bank.Name}");
        for (var run = 0; run < runs; run++)
            row.Add(load, await bank.Run(load));
        Console.WriteLine($"{row}  mean {row.MeanPerSecond:N0}");
        return row.MeanPerSecond;
    }
}
