using System.Diagnostics;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>
/// Fills one shard with idempotency keys, and then compares its rate with that of a second shard that never sees a key. Each has three
/// nodes of its own, so the baseline does not pay for the keys' snapshots or memory. They take turns.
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
        using var plainNodes = await Deployment.Start(NodeKind.Bank, options.Folder, 3, settings);
        using var keyedNodes = await Deployment.Start(NodeKind.Bank, options.Folder, 3, settings);
        var (plain, keyed) = (new Bank("without keys", plainNodes), new Bank("with keys", keyedNodes));
        await Task.WhenAll(plain.Visit(deposits with { Work = BankWork.Open }), keyed.Visit(deposits with { Work = BankWork.Open }));

        Console.WriteLine($"{deposits.Clients} clients on {Report.ThisMachine}");
        var compile = options.Seconds("compile", 20) / 2;
        await plain.Run(deposits with { Duration = compile });
        await plain.Run(deposits with { Duration = compile, Work = BankWork.Transfers });
        await keyed.Run(deposits with { Duration = compile, Work = BankWork.Transfers, HasKeys = true });
        await Fill(keyed, deposits with { HasKeys = true }, options.Number("keys", 1_000_000), options.Seconds("fill-seconds", 90));
        Console.WriteLine(BankRow.Head);
        await Compare("commands", plain, keyed, deposits, options.Number("runs", 3));
        await Compare("transfers", plain, keyed, deposits with { Work = BankWork.Transfers }, options.Number("runs", 3));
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

    private static async Task Compare(string name, Bank plain, Bank keyed, BankLoad load, int runs)
    {
        var (without, with) = (new BankRow($"{name} {plain.Name}"), new BankRow($"{name} {keyed.Name}"));
        for (var run = 0; run < runs; run++)
        {
            without.Add(load, await plain.Run(load));
            with.Add(load, await keyed.Run(load with { HasKeys = true }));
        }

        Console.WriteLine(without);
        Console.WriteLine(with);

        // A median would hide the rounds that contain a snapshot.
        Console.WriteLine($"mean: {without.MeanPerSecond:N0} without keys, {with.MeanPerSecond:N0} with keys");
        Findings.AtLeast($"{name} with keys, to those without", with.MeanPerSecond / without.MeanPerSecond, 0.8);
    }
}
