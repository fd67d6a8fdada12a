using Akka.Actor;
using Akka.Cluster;
using Akka.Smr.Node;
using Akka.Smr.Node.Clustering;
using Akka.Smr.Protocol.Messages;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>Tests that, if no cluster forms, the nodes of a group form one through its leader and never form a second one.</summary>
public class ClusterJoinFallbackTests : ClusterNodes
{
    private static readonly SmrSettings Soon = new() { FormClusterAfter = TimeSpan.FromMilliseconds(100) };

    [Fact]
    [Hazard(53)]
    public async Task Nodes_without_a_seed_node_join_through_the_node_of_the_leader()
    {
        ActorSystem[] nodes = [StartNode(), StartNode(), StartNode()];
        foreach (var node in nodes)
            StartFallback(node, Replica(node, "n1", nodes));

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

        StartFallback(nodes[0], Replica(nodes[0], "n0", nodes));
        await UpOf(nodes[0]);
        await AllSeeAll(nodes);
    }

    [Fact]
    public async Task Fallback_stops_if_the_node_is_already_in_a_cluster()
    {
        var node = StartNode();
        ClusterOf(node).Join(ClusterOf(node).SelfAddress);
        await UpOf(node);
        var fallback = StartFallback(node, Replica(node, "n0", node));
        Assert.True(await fallback.WatchAsync(WaitTimeout));
    }

    [Theory]
    [InlineData("Join")]
    [InlineData("JoinSeedNodes")]
    public async Task Request_to_join_is_visible_while_the_seed_is_in_no_cluster(string method)
    {
        var address = ClusterOf(StartNode()).SelfAddress;
        var node = (ExtendedActorSystem)StartNode();
        var cluster = ClusterOf(node);
        Assert.False(JoinRequests.Exist(node));

        if (method == "Join")
            cluster.Join(address);
        else
            cluster.JoinSeedNodes([address]);

        await Polling.Until("the request is visible", () => JoinRequests.Exist(node));
    }

    [Fact]
    public async Task Explicit_duration_forms_a_cluster_without_the_seed_node()
    {
        var node = StartNode($"akka.cluster.seed-nodes = [\"{AddressOf(StartNode())}\"]");

        StartFallback(node, Replica(node, "n0", node));

        await UpOf(node);
    }

    private static IActorRef StartFallback(ActorSystem node, IActorRef replica)
    {
        var fallback = node.ActorOf(ClusterJoinFallback.Props(Soon));
        fallback.Tell(new GroupStarted(new GroupSettings { Name = "g" }, replica, ActorRefs.Nobody));
        return fallback;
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
