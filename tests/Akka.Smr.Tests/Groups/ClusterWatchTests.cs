using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Node;
using Akka.Smr.Node.Clustering;
using Akka.Smr.Replicas.Membership;
using Xunit;

namespace Akka.Smr.Tests.Groups;

/// <summary>
/// Tests that, without a member list, the oldest nodes with the role bootstrap the group, and later cluster changes do not alter that
/// choice.
/// </summary>
public class ClusterWatchTests : ClusterNodes
{
    // With serialize-messages on, Akka.NET's cluster events contain copies of the members that have lost their age.
    private const string Unserialized = "akka.actor.serialize-messages = off\n";

    [Fact]
    [Hazard(54)]
    public async Task Oldest_nodes_with_the_role_are_reported_as_the_expected_members()
    {
        const string role = Unserialized + "akka.cluster.roles = [store]";
        var first = StartNode(role);
        var received = new MessageLog();
        var replica = first.ActorOf(Props.Create(() => new Listener(received)));
        first.ActorOf(
            ClusterWatch.Props(new GroupStarted(new GroupSettings { Name = "g", BootstrapExpect = 2, Role = "store" }, replica, replica)));

        var cluster = ClusterOf(first);
        cluster.Join(cluster.SelfAddress);
        await UpOf(first);
        var other = StartNode(Unserialized);
        ClusterOf(other).Join(cluster.SelfAddress);
        await UpOf(other);
        var second = StartNode(role);
        ClusterOf(second).Join(cluster.SelfAddress);

        var expected = await received.Next<ExpectedMembersKnown>();
        Assert.Equal([AddressOf(first), AddressOf(second)], expected.Members.Select(member => member.Address));
        Assert.Equal($"127.0.0.1:{cluster.SelfAddress.Port}", expected.Members[0].Name);

        // Neither a younger third node nor a downed node changes the bootstrap members.
        var third = StartNode(role);
        ClusterOf(third).Join(cluster.SelfAddress);
        await UpOf(third);
        Assert.Equal([AddressOf(first), AddressOf(second), AddressOf(third)], await AwaitKnownNodes(received, 3));
        cluster.Down(ClusterOf(other).SelfAddress);
        await other.WhenTerminated.WaitAsync(WaitTimeout);
        Assert.True(received.HasNo<ExpectedMembersKnown>());
    }

    [Fact]
    [Hazard(34)]
    public async Task Up_nodes_are_reported_before_the_expected_count_is_reached_and_again_after_a_node_is_downed()
    {
        const string role = Unserialized + "akka.cluster.roles = [store]";
        var first = StartNode(role);
        var received = new MessageLog();
        var replica = first.ActorOf(Props.Create(() => new Listener(received)));
        first.ActorOf(
            ClusterWatch.Props(new GroupStarted(new GroupSettings { Name = "g", BootstrapExpect = 7, Role = "store" }, replica, replica)));
        var cluster = ClusterOf(first);
        cluster.Join(cluster.SelfAddress);
        await UntilUp(received, first);
        var other = StartNode(Unserialized);
        ClusterOf(other).Join(cluster.SelfAddress);
        await UpOf(other);
        var second = StartNode(role);
        ClusterOf(second).Join(cluster.SelfAddress);
        await UntilUp(received, first, second);

        cluster.Down(ClusterOf(second).SelfAddress);

        await UntilUp(received, first);
    }

    private static async Task UntilUp(MessageLog received, params ActorSystem[] expected)
    {
        var addresses = expected.Select(AddressOf).ToHashSet();
        while (!addresses.SetEquals((await received.Next<ClusterNodesKnown>()).Up.Select(address => address.ToString())))
        {
            // The message is sent for every cluster event, including those that change nothing.
        }
    }

    /// <summary>
    /// Waits until the proxy knows the given number of nodes, and checks that the expected members are not announced again.
    /// </summary>
    private static async Task<IReadOnlyList<string>> AwaitKnownNodes(MessageLog received, int nodes)
    {
        while (true)
        {
            var next = await received.Next<object>();
            Assert.IsNotType<ExpectedMembersKnown>(next);
            if (next is NodesKnown known && known.Addresses.Count == nodes)
                return known.Addresses;
        }
    }

    private sealed class MessageLog
    {
        private readonly System.Threading.Channels.Channel<object> _messages = System.Threading.Channels.Channel.CreateUnbounded<object>();

        public void Add(object message) => _messages.Writer.TryWrite(message);

        /// <summary>Returns the next message of this type and discards earlier messages.</summary>
        public async Task<T> Next<T>()
        {
            while (true)
            {
                if (await _messages.Reader.ReadAsync().AsTask().WaitAsync(WaitTimeout) is T received)
                    return received;
            }
        }

        /// <summary>Discards all queued messages and returns true if none had this type.</summary>
        public bool HasNo<T>()
        {
            var hasNone = true;
            while (_messages.Reader.TryRead(out var message))
                hasNone &= message is not T;
            return hasNone;
        }
    }

    private sealed class Listener(MessageLog received) : UntypedActor
    {
        protected override void OnReceive(object message) => received.Add(message);
    }
}
