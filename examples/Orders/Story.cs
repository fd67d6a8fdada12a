using System.Diagnostics;
using System.Globalization;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Placement;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace Orders;

/// <summary>
/// Runs the five steps of the example. After each step, the books are compared with the replies that the customers received.
/// </summary>
internal sealed class Story(IReadOnlyList<int> ports, string folder, int total)
{
    private const int Steps = 5;

    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Deletes the data of the previous run, and runs all steps.</summary>
    /// <returns>True if the books matched after every step.</returns>
    public async Task<bool> Run()
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);

        var nodes = Enumerable.Range(1, 3).Select(number => $"n{number}").ToDictionary(name => name, NodeProcess.Start);
        var (system, orders) = Node.StartShop(ports);
        using var books = new Books(Path.Combine(folder, "books.db"));
        var reading = Smr.Get(system).AggregateEvents(Node.Region, books.Offsets)
            .GroupedWithin(1000, TimeSpan.FromMilliseconds(100))
            .RunForeach(books.Apply, system.Materializer());
        var customers = new Customers(orders);
        try
        {
            await Smr.Get(system).WaitUntilServing();
            return await RunStep(1, "three nodes", () => Task.CompletedTask)
                && await RunStep(2, "n2 is killed", () => nodes["n2"].Kill())
                && await RunStep(3, "n2 is back, and n4 joins", () =>
                {
                    nodes["n2"] = NodeProcess.Start("n2");
                    nodes["n4"] = NodeProcess.Start("n4");
                    return Task.CompletedTask;
                })
                && await RunStep(4, "n1 leaves permanently", async () =>
                {
                    await Drain("n1", Smr.Get(system).Region(Node.Region));
                    await nodes["n1"].Leave();
                })
                && await RunStep(5, "a shard splits, and two merge", async () =>
                {
                    var region = Smr.Get(system).Region(Node.Region);
                    await Reshape(region, () => region.Split(1), plan => plan.Slices.Distinct().Count() > Node.Shards);
                    await Reshape(region, () => region.Merge(2, into: 3), plan => !plan.Slices.Contains(2));
                });
        }
        finally
        {
            await system.Terminate();
            foreach (var node in nodes.Values)
                node.Dispose();
        }

        // Moves a node's replicas to other nodes before the node leaves.
        static async Task Drain(string node, RegionClient region)
        {
            while (await region.Drain(node) is not { IsDone: true, Value: { } plan }
                || plan.Groups.Any(group => group.Members.Contains(node)))
                await Task.Delay(100);
        }

        // Shards split and merge automatically, based on size and load. These shards are too small for that, so it is requested explicitly.
        static async Task Reshape(RegionClient region, Func<Task> request, Predicate<RegionPlan> isDone)
        {
            while (true)
            {
                if (await region.Plan() is { IsDone: true, Value: { Handovers: [] } plan })
                {
                    if (isDone(plan))
                        return;
                    await request();
                }

                await Task.Delay(100);
            }
        }

        // The books lag slightly. If they stop changing while they are wrong, they will stay wrong.
        async Task<bool> BooksMatch((long Orders, long Cents) totals)
        {
            var (last, changedAt) = (books.Totals, Stopwatch.GetTimestamp());
            while (last != totals && !reading.IsCompleted && Stopwatch.GetElapsedTime(changedAt) < StallTimeout)
            {
                await Task.Delay(20);
                if (books.Totals is var now && now != last)
                    (last, changedAt) = (now, Stopwatch.GetTimestamp());
            }

            return last == totals;
        }

        async Task<bool> RunStep(int number, string title, Func<Task> action)
        {
            var ordering = customers.OrderUntil(total * number / Steps);
            await Task.WhenAll(ordering, action());
            var isRight = await BooksMatch((customers.Count, customers.Cents));
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{title}: {customers.Count} orders, {customers.Cents / 100m} in total; the books "
                + $"{(isRight ? "match" : $"differ: {books.Totals}")}. Longest time without a reply: "
                + $"{customers.MaxReplyGap.TotalSeconds:0.0} s"));
            return isRight;
        }
    }
}
