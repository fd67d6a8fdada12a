using Akka.Smr.Aggregates.Placement;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>
/// Simulates years of operating a region in minutes of virtual time: admin operations and faults in random order, while shards quiesce and
/// wake.
/// </summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class UpkeepWorldTests
{
    private const int Remarks = 20;
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(10);

    [Theory]
    [MemberData(nameof(RegionWorldTests.Seeds), MemberType = typeof(RegionWorldTests))]
    [Trait("Category", "Long")]
    public void Groups_converge_on_the_plan_and_lose_nothing_under_random_operations_and_faults(ulong seed) =>
        SimulatedWorld.Run(seed, world =>
    {
        var random = world.RandomOf("upkeep");
        var region = new SimulatedRegion(
            world,
            nodes: 4 + random.Next(3),
            $"group.raft {{ sleep-after = 1 s, snapshot-after-entries = {random.Pick([10, 300])}, trailing-entries = 5 }}");
        var turmoil = new NemesisFaultInjector(world, node => region.Start(node.Name), () => random.Pick(region.Nodes));
        foreach (var node in region.Nodes)
            region.Start(node);
        Settle(region);
        for (var i = 0; i < Remarks; i++)
            region.Ask<int>($"order-{i}", new Remark(new string('x', 33_000)));
        var writer = new Writer(world, region, "busy");
        writer.Send();

        Action<string>[] operations = [Renew, Renew, LoseDisk, StayAway, Reshape];
        for (var round = 0; round < 8; round++)
        {
            random.Pick(operations)(random.Pick(random.Next(2) == 0 ? region.Nodes : [.. region.Nodes.Take(3)]));
            InjectFaults();
            Settle(region);
        }

        world.RunUntil(() => writer.Written >= 20, Long);
        writer.Verify();
        Assert.Equal(Remarks + writer.Written, region.Events().Count);

        void Renew(string node)
        {
            region.RunAdmin(region => region.Drain(node));
            InjectFaults();
            region.Until(plan => !plan.Groups.Any(group => group.Needs(node)), Long);
            LoseDisk(node);
            region.Until(plan => plan.Find(node) is not null, Long);
            region.RunAdmin(region => region.Undrain(node));
        }

        void LoseDisk(string node)
        {
            region.Kill(node);
            region.Start(node, wiped: true);
        }

        void StayAway(string node)
        {
            region.Kill(node);
            region.Until(plan => plan.Find(node) is null, Long);
            region.Start(node);
        }

        void Reshape(string node)
        {
            var slices = region.RunAdmin(region => region.Plan()).Slices;
            var (one, other) = (random.Pick(slices), random.Pick(slices));
            world.RunUntil(one == other ? region.Operator(node).Split(one) : region.Operator(node).Merge(one, other), Long);
        }

        void InjectFaults()
        {
            world.RunFor(turmoil.NextInterval());
            if (random.Next(2) == 0)
                region.RestartAll();
            turmoil.InjectFault();
            world.RunFor(turmoil.NextInterval());
            turmoil.Heal();
        }
    });

    /// <summary>
    /// Waits until every node knows the region, and every member of every group is healthy, has all events and has the membership that the
    /// plan specifies.
    /// </summary>
    private static void Settle(SimulatedRegion region)
    {
        foreach (var node in region.Nodes)
            region.RunAdmin(_ => region.Operator(node).Plan());
        region.Until(
            plan => plan is { IsFounded: true, IsMoving: false } && plan.Nodes.Count == region.Nodes.Count
                && plan.Groups.All(group => group.Members.Count == 3 && group.Members.All(node => IsHealthy(group, node))),
            Long);

        bool IsHealthy(RegionGroup group, string node) =>
            region.HasReplica(group.Number, node)
            && region.StatusOf(group.Number,
                node) is { IsHealthy: true, IsCountingEvents: false, MissingEvents: 0, Leader: not null } status
            && status.Members.Select(member => member.Name).Order().SequenceEqual(group.Members.Order());
    }
}
