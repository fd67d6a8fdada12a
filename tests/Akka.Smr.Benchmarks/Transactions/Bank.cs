using Akka.Smr.Benchmarks.Nodes;

namespace Akka.Smr.Benchmarks.Transactions;

/// <summary>The running nodes of one system of accounts.</summary>
internal sealed record Bank(string Name, Deployment Nodes)
{
    private static readonly TimeSpan PassTimeout = TimeSpan.FromMinutes(5);

    /// <summary>Runs a load with its clients spread evenly over the nodes.</summary>
    public Task<BankSample[]> Run(BankLoad load) =>
        OnEachNode(node => load with { Clients = (load.Clients + node) / Nodes.Nodes.Count });

    /// <summary>Sends one request to each account, a share of them from each node. Returns the sum of the balances read.</summary>
    public async Task<long> Visit(BankLoad load)
    {
        var samples = await OnEachNode(node => load with
        {
            FirstAccount = load.FirstAccount + FirstOf(node),
            Accounts = FirstOf(node + 1) - FirstOf(node),
            Duration = PassTimeout,
        });
        var answered = samples.Sum(static sample => sample.Latencies.Total);
        return answered == load.Accounts
            ? samples.Sum(static sample => sample.Sum)
            : throw new TimeoutException($"Only {answered} of {load.Accounts} accounts of {Name} answered within {PassTimeout}.");

        int FirstOf(int node) => load.Accounts * node / Nodes.Nodes.Count;
    }

    private Task<BankSample[]> OnEachNode(Func<int, BankLoad> loadOf) =>
        Task.WhenAll(Nodes.Nodes.Select((node, i) => node.Ask<BankSample>(new NodeRequest(Verb.Bank) { Bank = loadOf(i) })));
}
