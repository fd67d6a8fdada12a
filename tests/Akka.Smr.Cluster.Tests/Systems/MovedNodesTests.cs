using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Tests nodes that restart with their storage at new addresses, which the member list provides.</summary>
[Collection(TestCollections.Systems)]
public sealed class MovedNodesTests
{
    [Theory]
    [Hazard(64)]
    [SoakData("remote")]
    [InlineData("cluster")]
    public async Task Group_keeps_its_state_when_all_members_change_address_at_once(string provider)
    {
        await using var nodes = await TestNodes.Start(provider, isDurable: true);
        await Add(nodes.All[0], 10);

        await Move(nodes, FreePorts.Take(3));

        await nodes.AwaitLeader(nodes.Members);
        await Add(nodes.All[0], 11);
        await AwaitNewAddresses(nodes);
    }

    [Fact]
    [Hazard(64)]
    public async Task Group_keeps_its_state_when_members_swap_addresses()
    {
        await using var nodes = await TestNodes.Start("remote", isDurable: true);
        await Add(nodes.All[0], 10);

        await Move(nodes, [nodes.All[1].Port, nodes.All[0].Port, nodes.All[2].Port]);

        await nodes.AwaitLeader(nodes.Members);
        await Add(nodes.All[0], 11);
        await AwaitNewAddresses(nodes);
    }

    [Theory]
    [Hazard(64)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Moved_unnamed_members_do_not_bootstrap_again_and_recover_under_their_old_names(bool areShuffled)
    {
        await using var nodes = new TestNodes("remote", isDurable: true) { ListsNames = false };
        foreach (var node in nodes.Members)
        {
            node.GivenName = "";
            node.StartReplica();
        }

        await nodes.AwaitLeader(nodes.Members);
        await Add(nodes.All[0], 10);
        var names = nodes.Members.Select(node => node.Name).ToArray();

        // When shuffled, each node finds another node's name in the list, as happens to containers that get addresses in start order.
        await Move(nodes, areShuffled ? [nodes.All[1].Port, nodes.All[2].Port, nodes.All[0].Port] : FreePorts.Take(3));

        for (var i = 0; i < 3; i++)
        {
            var node = nodes.All[i];
            var refused = await Polling.Until($"{node.Name} says why it is out", node.Status, status => status?.Fault is not null);
            Assert.Contains($"under the name \"{names[i]}\"", refused!.Fault, StringComparison.Ordinal);
            node.GivenName = names[i];
        }

        nodes.ListsNames = areShuffled;
        await Move(nodes, [.. nodes.Members.Select(node => node.Port)]);

        await nodes.AwaitLeader(nodes.Members);
        await Add(nodes.All[0], 11);
        await AwaitNewAddresses(nodes);
    }

    [Fact]
    [Hazard(62)]
    public async Task Host_names_may_have_capitals()
    {
        await using var nodes = new TestNodes("cluster");
        foreach (var node in nodes.All)
            node.Host = "LocalHost";
        foreach (var node in nodes.Members)
            node.StartReplica();
        nodes.ExtraNode.StartProxy();

        await nodes.AwaitLeader(nodes.Members);
        await Add(nodes.All[0], 1);
        await Add(nodes.ExtraNode, 2);
    }

    private static async Task Move(TestNodes nodes, int[] ports)
    {
        await Task.WhenAll(nodes.Members.Select(node => node.Leave()));
        foreach (var (node, port) in nodes.Members.Zip(ports))
            node.Port = port;
        foreach (var node in nodes.Members)
            node.StartReplica();
    }

    /// <summary>Adds one, or ten as the first command, and asserts the sum.</summary>
    private static async Task Add(TestNode node, long expected)
    {
        var added = await Polling.Until(
            $"{node.Name} adds", () => node.Client.Execute<Sum>(new Add(expected == 10 ? 10 : 1)), result =>
                result.Outcome != SmrOutcome.Rejected);
        Assert.True(added.IsDone, added.Detail);
        Assert.Equal(expected, added.Value!.Value);
    }

    /// <summary>Waits until the group's Raft configuration has the members' current addresses.</summary>
    private static async Task AwaitNewAddresses(TestNodes nodes) => await Polling.Until(
        "the configuration has the new addresses",
        nodes.All[0].Status,
        status => nodes.Members.All(node => status!.Members.Any(member => member == new GroupMember(node.Name, node.Address, "voter"))));
}
