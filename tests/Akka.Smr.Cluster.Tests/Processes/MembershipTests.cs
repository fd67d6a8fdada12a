using System.Net;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Processes;

/// <summary>Checks that nodes outside the group's membership report this, and that ineligible nodes cannot be added.</summary>
[Collection(TestCollections.IdleProcesses)]
public sealed class MembershipTests
{
    [Fact]
    [Hazard("34")]
    [Trait("Category", "Long")]
    public async Task Adding_the_leader_of_another_group_is_rejected_and_both_groups_keep_working()
    {
        await using var group = await StoreGroup.Start();
        var foreign = await group.StartAlone("n4");
        await StoreGroup.Execute(foreign, new { op = "put", key = "k", value = "theirs" });
        await StoreGroup.Execute(group["n1"], new { op = "put", key = "k", value = "ours" });

        var refused = await group["n1"].Post("/v1/admin/members", $$$"""{"add":{"name":"n4","address":"{{{foreign.Akka}}}"}}""");

        Assert.Contains("belongs to another group", refused.Expect(HttpStatusCode.Conflict).Field("detail"), StringComparison.Ordinal);
        await group.AwaitLeader(group.Nodes);
        Assert.Equal(("ours", "theirs"), (await StoreGroup.Read(group["n2"], "k"), await StoreGroup.Read(foreign, "k")));
        Assert.Equal(3, (await group["n1"].Status())!.Members.Length);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Removed_node_reports_its_removal_also_after_a_restart()
    {
        await using var group = await StoreGroup.Start();
        var leader = await group.AwaitLeader(group.Nodes);
        var last = group.Nodes.Last(node => node != leader);
        foreach (var leaver in group.Nodes.Where(node => node != last).OrderBy(node => node == leader))
        {
            await Polling.Until(
                $"{leaver.Name} is removed",
                () => last.Post("/v1/admin/members", $$$"""{"remove":{"name":"{{{leaver.Name}}}"}}"""),
                answer => answer.IsDone || answer.Text.Contains("No member is called", StringComparison.Ordinal));
            await Polling.Until($"{leaver.Name} says so", leaver.Status, IsRemoved);

            await leaver.Process.Kill();
            group.StartNode(leaver);
            await Polling.Until($"{leaver.Name} says so again", leaver.Status, IsRemoved);
        }

        static bool IsRemoved(Status? status) =>
            status is { Healthy: false, Fault: { } fault } && fault.Contains("it was removed", StringComparison.Ordinal);
    }
}
