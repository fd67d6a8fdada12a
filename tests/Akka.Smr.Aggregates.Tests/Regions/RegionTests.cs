using Akka.Actor;
using Akka.Cluster.Sharding;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Runs a region on three nodes in this process. Any node can route any message, and every caller gets a reply.</summary>
[Trait("Category", "Slow")]
public sealed class RegionTests(RegionTests.ThreeNodes three) : IClassFixture<RegionTests.ThreeNodes>
{
    private readonly RegionNodes _nodes = three.Nodes;

    [Fact]
    public async Task Every_node_and_every_proxy_finds_every_aggregate()
    {
        for (var i = 0; i < 20; i++)
            Assert.Equal(1, await _nodes.Ask<int>($"n{1 + (i % 3)}", $"found-{i}", new Add(i)));

        for (var i = 0; i < 20; i++)
        {
            Assert.Equal(2, await _nodes.Ask<int>("n4", $"found-{i}", new Add(100)));
            Assert.Equal([i, 100], (await _nodes.Ask<History>($"n{1 + ((i + 1) % 3)}", $"found-{i}", new GetHistory())).Numbers);
        }
    }

    [Fact]
    public async Task Session_command_is_applied_once_and_sessions_are_scoped_to_the_aggregate()
    {
        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(1, await _nodes.Ask<int>($"n{i + 1}", "once", new SmrCommand(new Add(1), "mine", 1)));
            Assert.Equal(1, await _nodes.Ask<int>($"n{i + 1}", "another", new SmrCommand(new Add(2), "mine", 1)));
        }

        Assert.Equal([1], (await _nodes.Ask<History>("n1", "once", new GetHistory())).Numbers);
        Assert.Equal(
            [2], (await _nodes.Ask<History>("n1", "another", new SmrQuery(new GetHistory(), ReadConsistency.Linearizable))).Numbers);
    }

    [Fact]
    public async Task Refused_or_rejected_command_reports_the_reason()
    {
        Assert.Equal(
            "too late",
            (await Assert.ThrowsAsync<SmrCommandFailedException>(() => _nodes.Ask<int>("n1", "refusing", new Deny("too late")))).Message);

        var unknown = await Assert.ThrowsAsync<SmrRejectedException>(() => _nodes.Ask<int>("n1", "refusing", "who knows"));
        Assert.Equal(SmrRejection.NotHandled, unknown.Reason);

        var large = await Assert.ThrowsAsync<SmrRejectedException>(
            () => _nodes.Ask<int>("n1", "refusing", new Remark(new string('x', 200_000))));
        Assert.StartsWith($"{typeof(Remark)} has 200", large.Message, StringComparison.Ordinal);

        var lost = await Assert.ThrowsAsync<SmrRejectedException>(() => _nodes["n4"].Ask<int>(new Add(1), RegionNodes.DefaultTimeout));
        Assert.Equal(SmrRejection.NotHandled, lost.Reason);
        Assert.Contains("names no aggregate", lost.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_nodes_converge_on_the_same_plan()
    {
        var plans = new[] { await _nodes.Plan("n1"), await _nodes.Plan("n2"), await _nodes.Plan("n3"), await _nodes.Plan("n4") };

        Assert.Equal(5, plans[0].Groups.Count);
        Assert.All(
            plans, plan =>
                Assert.Equal(
                    plans[0].Groups.Select(group => string.Join(",", group.Members)),
                    plan.Groups.Select(group => string.Join(",", group.Members))));
        Assert.All(plans, plan => Assert.Equal(plans[0].Slices, plan.Slices));
    }

    /// <summary>Three nodes that host aggregates, and one proxy node.</summary>
    public sealed class ThreeNodes : IAsyncLifetime
    {
        internal RegionNodes Nodes { get; } = new(initialNodes: 3, later: 1);

        public async Task InitializeAsync()
        {
            Nodes.StartInitialNodes().StartProxy("n4");
            await Nodes["n4"].Ask<int>(new ShardingEnvelope("first", new Add(1)), RegionNodes.DefaultTimeout);
        }

        public async Task DisposeAsync() => await Nodes.DisposeAsync();
    }
}
