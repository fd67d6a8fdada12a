using System.Net;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>
/// Stops, kills and restarts real processes. No acknowledged command may be lost or applied twice, and reads must be linearizable.
/// </summary>
[Collection(TestCollections.Processes)]
public sealed class FailureTests(ReusedGroup reused) : IClassFixture<ReusedGroup>
{
    [Fact]
    [Trait("Category", "Quick")]
    public async Task History_is_linearizable_when_leader_and_follower_are_killed_under_load()
    {
        var group = await reused.Start();
        await using var load = new Load([.. group.Nodes]);
        await load.AwaitProgress(100);

        var leader = await group.AwaitLeader(group.Nodes);
        await leader.Process.Kill();
        await load.AwaitProgress(100);
        group.StartNode(leader);
        var next = await group.AwaitLeader(group.Nodes);

        var follower = group.Nodes.First(node => node != next);
        await load.AwaitProgress(20);
        await follower.Process.Kill();
        await load.AwaitProgress(100);
        group.StartNode(follower);
        await group.AwaitLeader(group.Nodes);

        await load.Verify();
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    [Fact]
    [Hazard("53")]
    [Trait("Category", "Long")]
    public async Task Node_restarted_immediately_after_a_kill_reconnects_to_all_members()
    {
        var group = await reused.Start();
        foreach (var node in group.Nodes)
        {
            await node.Process.Kill();
            group.StartNode(node);
            await group.AwaitLeader(group.Nodes);
        }

        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    [Fact]
    [Hazard("70")]
    public async Task Keys_expire_although_the_leader_that_accepted_them_is_killed()
    {
        var group = await reused.Start();
        var leader = await group.AwaitLeader(group.Nodes);
        var other = group.Nodes.First(node => node != leader);
        await StoreGroup.Execute(other, new { op = "put", key = "again", value = "old", ttl_ms = 1000 });
        await StoreGroup.Execute(other, new { op = "put", key = "again", value = "stays" });
        await StoreGroup.Execute(other, new { op = "put", key = "later", value = "x", ttl_ms = 86_400_000 });
        for (var i = 0; i < 20; i++)
            await StoreGroup.Execute(other, new { op = "put", key = $"k{i}", value = "goes", ttl_ms = 1000 + i });

        await leader.Process.Kill();

        await Polling.Until("the last one is gone", () => StoreGroup.Read(other, "k19"), value => value is null);
        Assert.Null(await StoreGroup.Read(other, "k0"));
        Assert.Equal(("stays", "x"), (await StoreGroup.Read(other, "again"), await StoreGroup.Read(other, "later")));
        group.StartNode(leader);
        await group.AwaitLeader(group.Nodes);
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    [Fact]
    public async Task Leader_transfers_leadership_on_SIGTERM_and_exits_with_code_0()
    {
        var group = await reused.Start();
        var leader = await group.AwaitLeader(group.Nodes);
        await StoreGroup.Execute(leader, new { op = "put", key = "term", value = "v" });

        leader.Process.Terminate();

        Assert.Equal(0, await leader.Process.WaitForExit(Polling.DefaultTimeout));
        var others = group.Nodes.Where(node => node != leader).ToArray();
        await group.AwaitLeader(others);
        Assert.Equal("v", await StoreGroup.Read(others[0], "term"));
    }

    [Fact]
    [Hazard("53b")]
    public async Task Group_recovers_without_its_first_node_after_all_were_killed()
    {
        var group = await reused.Start();
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "v" });
        await Task.WhenAll(group.Nodes.Select(node => node.Process.Kill()));

        group.StartNode(group["n2"]);
        group.StartNode(group["n3"]);
        await group.AwaitLeader([group["n2"], group["n3"]]);

        Assert.Equal("v", await StoreGroup.Read(group["n3"], "k"));
        await StoreGroup.Execute(group["n2"], new { op = "append", key = "k", value = "w" });
        Assert.Equal("vw", await StoreGroup.Read(group["n3"], "k"));
    }

    [Fact]
    [Hazard("32")]
    [Trait("Category", "Long")]
    public async Task A_node_with_a_wiped_folder_does_not_vote_and_is_added_again()
    {
        await using var group = await StoreGroup.Start("--request-timeout-ms", "2500");
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "v" });
        await group["n3"].Process.Kill();
        group["n3"].Wipe();
        group.StartNode(group["n3"]);
        await group.AwaitLeader([group["n1"], group["n2"]]);
        await Polling.Until("n3 reports its storage", group["n3"].Status, HasUnknownStorage);
        await group["n3"].Process.Kill();
        group.StartNode(group["n3"]);
        await Polling.Until("n3 reports it after a restart", group["n3"].Status, HasUnknownStorage);
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "w" });

        // The wiped node's vote would complete a majority, but it must not vote.
        await group["n2"].Process.Kill();
        (await group["n1"].Command(new { op = "put", key = "k", value = "x" })).Expect(HttpStatusCode.GatewayTimeout);
        await Polling.Until("n1 knows no leader", group["n1"].Status, status => status is { Leader: null });
        (await group["n1"].Get("/v1/kv/k")).Expect(HttpStatusCode.ServiceUnavailable);
        await Polling.Until("n3 says why it does not vote", group["n3"].Status, HasUnknownStorage);

        group.StartNode(group["n2"]);
        await group.AwaitLeader([group["n1"], group["n2"]]);
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "y" });

        await group.RemoveAndAddAgain(group["n3"], through: group["n1"]);
        Assert.Equal("y", await StoreGroup.Read(group["n3"], "k"));
        await StoreGroup.AwaitEqualDigests([.. group.Nodes]);
    }

    private static bool HasUnknownStorage(Status? status) =>
        status is { Healthy: false, Fault: { } fault } && fault.Contains("has no member with this storage id", StringComparison.Ordinal);
}
