using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>One sum of all accounts at a current stamp.</summary>
/// <param name="Accounts">The number of accounts that have answered.</param>
/// <param name="Sum">The sum of their balances.</param>
/// <param name="Duration">The time of the attempt that has succeeded, without the collections.</param>
/// <param name="Retries">The number of attempts whose state was gone.</param>
/// <param name="LiveBytes">The reachable objects of the reading node, at its first account and after every 20,000.</param>
internal sealed record ScanSample(long Accounts, long Sum, TimeSpan Duration, int Retries, List<long> LiveBytes);

/// <summary>
/// Compares a region that keeps past states with one that does not. Both run at the same time, and take turns. It then sums all accounts
/// of the first, with and without transfers between them.
/// </summary>
internal static class StampsBenchmark
{
    private const double MiB = 1 << 20;

    public static async Task Run(string[] words)
    {
        var options = new Options(words, "accounts", "state", "clients", "compile", "seconds", "runs", "scans", "folder");
        var deposits = new BankLoad(
            BankWork.Deposits, options.Number("clients", 256), 0, options.Number("accounts", 100_000), options.Seconds("seconds", 2));
        var (transfers, region) = (deposits with { Work = BankWork.Transfers }, $"akka.smr.regions.{NodeConfiguration.Region}");
        string[] settings =
        [
            NodeOptions.WithShards(3), NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log"),
            $"{region}.state = {options.Text("state") ?? "memory"}", .. NodeConfiguration.Transport("sockets"),
            .. AmountSerializer.Settings,
        ];
        Console.WriteLine($"{deposits.Clients} clients and {deposits.Accounts:N0} accounts on {Report.ThisMachine}");
        using var keeping = await Deployment.Start(NodeKind.Bank, options.Folder, 3, [.. settings, $"{region}.past-states = 5 m"]);
        var with = await Open("with past states", keeping);
        if (options.Number("runs", 9) is > 0 and var runs)
        {
            using var plain = await Deployment.Start(NodeKind.Bank, options.Folder, 3, settings);
            var without = await Open("without", plain);
            Console.WriteLine(BankRow.Head);
            await Compare("commands", [without, with], deposits, runs);
            await Compare("transfers", [without, with], transfers, runs);
        }

        await Scan(with, transfers, options.Number("scans", 3));

        async Task<Bank> Open(string name, Deployment nodes)
        {
            var bank = new Bank(name, nodes);
            await bank.Visit(deposits with { Work = BankWork.Open });
            foreach (var load in new[] { transfers, deposits })
                await bank.Run(load with { Duration = options.Seconds("compile", 40) / 2 });
            return bank;
        }
    }

    private static async Task Compare(string what, Bank[] banks, BankLoad load, int runs)
    {
        var rows = Array.ConvertAll(banks, bank => new BankRow($"{what} {bank.Name}"));
        for (var turn = 0; turn < 2 * runs; turn++)
        {
            var index = (turn + (turn / 2)) % 2;
            rows[index].Add(load, await banks[index].Run(load));
        }

        Array.ForEach(rows, static row => Console.WriteLine($"{row}  mean {row.MeanPerSecond:N0}"));

        // A median would hide the rounds with a full collection.
        Findings.AtLeast($"{what} with past states, to those without", rows[1].MeanPerSecond / rows[0].MeanPerSecond, 0.95);
    }

    private static async Task Scan(Bank bank, BankLoad transfers, int scans)
    {
        var reader = bank.Nodes.Nodes[0];
        var quiet = await Sum("at rest", total: null);
        Findings.AtMost("growth of the heap during a sum at rest", (quiet.LiveBytes.Max() - quiet.LiveBytes[0]) / MiB, 2, "MiB");

        // A node answers one request at a time, so the other two send the transfers.
        for (var scan = 0; scan < scans; scan++)
        {
            var (summing, done) = (Sum("under transfers", quiet.Sum), 0L);
            var request = new NodeRequest(Verb.Bank) { Bank = transfers with { Clients = transfers.Clients / 2 } };
            while (!summing.IsCompleted)
            {
                var samples = await Task.WhenAll(bank.Nodes.Nodes.Skip(1).Select(node => node.Ask<BankSample>(request)));
                done += samples.Sum(static sample => sample.Latencies.Total);
            }

            await summing;
            Console.WriteLine($"  {done:N0} transfers were made in the rounds that overlap it");
        }

        async Task<ScanSample> Sum(string name, long? total)
        {
            await Task.Delay(transfers.Duration / 4);
            var sample = await reader.Ask<ScanSample>(new NodeRequest(Verb.Scan));
            if (sample.Accounts != transfers.Accounts || sample.Sum != (total ?? sample.Sum))
                throw new InvalidOperationException($"{sample.Accounts} accounts hold {sample.Sum} instead of {total}.");
            var heap = string.Join(' ', sample.LiveBytes.Select(static bytes => $"{bytes / MiB:0.0}"));
            Console.WriteLine(
                $"Sum {name}: {sample.Sum:N0} in {sample.Duration.TotalSeconds:0.0} s, {sample.Retries} retries, heap in MiB: {heap}");
            return sample;
        }
    }
}
