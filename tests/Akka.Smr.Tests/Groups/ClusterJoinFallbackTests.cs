using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Node;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that, if no cluster forms, the nodes of a group form one through its leader and never form a second one.</summary>
public class ClusterJoinFallbackTests : ClusterNodes
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    [Fact]
    [Hazard(53)]
    public async Task Nodes_without_a_seed_node_join_through_the_node_of_the_leader()
    {
        ActorSystem[] nodes = [StartNode(), StartNode(), StartNode()];
        foreach (var node in nodes)
            node.ActorOf(ClusterJoinFallback.Props("g", Replica(node, "n1", nodes), Soon));

        await Task.WhenAll(nodes.Select(UpOf));
        await AllSeeAll(nodes);
    }

    [Fact]
    public async Task Leader_joins_the_existing_cluster_of_the_other_members()
    {
        // The first seed node forms its own cluster if no other has answered within this timeout.
        ActorSystem[] nodes = [StartNode("akka.cluster.seed-node-timeout = 30 s"), StartNode()];
        ClusterOf(nodes[1]).Join(ClusterOf(nodes[1]).SelfAddress);
        await UpOf(nodes[1]);

        nodes[0].ActorOf(ClusterJoinFallback.Props("g", Replica(nodes[0], "n0", nodes), Soon));
        await UpOf(nodes[0]);
        await AllSeeAll(nodes);
    }

    [Fact]
    public async Task Fallback_stops_if_the_node_is_already_in_a_cluster()
    {
        var node = StartNode();
        ClusterOf(node).Join(ClusterOf(node).SelfAddress);
        await UpOf(node);
        var fallback = node.ActorOf(ClusterJoinFallback.Props("g", Replica(node, "n0", node), Soon));
        Assert.True(await fallback.WatchAsync(WaitTimeout));
    }

    private static IActorRef Replica(ActorSystem node, string leader, params ActorSystem[] nodes)
    {
        var status = new GroupStatus
        {
            Group = "g",
            Node = "n0",
            Role = "Follower",
            Leader = leader,
            Term = 3,
            Members = [.. nodes.Select((member, i) => new GroupMember($"n{i}", AddressOf(member), "voter"))],
        };
        return node.ActorOf(Props.Create(() => new StatusStub(status)));
    }

    private static async Task AllSeeAll(ActorSystem[] nodes)
    {
        foreach (var node in nodes)
        {
            var all = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            node.ActorOf(Props.Create(() => new UpCount(nodes.Length, all)));
            await all.Task.WaitAsync(WaitTimeout);
        }
    }

    /// <summary>A stub replica that reports a fixed status.</summary>
    private sealed class StatusStub(GroupStatus status) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is GetStatus)
                Sender.Tell(new StatusReport(status));
        }
    }

    /// <summary>Waits until the given number of members are up.</summary>
    private sealed class UpCount(int wanted, TaskCompletionSource reached) : UntypedActor
    {
        private readonly HashSet<Address> _up = [];

        protected override void PreStart() =>
            ClusterOf(Context.System).Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.MemberUp));

        protected override void OnReceive(object message)
        {
            if (message is ClusterEvent.MemberUp up && _up.Add(up.Member.Address) && _up.Count == wanted)
                reached.TrySetResult();
        }
    }
}
