using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Coordination.Tests.Nemesis;
using Akka.Smr.Observability;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Serializability;

/// <summary>
/// Two regions on four simulated nodes, a fifth node with only their proxies, and the nemesis that splits, merges and moves their shards.
/// </summary>
internal sealed class TwoRegions
{
    /// <summary>The node without replicas. It can fail at any point of a transaction without costing a shard its leader.</summary>
    public const string Client = "n5";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    /// <summary>The regions' names. The first is that of <see cref="Nodes"/>.</summary>
    public static readonly string[] Names = ["orders", "archive"];

    private readonly SimulatedWorld _world;
    private readonly SeededRandom _random;
    private readonly NemesisFaultInjector _faults;
    private readonly List<string> _replicaFaults = [];
    private readonly HashSet<string> _layouts = [];

    /// <summary>Starts the nodes, and waits until both regions have bootstrapped, and have moved to disk if they should.</summary>
    public TwoRegions(SimulatedWorld world, Props aggregate, bool isOnDisk)
    {
        (_world, _random) = (world, world.RandomOf("two regions"));
        var settings = $$"""
            shards = 2, beacon-interval = 1 s, away-after = 4 s, replace-after = 1 h, erase-after = 2 s
            awake-aggregates = {{_random.Pick([1, 1000])}}
            transactions.lock-timeout = {{_random.Pick([300, 1000, 3000])}} ms
            group { max-command-bytes = 16000, digest-interval-entries = 100, raft { snapshot-after-entries = 100, trailing-entries = 20 } }
            state = {{(isOnDisk ? "disk" : "memory")}}
            """;
        var members = string.Join(", ", Enumerable.Range(1, 3).Select(static node => $"\"n{node}=akka.tcp://sim@n{node}:2552\""));
        Nodes = new SimulatedRegion(world, nodes: 5, settings, $"akka.smr.regions.{Names[1]} {{\nmembers = [{members}]\n{settings}\n}}")
        {
            Aggregate = aggregate,
            OnStart = system => Smr.Get(system).StartAggregates(Names[1], aggregate),
            Observer = OnEvent,
        };
        _faults = new NemesisFaultInjector(world, node => Start(node.Name), () => _random.Pick(Nodes.Nodes));
        world[Client].Reconfigure(ConfigurationFactory.ParseString(
            string.Join('\n', Names.Select(static name => $"akka.smr.regions.{name}.group.request-timeout = 1 s"))));
        foreach (var node in Nodes.Nodes)
            Start(node);
        Until("both regions have started", () => Names.All(name => PlanOf(name).IsFounded));
        if (isOnDisk)
            Until("all shards are on disk", () => Names.All(IsOnDisk));
    }

    public SimulatedRegion Nodes { get; }

    /// <summary>The number of different assignments of slices to shards that were seen, in both regions together.</summary>
    public int Layouts => _layouts.Count;

    /// <summary>Starts a split, a move or a merge in each region, and injects faults while they run. Then heals all faults.</summary>
    public void RunNemesisRound(int round)
    {
        // The longer a commit takes, the more transactions overlap.
        _world.Network.All.Delay(Latency.LongTail(TimeSpan.FromMilliseconds(_random.Pick([1, 3, 10])), TimeSpan.FromMilliseconds(3)));
        foreach (var (offset, name) in Names.Index())
            Reshape(name, round + (2 * offset));
        for (var strike = 0; strike < 3; strike++)
        {
            _world.RunFor(_faults.NextInterval() / (strike == 0 ? 4 : 2));
            _faults.InjectFault();
            if (_random.Chance(0.25))
                _random.Pick(_world.Nodes).Clock.Jump(_random.Next(TimeSpan.FromSeconds(-20), TimeSpan.FromSeconds(20)));
        }

        _world.RunFor(_faults.NextInterval());
        if (_random.Chance(0.2))
            _world.Nodes.Where(static node => node.State != NodeState.Down).ToList().ForEach(static node => node.Crash());
        _faults.Heal();
        _world.RunFor(_faults.NextInterval());
        AssertNoReplicaFault();
    }

    /// <summary>Cuts the client's power before it sends its next message, and restarts it shortly afterwards.</summary>
    public void CrashClient() => _world.After(TimeSpan.Zero, "client crashes", () =>
    {
        if (_world[Client].State != NodeState.Running)
            return;
        _world[Client].Crash();
        _world.After(TimeSpan.FromMilliseconds(300), "client restarts", () =>
        {
            if (_world[Client].State == NodeState.Down)
                Start(Client);
        });
    });

