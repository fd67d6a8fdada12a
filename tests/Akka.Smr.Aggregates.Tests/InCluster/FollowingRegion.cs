using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.InCluster.ClusterWorld;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>A region on folders that follows a simulated cluster. The node "web" has only a proxy, and writes all the time.</summary>
internal sealed class FollowingRegion : IDisposable
{
    private const string Web = "web";
    private const int Aggregates = 8;

    private readonly SimulatedWorld _world;
    private readonly TemporaryFolder _backups = new();
    private readonly string _settings;
    private readonly IActorRef _proxy;
    private readonly List<Task<int>> _writes = [];
    private TimeSpan _slowest;
    private bool _isWriting = true;

    /// <summary>Bootstraps the region on n1, n2 and n3, with the default intervals.</summary>
    public FollowingRegion(SimulatedWorld world, string more = "")
        : this(world, more, static region => region.Add("n1", "n2", "n3").AwaitMembers("n1", "n2", "n3"))
    {
    }

    /// <summary>Bootstraps the region on the nodes that a function adds.</summary>
    public FollowingRegion(SimulatedWorld world, string more, Action<FollowingRegion> addNodes)
    {
        _world = world;
        Cluster = new ClusterWorld(world);
        _settings = $$"""
            akka.loglevel = WARNING
            akka.smr.regions.{{Region}} {
              role = data
              shards = 2
              beacon-interval = 5 s
              moves-at-once = 1
              group { follow-cluster = on, backup.directory = "{{_backups.Path.Replace('\\', '/')}}" }
              {{more}}
            }

            """;
        _proxy = Smr.Get(Cluster.AddPlain(Web, _settings)).StartAggregatesProxy(Region);
        addNodes(this);
        Until(static plan => plan.Shards.All(static shard => shard.IsBootstrapped));
        Write();
    }

    public ClusterWorld Cluster { get; }

    public string BackupDirectory => _backups.Path;

    /// <summary>The plan as group 0 has it.</summary>
    public RegionPlan Plan => Cluster.Await(Cluster[Web].Region(Region).Plan()).Value ?? new RegionPlan();

    /// <summary>Adds nodes with empty folders.</summary>
    public void Start(params string[] nodes)
    {
        foreach (var node in nodes)
            Smr.Get(Cluster.AddPlain(node, _settings + "akka.cluster.roles = [data]")).StartAggregates(Region, Props.Create<Ledger>());
    }

    /// <summary>Adds nodes with empty folders, and waits until the plan lists them.</summary>
    public FollowingRegion Add(params string[] nodes)
    {
        Start(nodes);
        _world.RunUntil(() => nodes.All(node => RegionExtension.Find(_world[node].System, Region)!.Plan.Find(node) is not null), Long);
        return this;
    }

    /// <summary>Starts a node again with its folder, and with further settings of the region.</summary>
    public void Restart(string node, string more = "", bool wiped = false)
    {
        _world[node].Reconfigure(ConfigurationFactory.ParseString(more));
        Smr.Get(_world[node].Restart(wiped)).StartAggregates(Region, Props.Create<Ledger>());
        Cluster.ClusterOf(node).Join(Cluster.ClusterOf(Web).SelfAddress);
    }

    /// <summary>Shuts nodes down at the same time, and checks that the plan has dropped them by then.</summary>
    public void Leave(params string[] nodes)
    {
        _world.RunUntil(Task.WhenAll(nodes.Select(node => _world[node].Leave())), Long);
        Assert.Empty(Plan.Nodes.Select(static node => node.Name).Intersect(nodes));
    }

    /// <summary>Lets the cluster remove a node.</summary>
    public void Down(string node) => Cluster.ClusterOf(Web).Down(Address.Parse(SimulatedGroup.AddressOf(node)));

    /// <summary>Waits until the plan has just these nodes, and each group has as many of them as it can.</summary>
    public void AwaitMembers(params string[] nodes) => Until(plan =>
        plan is { IsFounded: true, IsMoving: false } && plan.Nodes.Select(static node => node.Name).Order().SequenceEqual(nodes.Order())
        && plan.Groups.All(group => group.Members.Count == Math.Min(3, nodes.Length)));

    public void Until(Predicate<RegionPlan> condition)
    {
        for (var end = _world.Now + Long; Plan is var plan && !condition(plan); _world.RunFor(TimeSpan.FromMilliseconds(250)))
            Assert.True(_world.Now < end, $"The plan stays at {Describe(plan)}.");
    }

    public void StopWriting()
    {
        _isWriting = false;
        _world.RunUntil(() => _writes.TrueForAll(static write => write.IsCompleted), Long);
    }

    /// <summary>Checks that every acknowledged command was applied. In an orderly rollout, no call may have failed or waited.</summary>
    public void Verify(bool isOrderly)
    {
        StopWriting();
        var stored = Enumerable.Range(0, Aggregates).SelectMany(id => Cluster.Await(Ask<History>(id, new GetHistory())).Numbers).ToList();
        Assert.Empty(Enumerable.Range(0, _writes.Count).Where(number => _writes[number].IsCompletedSuccessfully).Except(stored));
        Assert.Distinct(stored);
        if (!isOrderly)
            return;
        Assert.Empty(_writes.Select(static write => write.Exception?.Message).OfType<string>());
        Assert.InRange(_slowest, TimeSpan.Zero, TimeSpan.FromSeconds(3));
    }

    public void Dispose() => _backups.Dispose();

    private static string Describe(RegionPlan plan) => string.Join("; ", plan.Nodes.Select(static node => node.Name)
        .Concat(plan.Groups.Select(static one => $"{one.Number} on {string.Join(',', one.Members)} +{one.Joining} -{one.Leaving}")));

    private Task<T> Ask<T>(int id, object message) =>
        _proxy.AskWithoutTimeout<T>(_world[Web].System, new ShardingEnvelope($"a{id}", message));

    private void Write()
    {
        if (!_isWriting)
            return;
        _writes.Add(Write(_writes.Count));
        _world.After(TimeSpan.FromMilliseconds(400), "write", Write);
    }

    private async Task<int> Write(int number)
    {
        var start = _world.Now;
        var count = await Ask<int>(number % Aggregates, new Add(number)).ConfigureAwait(false);
        _slowest = _world.Now - start > _slowest ? _world.Now - start : _slowest;
        return count;
    }
}
