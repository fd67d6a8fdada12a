using System.Diagnostics;
using Akka.Smr;

namespace Transfers;

/// <summary>Kills each node in turn while customers transfer money and an auditor adds up all accounts.</summary>
/// <param name="ports">The ports of the three nodes.</param>
/// <param name="folder">The parent of all nodes' data folders.</param>
/// <param name="transfersPerStep">The number of transfers in each step.</param>
internal sealed class Story(IReadOnlyList<int> ports, string folder, int transfersPerStep)
{
    private const int Customers = 8;
    private const int ReadsPerLine = 5;
    private const long Total = Bank.Accounts * Bank.OpeningBalance;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(2);

    // The balances according to the answers that the customers received.
    private readonly long[] _expected = [.. Enumerable.Repeat(Bank.OpeningBalance, Bank.Accounts)];
    private long _lastNumber;

    /// <summary>Deletes the data of the previous run, and runs all steps.</summary>
    /// <returns>True if every read showed the same total, and every account matched the answers after each step.</returns>
    public async Task<bool> Run()
    {
        foreach (var data in Node.Names.Select(name => Path.Combine(folder, name)).Where(Directory.Exists))
            Directory.Delete(data, recursive: true);
        var nodes = Node.Names.ToDictionary(name => name, NodeProcess.Start);
        var system = Node.StartClient(ports);
        var bank = new Bank(Smr.Get(system));
        try
        {
            using (var timeout = new CancellationTokenSource(StallTimeout))
                await bank.Open(timeout.Token);
            foreach (var name in Node.Names)
            {
                if (!await RunStep(bank, name, nodes[name]))
                    return false;
                nodes[name].Dispose();
                nodes[name] = NodeProcess.Start(name);
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            Console.Error.WriteLine($"No transaction has ended for {StallTimeout}. Check that the ports in PORTS are free.");
            return false;
        }
        finally
        {
            await system.Terminate();
            foreach (var node in nodes.Values)
                node.Dispose();
        }
    }

    private async Task<bool> RunStep(Bank bank, string name, NodeProcess victim)
    {
        using var stall = new CancellationTokenSource(StallTimeout);
        var (started, refused, startedAt) = (0, 0, Stopwatch.GetTimestamp());
        var transfers = Task.WhenAll(Enumerable.Range(1, Customers).Select(RunCustomer));
        List<long> totals = [];
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        do
        {
            totals.Add(await bank.Total(stall.Token));
            if (totals.Count % ReadsPerLine == 1)
                Console.WriteLine($"  The total is {totals[^1]} at transfer {Math.Min(started, transfersPerStep)}.");
        }
        while (await pace.WaitForNextTickAsync() && !transfers.IsCompleted);

        await transfers;
        var seconds = Stopwatch.GetElapsedTime(startedAt).TotalSeconds;
        var matches = (await bank.Balances(stall.Token)).SequenceEqual(_expected);
        Console.WriteLine(
            $"{name} was killed during {transfersPerStep} transfers ({refused} refused, {seconds:0.0} s). "
            + $"{totals.Count} reads showed a total of {string.Join(" or ", totals.Distinct())}. "
            + $"The accounts {(matches ? "match" : "DO NOT MATCH")} the answers.");
        return matches && totals.TrueForAll(total => total == Total);

        async Task RunCustomer(int customer)
        {
            for (int count; (count = Interlocked.Increment(ref started)) <= transfersPerStep;)
            {
                // The other customers are in the middle of their transactions.
                if (count == transfersPerStep / 2)
                    await victim.Kill();
                if (!await Transfer(bank, $"customer-{customer}", stall.Token))
                    Interlocked.Increment(ref refused);
                stall.CancelAfter(StallTimeout);
            }
        }
    }

    private async Task<bool> Transfer(Bank bank, string customer, CancellationToken cancellationToken)
    {
        var (from, amount) = (Random.Shared.Next(Bank.Accounts), Random.Shared.Next(1, 500));
        var to = (from + Random.Shared.Next(1, Bank.Accounts)) % Bank.Accounts;
        if (!await bank.Transfer(customer, Interlocked.Increment(ref _lastNumber), from, to, amount, cancellationToken))
            return false;
        Interlocked.Add(ref _expected[from], -amount);
        Interlocked.Add(ref _expected[to], amount);
        return true;
    }
}