    /// <summary>Soon blocks all messages to the client for longer than its request timeout. Its own messages still arrive.</summary>
    public void BlockRepliesToClient() => _world.After(_random.Next(TimeSpan.Zero, TimeSpan.FromMilliseconds(40)), "replies stop", () =>
    {
        var links = Nodes.Nodes.Where(static node => node != Client).Select(node => _world.Network.OneWay(node, Client)).ToList();
        links.ForEach(static link => link.Partition());
        _world.After(TimeSpan.FromMilliseconds(1300), "replies continue", () => links.ForEach(static link => link.Heal()));
    });

    /// <summary>Waits until nothing moves and no lock or commit record is left, and checks that all replicas are healthy.</summary>
    public void Settle()
    {
        Until("no shard moves", () => Names.All(name => !PlanOf(name).IsMoving));
        foreach (var name in Names)
        {
            TransactionReport? report = null;
            Until(
                $"{name} has no open transaction",
                () => IsEmpty(report = Ask(name, static region => region.GetTransactions())),
                () => $"{report} {string.Join(", ", report!.Open)}");
        }

        AssertNoReplicaFault();

        static bool IsEmpty(TransactionReport report) => report is { Locks: 0, Commits: 0, StaleShards: [], UnreachableShards: [] };
    }

    /// <summary>Runs the simulation until a condition is true. Nodes that Akka.Remote has quarantined are restarted meanwhile.</summary>
    public void Until(string expected, Func<bool> isTrue, Func<string>? describe = null)
    {
        for (var end = _world.Now + TimeSpan.FromMinutes(3); !isTrue(); _world.RunFor(TimeSpan.FromMilliseconds(500)))
        {
            AssertNoReplicaFault();
            if (_world.Now > end)
                Assert.Fail($"Seed {_world.Seed}: not so at {_world.Now}: {expected}. {describe?.Invoke()}");
            Nodes.RunAdmin(static region => region.Plan());
        }
    }

    /// <summary>Repeats a call on the first running node until it is done.</summary>
    public TransactionResult Retry(Func<Smr, Task<TransactionResult>> call)
    {
        TransactionResult? result = null;
        Until("a call is done", () => (result = _world.RunUntil(call(First), Long)).IsDone, () => $"{result}");
        return result!;
    }

    private Smr First => Smr.Get(_world[Nodes.Refs[0].Node].System);

    private void Start(string node)
    {
        if (node != Client)
        {
            Nodes.Start(node);
            return;
        }

        Nodes.StartProxy(node);
        Smr.Get(_world[node].System).StartAggregatesProxy(Names[1]);
    }

    private T Ask<T>(string name, Func<RegionClient, Task<SmrResult<T>>> call) => Nodes.RunAdmin(_ => call(First.Region(name)));

    private RegionPlan PlanOf(string name)
    {
        var plan = Ask(name, static region => region.Plan());
        if (plan.IsFounded)
            _layouts.Add($"{name} {string.Join(',', plan.Slices)}");
        return plan;
    }

    private bool IsOnDisk(string name)
    {
        var (plan, groups) = (PlanOf(name), RegionExtension.Of(First.System).GroupsOf(name));
        return plan.Slices.Distinct().All(shard =>
            _world.RunUntil(groups.ClientOf(shard, plan).Query<DiskStatus>(new GetDiskStatus()), Long).Value?.IsOnDisk == true);
    }

    private void Reshape(string name, int turn)
    {
        var plan = PlanOf(name);
        var (shard, admin) = (plan.Find(_random.Pick(plan.Slices))!, First.Region(name));
        var others = plan.Groups.Skip(1).Where(group => group != shard).ToList();
        _ = (turn % 3) switch
        {
            1 => admin.Move(shard.Number, _random.Pick(shard.Members), Nodes.Nodes.Except(shard.Members).FirstOrDefault("n1")),
            2 when others.Count > 0 => admin.Merge(shard.Number, _random.Pick(others).Number),
            _ => admin.Split(shard.Number),
        };
    }

    private void OnEvent(string node, SmrEvent published)
    {
        if (published is SmrDiverged
            or SmrReplicaFaulted { Kind: not (ReplicaFault.DiskFault or ReplicaFault.Quarantined or ReplicaFault.NotAMember) })
            _replicaFaults.Add($"{node} at {_world.Now}: {published}");
    }

    private void AssertNoReplicaFault() => Assert.True(_replicaFaults.Count == 0, string.Join('\n', _replicaFaults));
}
