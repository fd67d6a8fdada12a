using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Runs the nodes of a region in this process, on loopback ports. Their storage is in memory and is lost when they stop.</summary>
internal sealed class RegionNodes : IAsyncDisposable
{
    public const string Region = "orders";

    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private readonly int[] _ports;
    private readonly int _initialNodes;
    private readonly string _more;
    private readonly Dictionary<string, ActorSystem> _systems = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IActorRef> _refs = new(StringComparer.Ordinal);

    /// <param name="initialNodes">The number of nodes that bootstrap the region: n1, n2 and so on.</param>
    /// <param name="later">The number of additional nodes to reserve ports for.</param>
    /// <param name="more">Additional HOCON for the region's section.</param>
    public RegionNodes(int initialNodes, int later = 0, string more = "") =>
        (_initialNodes, _ports, _more) = (initialNodes, FreePorts.Take(initialNodes + later), more);

    public Props Aggregate { get; init; } = Props.Create<Ledger>();

    public IActorRef this[string node] => _refs[node];

    public ActorSystem System(string node) => _systems[node];

    /// <summary>Starts the nodes that bootstrap the region.</summary>
    public RegionNodes StartInitialNodes()
    {
        for (var number = 1; number <= _initialNodes; number++)
            Start($"n{number}");
        return this;
    }

    public IActorRef Start(string node, string zone = "")
    {
        var system = _systems[node] = ActorSystem.Create("shop", ConfigurationOf(node, zone));
        return _refs[node] = Smr.Get(system).StartAggregates(Region, Aggregate);
    }

    public IActorRef StartProxy(string node)
    {
        var system = _systems[node] = ActorSystem.Create("shop", ConfigurationOf(node, ""));
        return _refs[node] = Smr.Get(system).StartAggregatesProxy(Region);
    }

    public Task<T> Ask<T>(string node, string id, object message) => this[node].Ask<T>(new ShardingEnvelope(id, message), DefaultTimeout);

    /// <summary>Queries the plan from the coordinator group through the given node.</summary>
    public async Task<RegionPlan> Plan(string node)
    {
        var update = await Smr.Get(System(node)).Client($"{Region}.0").Query<PlanUpdate>(new GetPlan(-1));
        return update.Value?.Plan ?? new RegionPlan();
    }

    /// <summary>Waits until the plan satisfies the predicate.</summary>
    public async Task<RegionPlan> Until(string node, Predicate<RegionPlan> isRight) =>
        (await Polling.Until(
            "the plan is right", async () => new Seen(await Plan(node)), seen => isRight(seen.Plan), DefaultTimeout)).Plan;

    public Task Kill(string node) => _systems.Remove(node, out var system) ? system.Terminate() : Task.CompletedTask;

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Keys.ToList().Select(Kill));

    private Config ConfigurationOf(string node, string zone) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{Environment.GetEnvironmentVariable("SMR_LOG") ?? "OFF"}}
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[int.Parse(node[1..]) - 1]}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          persistence {
            journal.plugin = akka.persistence.journal.inmem
            snapshot-store.plugin = akka.persistence.snapshot-store.inmem
          }
          smr {
            node-name = {{node}}
            regions.{{Region}} {
              members = [{{string.Join(", ", Enumerable.Range(1, _initialNodes).Select(number => $"\"n{number}=akka.tcp://shop@127.0.0.1:{_ports[number - 1]}\""))}}]
              zone = "{{zone}}"
              shards = 4
              beacon-interval = 200 ms
              away-after = 2 s
              replace-after = 4 s
              erase-after = 1 s
              group { allow-volatile-journal = on, request-timeout = 20 s }
              {{_more}}
            }
          }
        }
        """).WithFallback(SmrDefaults.Config);

    private sealed record Seen(RegionPlan Plan)
    {
        public override string ToString() => $"{string.Join("; ", Plan.Groups)}, with {string.Join("; ", Plan.Nodes)}";
    }
}
