using System.Net;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Tests storage that fails or stalls, injected through test hooks, and a node that lags far behind.</summary>
[Collection(TestCollections.Processes)]
public sealed class FaultTests(ReusedGroup reused) : IClassFixture<ReusedGroup>
{
    private static readonly string[] Faults =
        ["""{"fail_writes":true}""", """{"reject_writes":true}""", """{"hang":true}""", """{"fail_writes":true,"fail_recovery":true}"""];

    [Fact]
    [Hazard("8")]
    [Hazard("46")]
    [Hazard("47")]
    [Hazard("48")]
    [Trait("Category", "Long")]
    public async Task Leader_with_a_failing_journal_steps_down_and_later_rejoins()
    {
        var group = await reused.Start("--test-hooks");
        await using var load = new Load([.. group.Nodes]);
        foreach (var fault in Faults)
        {
            await load.AwaitProgress(20);
            var leader = await group.AwaitLeader(group.Nodes);
            (await leader.Post("/v1/test/journal", fault)).Expect(HttpStatusCode.OK);
            await group.AwaitLeader(group.Nodes.Where(node => node != leader));
            await load.AwaitProgress(50);
            (await leader.Post("/v1/test/journal", "{}")).Expect(HttpStatusCode.OK);
            await group.AwaitLeader(group.Nodes);
        }

        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_node_far_behind_catches_up_by_a_snapshot_and_restarts_from_one()
    {
        await using var group = await StoreGroup.Start("--snapshot-every", "50", "--snapshot-trailing", "5");
        var laggard = group["n3"];
        await laggard.Process.Kill();
        var leader = await group.AwaitLeader([group["n1"], group["n2"]]);
        for (var i = 0; i < 150; i++)
            await StoreGroup.Execute(leader, new { op = "incr", key = "k" });

        // Either node may be the leader when the lagging node returns.
        await Polling.Until("n1 has compacted its log", group["n1"].Status, status => status is { FirstLog: > 60 });
        await Polling.Until("n2 has compacted its log", group["n2"].Status, status => status is { FirstLog: > 60 });

        group.StartNode(laggard);
        await group.AwaitLeader(group.Nodes);
        Assert.Equal("150", await StoreGroup.Read(laggard, "k"));
        await Polling.Until("the laggard stands on a snapshot", laggard.Status, status => status is { SnapshotIndex: > 0 });
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);

        await laggard.Process.Kill();
        group.StartNode(laggard);
        await group.AwaitLeader(group.Nodes);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }
}
