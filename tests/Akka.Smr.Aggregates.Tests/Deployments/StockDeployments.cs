using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;

namespace Akka.Smr.Aggregates.Tests.Deployments;

/// <summary>Restarts the nodes of a region with other command handlers, types and settings.</summary>
internal sealed class StockDeployments(SimulatedWorld world, SimulatedRegion region, StockRelease first)
{
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    private readonly SeededRandom _random = world.RandomOf("deployments");

    public StockRelease Current { get; private set; } = first;

    /// <summary>Deploys the next release, one node at a time or all at once. Sometimes it is rolled back halfway.</summary>
    /// <param name="changesHandlers">False while the region replicates commands.</param>
    /// <param name="betweenNodes">Called after each restart.</param>
    public void Deploy(bool changesHandlers, Action betweenNodes)
    {
        var previous = Current;
        var next = previous with { Number = previous.Number + 1 };
        if (changesHandlers)
            next = next with { Limit = 75 + _random.Next(30), Fee = _random.Next(5), Entropy = world.RandomOf($"release {next.Number}") };

        // A new event type or version cannot be rolled back once it is in use.
        var changesTypes = changesHandlers && !previous.IsSecondVersion && _random.Chance(0.6);
        if (changesTypes)
            next = next with { HasRebookings = true, IsSecondVersion = previous.HasRebookings };

        var nodes = region.Nodes.OrderBy(_ => _random.NextUInt64()).ToArray();
        var (settings, atOnce) = (NextSettings(), _random.Chance(0.3) ? nodes.Length : 1);
        if (!changesTypes && _random.Chance(0.4))
        {
            Restart(nodes[..(1 + _random.Next(2))], next, settings);
            next = previous;
        }

        foreach (var restarted in nodes.Chunk(atOnce))
        {
            Restart(restarted, next, settings);
            betweenNodes();
        }
    }

    private void Restart(string[] names, StockRelease release, Config settings)
    {
        var nodes = names.Select(name => world[name]).ToList();
        var way = _random.Next(3);
        if (way == 0)
        {
            foreach (var node in nodes.Where(static node => node.State == NodeState.Running))
                _ = node.Leave();
            var deadline = world.Now + ShutdownTimeout;
            while (world.Now < deadline && nodes.Exists(static node => node.State == NodeState.Running))
                world.RunFor(TimeSpan.FromMilliseconds(50));
        }

        nodes.ForEach(way == 1 ? static node => node.Crash() : static node => node.Kill());
        world.RunFor(_random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(500)));
        (Current, region.Aggregate) = (release, release.Props);
        foreach (var node in nodes)
        {
            node.Reconfigure(settings);
            region.Start(node.Name);
        }
    }

    private Config NextSettings() => ConfigurationFactory.ParseString($$"""
        akka.smr.regions.orders {
          awake-aggregates = {{_random.Pick([1, 1000])}}
          group {
            max-command-bytes = {{_random.Pick([4000, 8000])}}
            max-inflight-batches = {{_random.Pick([1, 2, 16])}}
            command-async-timeout = {{_random.Pick([40, 500, 2000])}} ms
            raft.max-append-entries = {{_random.Pick([2, 256])}}
            raft.max-uncommitted-bytes = {{_random.Pick([65536, 1 << 20])}}
            raft.snapshot-after-entries = {{_random.Pick([40, 150, 5000])}}
          }
        }
        """);
}
