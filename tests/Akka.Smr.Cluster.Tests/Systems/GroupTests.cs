using Akka.Actor;
using Akka.Smr.Raft.Membership;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>Tests groups of several actor systems, with Akka.Remote alone and with Akka.Cluster.</summary>
[Collection(TestCollections.Systems)]
public sealed class GroupTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    [Theory]
    [InlineData("remote")]
    [InlineData("cluster")]
    public async Task Write_on_one_node_is_readable_on_all(string provider)
    {
        await using var nodes = await TestNodes.Start(provider);
        var proxy = nodes.ExtraNode.StartProxy();

        for (var i = 0; i < nodes.All.Length; i++)
        {
            var written = await nodes.All[i].Client.Execute<Sum>(new Add(10));
            Assert.True(written.IsDone, written.Detail);
            Assert.Equal(10 * (i + 1), written.Value!.Value);
            foreach (var node in nodes.All)
                Assert.Equal(written.Value, (await node.Client.Query<Sum>(new GetSum())).Value);
        }

        Assert.Equal(new Sum(41), await proxy.Ask<Sum>(new Add(1), Timeout));
        Assert.Equal(new Sum(41), await proxy.Ask<Sum>(new GetSum(), Timeout));
    }

    [Theory]
    [InlineData("remote")]
    [InlineData("cluster")]
    public async Task New_leader_is_elected_when_the_leaders_system_terminates(string provider)
    {
        await using var nodes = await TestNodes.Start(provider);
        var leader = await nodes.AwaitLeader(nodes.Members);
        Assert.True((await leader.Client.Execute<Sum>(new Add(1))).IsDone);

        await leader.System.Terminate();

        var others = nodes.Members.Where(node => node != leader).ToArray();
        await nodes.AwaitLeader(others);
        await AddOneAndExpect(others[0], 2);
        Assert.Equal(new Sum(2), (await others[1].Client.Query<Sum>(new GetSum())).Value);
    }

    [Fact]
    public async Task Leaving_leader_transfers_leadership_first()
    {
        await using var nodes = await TestNodes.Start("cluster");
        var leader = await nodes.AwaitLeader(nodes.Members);
        var others = nodes.Members.Where(node => node != leader).ToArray();
        var term = (await leader.Status())!.Term;

        await leader.Leave();

        var next = await nodes.AwaitLeader(others);
        Assert.Equal(term + 1, (await next.Status())!.Term);
        await AddOneAndExpect(others[0], 1);
    }

    [Fact]
    public async Task A_member_is_added_and_another_one_removed()
    {
        await using var nodes = await TestNodes.Start("remote");
        await AddOneAndExpect(nodes.All[0], 1);
        nodes.ExtraNode.StartReplica();
        var leader = await nodes.AwaitLeader(nodes.Members);
        var leaver = nodes.Members.First(node => node != leader);

        await nodes.AddExtraNode(leaver.Client);
        await nodes.AwaitLeader(nodes.All);
        Assert.Equal(4, (await leader.Status())!.Members.Count(member => member.Kind == "voter"));

        var removed = await leader.Client.RemoveMember(leaver.Name);
        Assert.True(removed.IsDone, removed.Detail);
        await nodes.AwaitLeader(nodes.All.Where(node => node != leaver));
        await AddOneAndExpect(nodes.ExtraNode, 2);
        var left = await leader.Status();
        Assert.Equal(
            nodes.All.Where(node => node != leaver).Select(node => node.Name), left!.Members.Select(member => member.Name).Order());
    }

    [Fact]
    public async Task Node_can_request_its_own_addition()
    {
        await using var nodes = await TestNodes.Start("remote");
        await AddOneAndExpect(nodes.All[0], 1);
        nodes.ExtraNode.StartReplica();

        await nodes.AddExtraNode(nodes.ExtraNode.Client);

        // A repetition succeeds too.
        await nodes.AddExtraNode(nodes.ExtraNode.Client);
        await nodes.AwaitLeader(nodes.All);
    }

    [Fact]
    [Hazard("26")]
    public async Task Leader_leases_can_be_enabled_used_for_reads_and_disabled()
    {
        await using var nodes = await TestNodes.Start("remote");
        var leader = await nodes.AwaitLeader(nodes.Members);
        var terms = new LeaseTerms(TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(100));
        var agreed = await nodes.Members.First(node => node != leader).Client.ChangeLease(terms);
        Assert.True(agreed.IsDone, agreed.Detail);
        Assert.Equal(terms, (await leader.Status())!.Lease);

        for (var i = 1; i <= 20; i++)
        {
            Assert.True((await leader.Client.Execute<Sum>(new Add(1))).IsDone);
            foreach (var node in nodes.Members)
                Assert.Equal(new Sum(i), (await node.Client.Query<Sum>(new GetSum(), ReadConsistency.Lease)).Value);
        }

        await leader.System.Terminate();
        var next = await nodes.AwaitLeader(nodes.Members.Where(node => node != leader));
        Assert.Equal(terms, (await next.Status())!.Lease);
        Assert.Equal(new Sum(20), (await next.Client.Query<Sum>(new GetSum(), ReadConsistency.Lease)).Value);
        Assert.True((await next.Client.ChangeLease(null)).IsDone);
        Assert.Null((await next.Status())!.Lease);
    }

    [Fact]
    [Hazard("30")]
    public async Task Promoted_learner_becomes_a_voter()
    {
        await using var nodes = await TestNodes.Start("remote");
        nodes.ExtraNode.StartReplica();
        await nodes.AwaitLeader(nodes.Members);

        var added = await nodes.All[0].Client.AddLearner(nodes.ExtraNode.Name, nodes.ExtraNode.Address);
        Assert.True(added.IsDone, added.Detail);
        await nodes.AwaitLeader(nodes.All);
        await AwaitKind("learner");

        var promoted = await nodes.All[0].Client.PromoteMember("n4");
        Assert.True(promoted.IsDone, promoted.Detail);
        await AwaitKind("voter");

        // A majority without n1 may have committed the change.
        Task AwaitKind(string kind) => Polling.Until(
            $"n4 is a {kind}", nodes.All[0].Status, status => status?.Members.FirstOrDefault(member => member.Name == "n4")?.Kind == kind);
    }

    [Fact]
    [Hazard(54)]
    public async Task Downing_a_node_of_the_cluster_changes_no_configuration()
    {
        await using var nodes = await TestNodes.Start("cluster");
        await UntilAllAreUp(nodes);
        var leader = await nodes.AwaitLeader(nodes.Members);
        var downed = nodes.Members.First(node => node != leader);

        Akka.Cluster.Cluster.Get(leader.System).Down(Address.Parse(downed.Address));

        await Polling.Until(
            "the node has left the cluster",
            () => Akka.Cluster.Cluster.Get(leader.System).State.Members.All(member => member.Address.ToString() != downed.Address));
        await AddOneAndExpect(leader, 1);
        Assert.Equal(
            ["n1", "n2", "n3"],
            (await leader.Status())!.Members.Where(member => member.Kind == "voter").Select(member => member.Name).Order());
    }

    [Fact]
    public async Task A_group_that_is_declared_in_hocon_runs_without_a_line_of_code()
    {
        await using var nodes = new TestNodes("cluster", extraConfig: $$"""
            akka.extensions = ["Akka.Smr.SmrProvider, Akka.Smr"]
            akka.smr.groups.{{TestNodes.Group}}.state-machine = "{{typeof(Tally).FullName}}, {{typeof(Tally).Assembly.GetName().Name}}"
            """);
        foreach (var node in nodes.Members)
            node.Start();

        await nodes.AwaitLeader(nodes.Members);
        await AddOneAndExpect(nodes.All[2], 1);
    }

    [Fact]
    [Hazard("53b")]
    public async Task Members_form_an_Akka_cluster_without_seed_nodes()
    {
        await using var nodes = await TestNodes.Start("cluster");

        await UntilAllAreUp(nodes);
    }

    private static Task UntilAllAreUp(TestNodes nodes) => Polling.Until(
        "all three are members of one cluster",
        () => nodes.Members.All(node =>
            Akka.Cluster.Cluster.Get(node.System).State.Members.Count(member => member.Status == Akka.Cluster.MemberStatus.Up) == 3));

    /// <summary>Adds one and asserts the sum. The client retries for as long as its settings allow.</summary>
    private static async Task AddOneAndExpect(TestNode node, long expected)
    {
        var result = await node.Client.Execute<Sum>(new Add(1));
        Assert.True(result.IsDone, result.Detail);
        Assert.Equal(expected, result.Value!.Value);
    }
}
