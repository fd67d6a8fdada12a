using Akka.Smr.Aggregates.Placement;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests admin operations on a running region.</summary>
[Trait("Category", "Slow")]
public sealed class OperatorTests
{
    [Fact]
    public async Task Operator_pauses_rebalancing_moves_a_member_and_drains_a_node()
    {
        await using var nodes = new RegionNodes(initialNodes: 4, more: "shards = 3").StartInitialNodes();
        Assert.Equal(1, await nodes.Ask<int>("n1", "order-1", new Add(1)));
        var region = Smr.Get(nodes.System("n1")).Region(RegionNodes.Region);

        // A manual move works while rebalancing is paused, and is not undone.
        var plan = (await region.PauseRebalancing()).Value!;
        Assert.True(plan.IsHeld);
        var group = plan.Groups[1];
        var free = plan.Nodes.Select(node => node.Name).Except(group.Members).Single();
        var moved = await region.Move(1, group.Members[2], free);
        Assert.Equal(free, moved.Value!.Groups[1].Joining);
        plan = await nodes.Until("n2", plan => !plan.IsMoving);
        Assert.Equal(group.Members.Where(member => member != group.Members[2]).Append(free).Order(), plan.Groups[1].Members.Order());

        var wrong = await region.Move(1, "n9", free);
        Assert.Equal(SmrOutcome.Failed, wrong.Outcome);
        Assert.Contains("n9 is not a member of the group", wrong.Detail, StringComparison.Ordinal);

        // A dismissed node hands over all of its replicas, including those that it leads.
        await region.ResumeRebalancing();
        var leaver = plan.Groups[0].Members[0];
        Assert.Equal(SmrOutcome.Done, (await region.Drain(leaver)).Outcome);
        plan = await nodes.Until("n2", plan => !plan.IsMoving && !plan.Groups.Any(group => group.Members.Contains(leaver)));
        Assert.All(plan.Groups, group => Assert.Equal(3, group.Members.Count));
        Assert.Equal(2, await nodes.Ask<int>(leaver, "order-1", new Add(2)));
        Assert.Equal([1, 2], (await nodes.Ask<History>("n2", "order-1", new GetHistory())).Numbers);
    }

    [Fact]
    public async Task Leadership_returns_to_the_first_member_listed_in_the_plan()
    {
        await using var nodes = new RegionNodes(initialNodes: 3, more: "shards = 3").StartInitialNodes();
        for (var i = 0; i < 12; i++)
            await nodes.Ask<int>("n1", $"order-{i}", new Add(1));
        var smr = Smr.Get(nodes.System("n1"));
        var plan = (await smr.Region(RegionNodes.Region).Plan()).Value!;

        foreach (var group in plan.Groups.Skip(1))
            Assert.True((await smr.Client($"{RegionNodes.Region}.{group.Number}").TransferLeadership(group.Members[1])).IsDone);

        foreach (var group in plan.Groups.Skip(1))
            await Leads(group);

        Task Leads(RegionGroup group) => Polling.Until(
            $"{group.Members[0]} leads", () => smr.Status($"{RegionNodes.Region}.{group.Number}"), status =>
                status.Leader == group.Members[0], RegionNodes.DefaultTimeout);
    }
}
