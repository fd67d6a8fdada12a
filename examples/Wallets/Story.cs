using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Persistence;
using Microsoft.Extensions.DependencyInjection;

namespace Wallets;

/// <summary>Runs the five steps of the example. After each step, the projection and the balances are compared with the receipts.</summary>
internal sealed class Story(Node node, ActorSystem shop, Dictionary<string, NodeProcess> processes)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly Customers _customers = new(ActorRegistry.For(shop).Get<Wallet>());
    private readonly Projection _projection = new(shop);
    private readonly Cluster _cluster = Cluster.Get(shop);
    private readonly SmrClient _journal = ReplicatedJournal.Get(shop).Client();

    /// <summary>Deletes the data of the previous run, and runs all steps. Returns true if every check has passed.</summary>
    public static async Task<bool> Run(Node node)
    {
        foreach (var folder in Node.Members.Select(node.FolderOf).Where(Directory.Exists))
            Directory.Delete(folder, recursive: true);
        using var host = await node.Start(Node.Shop);
        var processes = Node.Members.ToDictionary(name => name, name => new NodeProcess(name));
        try
        {
            var story = new Story(node, host.Services.GetRequiredService<ActorSystem>(), processes);
            return await story.Step("Three nodes", story.AllReady)
                && await story.Step("The journal's leader is killed", story.KillLeader)
                && await story.Step("The journal's leader is partitioned", story.PartitionLeader)
                && await story.Step("A second incarnation of a wallet writes", story.WriteTwice)
                && await story.Step("All nodes restart, one by one", story.RollingUpdate);
        }
        finally
        {
            foreach (var process in processes.Values)
                process.Dispose();
        }
    }

    /// <summary>Waits for the projection, and returns true if it and the balances equal the acknowledged deposits.</summary>
    public static async Task<bool> Compare(Customers customers, Projection projection)
    {
        var paid = customers.Paid;
        var isExact = await Until(() => projection.Total.Deposits >= paid.Deposits) && projection.Total == paid && customers.BalancesMatch;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"  {paid.Deposits} deposits, {paid.Cents / 100m} in total: the sums {(isExact ? "match" : $"differ: {projection.Total}")}."));
        return isExact;
    }

    private static async Task<bool> Until(Func<Task<bool>> condition)
    {
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < Timeout; await Task.Delay(50))
        {
            if (await condition())
                return true;
        }

        return false;
    }

    private static Task<bool> Until(Func<bool> condition) => Until(() => Task.FromResult(condition()));

    private async Task<bool> Step(string title, Func<Task<bool>> action)
    {
        Console.WriteLine(title);
        using var stop = new CancellationTokenSource();
        var (projecting, acting) = (_projection.Run(stop.Token), action());
        await _customers.DepositDuring(acting);
        var isExact = await Compare(_customers, _projection);
        await stop.CancelAsync();
        await projecting;
        return await acting && isExact;
    }

    private async Task<bool> KillLeader()
    {
        var (leader, before) = (await Leader(), _customers.Receipts);
        await processes[leader].Kill();
        var hasMoved = await Down(leader);
        var others = before.Zip(_customers.Receipts).Where(wallet => wallet.First.Node != leader).ToList();
        var stopped = others.Count(wallet => wallet.First.Incarnation != wallet.Second.Incarnation);
        Console.WriteLine($"  {leader} was killed, and {stopped} of the {others.Count} wallets on other nodes stopped.");
        return hasMoved && stopped == 0 && processes.Values.All(process => process.Failures == 0) && await Restart(leader);
    }

    private async Task<bool> PartitionLeader()
    {
        var leader = await Leader();
        var wallets = _customers.Receipts.Count(receipt => receipt.Node == leader);
        await processes[leader].Isolate();
        var hasMoved = await Down(leader);
        Console.WriteLine($"  {leader} is still running, and its {wallets} wallets have started on the other side.");
        await processes[leader].Kill();
        return hasMoved && await Restart(leader);
    }

    // After a split brain, both incarnations may reach the journal. This one is started here, outside sharding.
    private async Task<bool> WriteTwice()
    {
        var id = Customers.IdOf(0);
        var stale = shop.ActorOf(Props.Create<Wallet>(id, Node.Shop));
        var recovered = await stale.Ask<Receipt>(new Deposit(id, 0, 0), Timeout);
        await Until(() => _customers.Receipts[0].Balance > recovered.Balance);
        try
        {
            await stale.Ask<Receipt>(new Deposit(id, long.MaxValue, 1_000_000), Timeout);
            return false;
        }
        catch (WriterFencedException)
        {
            return true;
        }
    }

    private async Task<bool> RollingUpdate()
    {
        var failures = 0;
        foreach (var name in Node.Members)
        {
            await processes[name].Leave();
            failures += processes[name].Failures;
            if (!await Restart(name))
                return false;
        }

        failures += processes.Values.Sum(process => process.Failures);
        Console.WriteLine($"  {failures} writes or recoveries failed.");
        return failures == 0;
    }

    private async Task<string> Leader() => (await _journal.Status()).Leader!;

    /// <summary>Removes a node from the cluster, and waits until every wallet has acknowledged deposits on the other nodes.</summary>
    private Task<bool> Down(string name)
    {
        var before = _customers.Receipts;
        _cluster.Down(node.AddressOf(name));
        return Until(() => before.Zip(_customers.Receipts).All(wallet => wallet.Second.Node != name && wallet.Second != wallet.First));
    }

    private async Task<bool> Restart(string name)
    {
        await Until(() => _cluster.State.Members.All(member => member.Address != node.AddressOf(name)));
        processes[name].Dispose();
        processes[name] = new NodeProcess(name);
        return await AllReady();
    }

    /// <summary>Waits until all nodes are up, and all members of the journal have caught up with its leader.</summary>
    private async Task<bool> AllReady()
    {
        if (!await Until(() => _cluster.State.Members.Count(member => member.Status == MemberStatus.Up) > Node.Members.Length))
            return false;
        var commitIndex = (await _journal.Status()).CommitIndex;
        return await Until(async () =>
        {
            var members = await Task.WhenAll((await _journal.Status()).Members.Select(member => _journal.StatusOf(member)));
            return members.Length > 0 && members.All(status => !string.IsNullOrEmpty(status.Leader) && status.AppliedIndex >= commitIndex);
        });
    }
}
