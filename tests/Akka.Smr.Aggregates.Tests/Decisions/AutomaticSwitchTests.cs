using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates.Tests.Decisions.Recorded;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Aggregates.Tests.Sites;
using Akka.Smr.Calls;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Decisions.Recorded.RecordedRegion;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A region that version 1.4.0 has stored with commands switches to decisions by itself.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class AutomaticSwitchTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    // A logged command would run on every replica, and a decision runs once.
    private readonly List<int> _runs = [];

    [Theory]
    [InlineData("commands.disks", "")]
    [InlineData("half-switched.disks", "")]
    [InlineData("half-switched.disks", Hold)]
    public void First_requests_and_pending_work_are_decided_once_and_handlers_may_then_change(string file, string settings) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = Open(world, file, _runs, $"{settings}\nakka.smr.group.request-timeout = 30 s");
            List<object> replies = [];
            foreach (var node in region.Nodes)
                region.Start(node);

            // A shard that replicates commands would reject these.
            foreach (var id in Ids)
                region.Tell("n3", new ShardingEnvelope(id, new SmrKeyedCommand(new Put(10), $"key of {id}")), replies.Add);
            var transaction = Smr.Get(world["n2"].System).Transaction("session", 1)
                .Execute("orders", Ids[0], new Put(0)).Execute("orders", Ids[1], new Put(0)).Commit();
            world.RunFor(Minute);

            Assert.Equal(Ids.Length, replies.OfType<int>().Count());
            Assert.Equal(SmrOutcome.Done, world.RunUntil(transaction, Minute).Outcome);
            Assert.All([3, 4, 10], (int amount) => Assert.Equal(Ids.Length, _runs.Count(run => run == amount)));
            Assert.True(DecisionsOf(world, region).HandlersMayChange);

            region.Aggregate = Till.PropsOf(_runs, factor: 2);
            region.RestartAll();
            world.RunFor(TimeSpan.FromSeconds(10));
            foreach (var node in region.Nodes)
                Assert.Equal([1, 2, 3, 4, 10], region.Ask<int[]>(Ids[2], new SmrQuery(new GetAmounts(), ReadConsistency.Local), node));
        });

    [Fact]
    public void Silent_member_delays_only_the_change_of_handlers() => SimulatedWorld.Run(2, world =>
    {
        var region = Open(world, "commands.disks", _runs, "akka.smr.regions.orders.replace-after = 1 h");
        region.Start("n1");
        region.Start("n2");

        region.Until(static plan => plan.ReplicatesDecisions, Minute);
        Assert.All(Ids, id => region.Ask<int>(id, new PutAsync(10)));
        world.RunFor(TimeSpan.FromSeconds(5));
        var warnings = DecisionsOf(world, region).Warnings;
        Assert.Equal(2, warnings.Count);
        Assert.All(warnings, static warning => Assert.Contains("on n3", warning, StringComparison.Ordinal));

        region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.True(DecisionsOf(world, region).HandlersMayChange);
    });

    [Fact]
    public void Handler_that_changes_its_state_in_place_keeps_its_earlier_changes_and_fails_with_the_cause_and_the_remedy() =>
        SimulatedWorld.Run(3, world =>
        {
            var region = Open(world, "commands.disks", _runs).StartAll();

            var failure = Assert.Throws<SmrCommandFailedException>(() => region.Ask<int>(Ids[0], new PutInPlace(20)));

            Assert.Contains("The handler of PutInPlace has changed its Drawer", failure.Message, StringComparison.Ordinal);
            Assert.Contains("Persist an event for each change", failure.Message, StringComparison.Ordinal);
            Assert.Equal([1, 2, 4], region.Ask<int[]>(Ids[0], new GetAmounts()));
        });

    [Fact]
    public void Aggregate_with_events_of_logged_commands_is_rebuilt_only_with_acceptance() => SimulatedWorld.Run(4, world =>
    {
        var region = Open(world, "commands.disks", _runs).StartAll();
        var client = Smr.Get(world["n1"].System).Aggregates("orders");

        Assert.Equal(RebuildOutcome.Unverified, Rebuild(Ids[0], acceptsUnverified: false));
        Assert.Equal([1, 2, 4], region.Ask<int[]>(Ids[0], new GetAmounts()));
        Assert.Equal(RebuildOutcome.Rebuilt, Rebuild(Ids[0], acceptsUnverified: true));
        Assert.Equal([1, 4], region.Ask<int[]>(Ids[0], new GetAmounts()));

        RebuildOutcome Rebuild(string id, bool acceptsUnverified) => world.RunUntil(
            client.RebuildOne(id, 1, new RebuildOptions { DryRun = false, AcceptUnverified = acceptsUnverified }), Minute).Outcome;
    });

    [Fact]
    public void Restored_region_switches() => SimulatedWorld.Run(6, world =>
    {
        var region = Empty(world, _runs, $"akka.smr.regions.orders.restore-from = \"{Backup}\"").StartAll();

        Assert.All(Ids, id => region.Ask<int>(id, new PutAsync(10)));
        region.RunAdmin(static client => client.ResumeAfterRestore());
        world.RunFor(Minute);

        Assert.All(Ids, id => Assert.Equal([1, 2, 3, 4, 10], region.Ask<int[]>(id, new GetAmounts())));
        Assert.True(DecisionsOf(world, region).HandlersMayChange);
    });

    [Fact]
    public void Recovered_region_switches() => SimulatedWorld.Run(7, world =>
    {
        var region = Open(world, "commands.disks", _runs);
        region.Start("n1");
        world.RunFor(TimeSpan.FromSeconds(10));

        RecoverySteps.Recover(world, region, "n1");

        Assert.All(Ids, id => region.Ask<int>(id, new PutAsync(10)));
        Assert.All(Ids, id => Assert.Equal([1, 2, 10], region.Ask<int[]>(id, new GetAmounts())));
        Assert.True(DecisionsOf(world, region).IsSwitched);
    });

    [Fact]
    public void Promoted_standby_switches() => SimulatedWorld.Run(8, world =>
    {
        var sites = OpenSites(world, _runs);
        sites.StartSite(TwoSites.West);
        world.RunFor(TimeSpan.FromSeconds(10));

        sites.Promote(TwoSites.West);

        Assert.All(Ids, id => Assert.Equal(11, sites.Ask("w1", "orders", id, new SmrKeyedCommand(new Put(10), $"key of {id}"))));
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.True(sites.PlanOf(TwoSites.West, "orders").ReplicatesDecisions);
    });

    private static RegionDecisions DecisionsOf(SimulatedWorld world, SimulatedRegion region) =>
        world.RunUntil(region.Operator("n1").GetDecisions(), Minute);
}
