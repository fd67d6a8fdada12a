using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Smr.Aggregates.Tests.Observability;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.InCluster;

/// <summary>A simulated Akka.Cluster whose nodes run a group and a region. The oldest nodes bootstrap both.</summary>
/// <param name="world">The world.</param>
/// <param name="size">The value of <c>bootstrap-expect</c> and <c>expect-nodes</c>.</param>
internal sealed class ClusterWorld(SimulatedWorld world, int size = 3)
{
    public const string Group = "sums";
    public const string Region = "orders";

    public static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    public Smr this[string node] => Smr.Get(world[node].System);

    public Cluster.Cluster ClusterOf(string node) => Cluster.Cluster.Get(world[node].System);

    /// <summary>Starts a node without Akka.Smr, and waits until it is up in the cluster.</summary>
    public ActorSystem AddPlain(string node, string more = "")
    {
        var seed = world.Nodes.LastOrDefault(static other => other.State == NodeState.Running)?.Name ?? node;
        world.AddNode(node, ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = INFO
              actor.provider = cluster
              cluster { downing-provider-class = "", log-info = off, roles = [{{node}}] }
              smr {
                node-name = {{node}}
                random-seed = "{{world.Seed}}"
                groups.{{Group}}.bootstrap-expect = {{size}}
                regions.{{Region}} { expect-nodes = {{size}}, replicas = {{size}}, shards = 1, beacon-interval = 1 s }
              }
            }
            {{more}}
            """).WithFallback(SimulatedGroup.NodeSettings).WithFallback(ClusterSingleton.DefaultConfig()));
        var system = world[node].Start();
        ClusterOf(node).Join(Address.Parse(SimulatedGroup.AddressOf(seed)));
        world.RunUntil(() => ClusterOf(node).SelfMember.Status == MemberStatus.Up, Long);
        return system;
    }

    /// <summary>Adds nodes with empty storage, which run the group and the region.</summary>
    public ClusterWorld Add(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            AddPlain(node);
            StartGroups(node);
        }

        return this;
    }

    public void StartGroups(string node)
    {
        this[node].Start(Group, Props.Create<GroupLogTests.Sum>());
        this[node].StartAggregates(Region, Props.Create<Ledger>());
    }

    public T Await<T>(Task<T> task) => world.RunUntil(task, Long);

    public void Leave(string node) => world.RunUntil(world[node].Leave(), Long);

    public SmrResult<int> Increase(string node) => Await(this[node].Client(Group).Execute<int>(new GroupLogTests.Increase()));

    public TransactionResult Transact(string node) =>
        Await(this[node].Transaction().Execute(Region, "ann", new Add(1)).Execute(Region, "bob", new Add(1)).Commit());

    /// <summary>Waits for the bootstrap, and then sends a command to the group and a transaction to the region.</summary>
    public ClusterWorld Use(string node)
    {
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Null(Increase(node).Detail);
        Assert.True(Transact(node).IsDone);
        return this;
    }
}
