using System.Diagnostics;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Hosting.Tests.ExistingCluster;

/// <summary>
/// Runs an application with Cluster.Sharding, a singleton, distributed pub-sub and a persistence query twice, side by side: as it is, and
/// with a replicated actor and a region. Both go through the same faults, and must have the same results.
/// </summary>
[Trait("Category", "Slow")]
#pragma warning disable CA1001 // xUnit calls DisposeAsync through IAsyncLifetime.
public sealed class OrdinaryApplicationTests(ITestOutputHelper output) : IAsyncLifetime
#pragma warning restore CA1001
{
    // It outlasts a heartbeat pause of 10 s in Akka.Remote, and ends before the resolver decides.
    private static readonly TimeSpan ShortPartition = TimeSpan.FromSeconds(14);

    // The majority of each group, but only half of the cluster. The resolver keeps the other half, which has the lowest address.
    private static readonly int[] CutOff = [2, 3];

    private readonly Shop _plain = new(hasGroups: false);
    private readonly Shop _extended = new(hasGroups: true);
    private readonly List<string> _items = [];

    [PostgreSqlFact]
    public async Task Application_has_the_same_results_with_and_without_a_replicated_actor_and_a_region()
    {
        await StartWithLateSeed();
        await LetNodeLeave();
        await PartitionBriefly();
        await RestartDownedNodesDuringPartition();
        await RestartDatabase();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var shop in (Shop[])[_plain, _extended])
            output.WriteLine($"{(shop.HasGroups ? "With" : "Without")} groups:\n{string.Join('\n', shop.Notes)}");
        await InBoth(static shop => shop.DisposeAsync().AsTask());
    }

    private async Task StartWithLateSeed()
    {
        await InBoth(static shop => shop.Start(ShopNode.Workers));
        await ExpectNoCluster(ShopNode.Workers);
        await InBoth(static async shop =>
        {
            await shop.Start(ShopNode.FrontEnd);
            await shop.UntilOneCluster();
            await Task.WhenAll(Shop.Carts.Select(cart => shop.Add(cart, "first")));
        });
        _items.Add("first");
        await CompareResults("seed");
    }

    private async Task LetNodeLeave()
    {
        await InBoth(static async shop =>
        {
            var oldest = ShopNode.Workers.MinBy(node => shop[node].Cluster.SelfMember, Akka.Cluster.Member.AgeOrdering);
            await Task.WhenAll(shop[oldest].Leave(), shop.Add(Shop.Carts[0], "leave"));
            await shop.UntilAllRun();
            await shop.Start(oldest);
        });
        await CompareResults("leave");
    }

    private async Task PartitionBriefly()
    {
        await Expect("0 lost, 0 lost, 0 lost", static async shop =>
        {
            shop.Network.CutOff(CutOff);
            var sent = 0;
            var start = Stopwatch.GetTimestamp();
            await Polling.Until("the partition is over", () =>
            {
                shop.Publish(++sent);
                return Stopwatch.GetElapsedTime(start) > ShortPartition;
            });
            shop.Network.Heal();
            await shop.PublishToAll("healed");
            return string.Join(", ", ShopNode.Workers.Select(node =>
                $"{sent - shop.Activity.Received.Count(one => one.Node == node && one.Message is int)} lost"));
        });
        await CompareResults("partition");
    }

    private async Task RestartDownedNodesDuringPartition()
    {
        await InBoth(static async shop =>
        {
            shop.Network.CutOff(CutOff);
            await Polling.Until("two nodes have been downed", () => CutOff.All(node => shop[node].System.WhenTerminated.IsCompleted));
            await shop.Start(CutOff);
            await shop.UntilAllRun();
        });
        await ExpectNoCluster(CutOff);
        _plain.Network.Heal();
        _extended.Network.Heal();
        await CompareResults("downing");
    }

    private async Task RestartDatabase()
    {
        await InBoth(static async shop =>
        {
            shop.Database.Stop();
            var earlier = shop.Notes.Count();
            var added = shop.Add(Shop.Carts[0], "database");
            var deposited = shop.HasGroups ? shop.DepositInGroups(node: 1, "database") : Task.CompletedTask;
            await Polling.Until("the cart has failed", () => HasLogged($"persistenceId [{Shop.Carts[0]}]"));
            await Polling.Until("the replicated actor has failed", () => !shop.HasGroups || HasLogged("Group accounts, member"));
            shop.Database.Start();
            await Task.WhenAll(added, deposited);

            bool HasLogged(string text) => shop.Notes.Skip(earlier).Any(note => note.Contains(text, StringComparison.OrdinalIgnoreCase));
        });
        await CompareResults("database");
    }

    /// <summary>Waits until nodes that cannot reach their seed node have had the chance to form a cluster through their group.</summary>
    private async Task ExpectNoCluster(IReadOnlyList<int> nodes)
    {
        await Polling.Until(
            "the members have decided how to join", () => nodes.All(node => _extended[node].AwaitsSeedNodes || _extended[node].HasJoined));
        await Expect("0 have joined", shop => Task.FromResult($"{nodes.Count(node => shop[node].HasJoined)} have joined"));
    }

    /// <summary>Uses every part of the application after a fault, and checks that the groups serve too.</summary>
    private async Task CompareResults(string fault)
    {
        _items.Add(fault);
        var events = _items.Select(static (item, i) => $"{Shop.Carts[0]}/{i + 1}/{item}")
            .Concat(Shop.Carts.Skip(1).Select(static cart => $"{cart}/1/first"));
        await Expect($"cart: {string.Join(' ', _items)}; singleton: {fault}; events: {string.Join(' ', events)}", async shop =>
        {
            await shop.UntilOneCluster();
            await shop.UntilAllRun();
            await shop.PublishToAll(fault);
            var cart = await shop.Add(Shop.Carts[0], fault);
            return $"cart: {cart}; singleton: {await shop.AskSingleton(fault)}; events: {await shop.QueryEvents()}";
        });
        Assert.All(await _extended.DepositInGroups(node: 1, fault), balance => Assert.Equal(_items.Count - 1, balance.Value));
        _extended.Note($"The results after \"{fault}\" are equal.");
    }

    private async Task Expect(string expected, Func<Shop, Task<string>> observe)
    {
        var results = await Task.WhenAll(Task.Run(() => observe(_plain)), Task.Run(() => observe(_extended)));
        Assert.True(
            results[0] == expected && results[1] == expected,
            $"Expected: {expected}\nWithout groups: {results[0]}\nWith groups: {results[1]}");
    }

    private Task InBoth(Func<Shop, Task> step) => Task.WhenAll(Task.Run(() => step(_plain)), Task.Run(() => step(_extended)));
}
