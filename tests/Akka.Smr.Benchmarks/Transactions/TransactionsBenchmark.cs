using System.Globalization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Reports;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>
/// Compares transfers between accounts on three nodes with single commands on the same nodes, and with Orleans' transactions on PostgreSQL.
/// The systems take turns. Transfers between a few hot accounts follow, whose total must not change.
/// </summary>
internal static class TransactionsBenchmark
{
    private const string OrleansProject = "Akka.Smr.Benchmarks.Orleans";
    private const string Baseline = "the baseline";
    private const int ConnectionsPerSilo = 20;

    public static async Task Run(string[] words)
    {
        var options = new Options(
            words, "accounts", "hot", "shards", "clients", "compile", "seconds", "runs", "folder", "postgres", "silos", "baseline");
        var spread = new BankLoad(
            BankWork.Transfers, options.Number("clients", 64), 0, options.Number("accounts", 10_000), options.Seconds("seconds", 4));
        var hot = spread with { FirstAccount = spread.Accounts, Accounts = options.Number("hot", 10), Duration = 2 * spread.Duration };
        if (Math.Min(spread.Accounts, hot.Accounts) < 3)
            throw new ArgumentException("--accounts and --hot must be at least 3.");
        var silos = options.Text("postgres") is null ? [] : options.Numbers("silos", 3, 1);
        var orleans = silos.Length > 0 ? OtherPrograms.Find(OrleansProject) : null;
        var (banks, schemas) = (new List<Bank>(), new List<OrleansSchema>());
        try
        {
            string[] settings =
            [
                NodeOptions.WithShards(options.Number("shards", 3)), NodeConfiguration.FixedShards, .. NodeConfiguration.Journal("log"),
                .. NodeConfiguration.Transport("sockets"), .. AmountSerializer.Settings,
            ];
            await Start("Akka.Smr", build: null, nodes: 3, settings);
            if (options.Baseline is { } baseline)
                await Start(Baseline, baseline, nodes: 3, settings);
            foreach (var count in silos)
            {
                schemas.Add(new OrleansSchema(options.Text("postgres")!));
                var connection = await schemas[^1].Create(ConnectionsPerSilo);
                await Start(count == 1 ? "Orleans, 1 silo" : $"Orleans, {count} silos", orleans, count, [connection]);
            }

            Console.WriteLine($"{spread.Clients} clients on {Report.ThisMachine}");
            Console.WriteLine(BankRow.Head);
            await MeasureSpread(banks, spread, options.Number("runs", 3));
            foreach (var bank in banks)
                await MeasureHot(bank, hot, isOurs: bank == banks[0]);
        }
        finally
        {
            banks.ForEach(static bank => bank.Nodes.Dispose());
            foreach (var schema in schemas)
                await schema.DisposeAsync();
        }

        async Task Start(string name, string? build, int nodes, string[] settings)
        {
            banks.Add(new Bank(name, await Deployment.Start(build, NodeKind.Bank, options.Folder, nodes, settings)));
            await banks[^1].Visit(spread with { Work = BankWork.Open, Accounts = spread.Accounts + hot.Accounts });
            await banks[^1].Run(spread with { Duration = options.Seconds("compile", 60) });
        }
    }

    private static async Task MeasureSpread(List<Bank> banks, BankLoad transfers, int runs)
    {
        List<(Bank Bank, BankLoad Load, BankRow Row)> rows =
        [
            (banks[0], transfers with { Work = BankWork.Deposits }, new BankRow($"{banks[0].Name}, single commands")),
            .. banks.Select(bank => (bank, transfers, new BankRow($"{bank.Name}, transfers"))),
        ];
        await banks[0].Run(rows[0].Load);
        for (var run = 0; run < runs; run++)
        {
            foreach (var (bank, load, row) in rows)
                row.Add(load, await bank.Run(load));
        }

        rows.ForEach(static each => Console.WriteLine(each.Row));
        Findings.AtLeast("transfers, to single commands", rows[1].Row.PerSecond / rows[0].Row.PerSecond, 0.25);
        foreach (var (bank, _, row) in rows.Skip(2))
        {
            var aim = bank.Name == Baseline ? 0.85 : 2;
            Findings.AtLeast($"transfers, to those of {bank.Name}", rows[1].Row.PerSecond / row.PerSecond, aim);
        }
    }

    private static async Task MeasureHot(Bank bank, BankLoad load, bool isOurs)
    {
        var row = new BankRow(string.Create(CultureInfo.InvariantCulture, $"{bank.Name}, {load.Accounts} hot accounts"));
        row.Add(load, await bank.Run(load));
        Console.WriteLine(row);
        if (!isOurs)
            return;
        Findings.AtLeast("transfers of the slowest client between hot accounts", row.FewestPerClient, 1);
        var (total, expected) = (await bank.Visit(load with { Work = BankWork.Audit }), load.Accounts * BankClients.OpeningBalance);
        if (total != expected)
            throw new InvalidOperationException($"The hot accounts of {bank.Name} hold {total} instead of {expected}.");
    }
}
