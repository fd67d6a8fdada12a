using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A simulated region of wallets with three nodes and one shard.</summary>
internal sealed class WalletRegion
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private readonly SimulatedWorld _world;

    public WalletRegion(SimulatedWorld world, string settings = "", Props? aggregate = null)
        : this(world, new SimulatedRegion(world, 3, $"shards = 1\ngroup.max-inflight-batches = 16\n{settings}"), aggregate)
    {
    }

    public WalletRegion(SimulatedWorld world, SimulatedRegion region, Props? aggregate = null)
    {
        _world = world;
        region.Aggregate = aggregate ?? Release.Props;
        Region = region.StartAll();
    }

    public SimulatedRegion Region { get; }

    /// <summary>The release of the nodes that are started from now on.</summary>
    public WalletRelease Release { get; private set; } = new();

    public string Leader
    {
        get
        {
            for (var end = _world.Now + Timeout; _world.Now < end; _world.RunFor(TimeSpan.FromMilliseconds(100)))
            {
                if (Region.Refs.Select(at => Region.StatusOf(1, at.Node)).Where(static status => status.Role == "Leader")
                    .MaxBy(static status => status.Term) is { } leader)
                    return leader.Node;
            }

            throw new TimeoutException("The shard has no leader.");
        }
    }

    public string Follower => Region.Nodes.Except([Leader]).First();

    /// <summary>Restarts some nodes at once, or all of them, with another release.</summary>
    public void Deploy(WalletRelease release, params string[] nodes)
    {
        (Release, Region.Aggregate) = (release, release.Props);
        var restarted = nodes.Length == 0 ? [.. Region.Nodes] : nodes.ToList();
        restarted.ForEach(Region.Kill);
        restarted.ForEach(node => Region.Start(node));
        _world.RunFor(TimeSpan.FromSeconds(10));
    }

    public void MakeLeader(string node)
    {
        while (Leader != node)
            _world.RunUntil(Smr.Get(_world[node].System).Client("orders.1").TransferLeadership(node), Timeout);
        _world.RunFor(TimeSpan.FromSeconds(1));
    }

    /// <summary>Sends a message without running the simulation. A failure is returned as its exception.</summary>
    public Task<object> Send(string id, object message, string node)
    {
        var reply = new TaskCompletionSource<object>();
        Region.Tell(node, new ShardingEnvelope(id, message), answer =>
            reply.SetResult(answer is Status.Failure failure ? failure.Cause : answer));
        return reply.Task;
    }

    public object Await(Task<object> reply) => _world.RunUntil(reply, Timeout);

    /// <summary>Asserts that every running replica has applied exactly these payments.</summary>
    public void AssertPayments(string id, params int[] expected)
    {
        _world.RunFor(TimeSpan.FromSeconds(1));
        foreach (var (node, _) in Region.Refs)
            Assert.Equal(expected, Region.Ask<int[]>(id, new SmrQuery(new GetPayments(), ReadConsistency.Local), node));
    }

    public void AssertHealthy() => Assert.All(Region.Refs, at => Assert.Null(Region.StatusOf(1, at.Node).Fault));
}
