using Akka.Actor;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Sites.SiteSteps;
using static Akka.Smr.Aggregates.Tests.Sites.TwoSites;

namespace Akka.Smr.Aggregates.Tests.Sites;

/// <summary>One region on two simulated sites.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class StandbyRegionTests
{
    [Fact]
    public void Standby_serves_local_reads_after_a_split_and_a_restart_and_is_promoted_and_switched_back() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, size: 5).StartAll();
        BookAll(sites, "e1", 1);
        Split(world, sites, East);
        BookAll(sites, "e2", 2);
        sites.UntilFollowed(West);
        AssertLocalReads(sites, West, [1, 2]);
        Assert.All(Enumerable.Range(1, 3), shard => Assert.Equal(3, HostsOf(sites, West, shard).Count));
        AssertRejectsAllButLocalReads(world, sites, "w4");

        sites.CrashSite(East);
        sites.CrashSite(West);
        sites.StartSite(West);
        AssertLocalReads(sites, West, [1, 2]);
        sites.Promote(West);
        BookAll(sites, "w5", 3);
        Assert.True(sites.PlanOf(West, Orders).IsSuspended);
        sites.Operate(West, static site => site.Resume());
        Split(world, sites, West);
        sites.AssertEachSliceIsServedOnce(West);

        sites.StartSite(East);
        sites.Until("east halts", () => "", () => sites.NodesOf(East).All(node => sites.On(node).Site.Role == SiteRole.Halted));
        AssertNotPrimary(sites.Ask("e1", Orders, Ids[0], Local));
        sites.Operate(East, static site => site.Rejoin(discardLostCommands: true));
        sites.UntilFollowed(East);
        AssertLocalReads(sites, East, [1, 2, 3]);
        var began = world.Now;
        sites.SwitchOverTo(East);
        BookAll(sites, "e5", 4);
        Split(world, sites, East);
        Assert.InRange(world.Now - began, TimeSpan.Zero, TimeSpan.FromSeconds(20));
        sites.AssertEachSliceIsServedOnce(East);
        AssertLocalReads(sites, West, [1, 2, 3, 4]);
        AssertRejectsAllButLocalReads(world, sites, "w1");
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Switch_over_places_more_shards_than_fit_into_one_command() => SimulatedWorld.Run(1, world =>
    {
        var sites = new TwoSites(world, more: "shards = 12, group.max-command-bytes = 3000").StartAll();
        BookAll(sites, "e1", 1);

        sites.SwitchOverTo(West);

        BookAll(sites, "w1", 2);
        sites.AssertEachSliceIsServedOnce(West);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Split_whose_new_shard_cannot_start_delays_neither_the_cuts_nor_a_switch_over() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world).StartAll();
        world.RunFor(TimeSpan.FromSeconds(2));
        world["e3"].Crash();
        sites.Until("the split starts", () => "", () => world.RunUntil(sites.On("e1").Region(Orders).Split(1), Long).IsDone);
        BookAll(sites, "e1", 1);
        AssertLocalReads(sites, West, [1]);
        Assert.Equal(3, Assert.Single(sites.PlanOf(East, Orders).Handovers).To);

        sites.SwitchOverTo(West);
        Assert.Equal([0, 1, 2], sites.PlanOf(West, Orders).Groups.Select(static group => group.Number));
        BookAll(sites, "w1", 2);
        Split(world, sites, West);
        sites.AssertEachSliceIsServedOnce(West);
    });

    [Fact]
    public void Region_returns_to_service_after_a_switch_over_that_is_cancelled_before_it_begins() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 1).StartAll();
        BookAll(sites, "e1", 1);
        using var cancellation = new CancellationTokenSource();
        _ = sites.On("w1").Site.SwitchOver(sites, cancellation.Token);
        world.RunUntil(() => sites.Steps.Exists(static step => step.Contains("stopping the commands", StringComparison.Ordinal)), Long);

        cancellation.Cancel();

        Assert.True(sites.PlanOf(East, Orders).IsRecovering);
        sites.Until("the region is released", () => "", () => !sites.PlanOf(East, Orders).IsRecovering);
        using var backup = new MemoryStream();
        world.RunUntil(sites.On("e1").Region(Orders).Backup(backup), Long);
        sites.AssertEachSliceIsServedOnce(East);
        sites.SwitchOverTo(West);
        BookAll(sites, "w1", 2);
        AssertLocalReads(sites, West, [1, 2]);
    });

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    [Trait("Category", "Long")]
    public void Region_returns_to_service_after_a_cancelled_switch_over_although_the_preparing_node_has_crashed(int size, bool restarts) =>
        SimulatedWorld.Run(2, world =>
        {
            var sites = new TwoSites(world, size).StartAll();
            BookAll(sites, "e1", 1);
            using var cancellation = new CancellationTokenSource();
            _ = sites.On("w1").Site.SwitchOver(sites, cancellation.Token);
            world.RunUntil(() => sites.Steps.Exists(static step => step.Contains("stopping the commands", StringComparison.Ordinal)), Long);

            cancellation.Cancel();
            if (restarts)
                sites.NodesOf(East).ToList().ForEach(node => sites.Start(node));
            else
                world["e1"].Crash();

            Assert.True(sites.PlanOf(East, Orders).IsRecovering);
            sites.Until("the region is released", () => "", () => !sites.PlanOf(East, Orders).IsRecovering);
            using var backup = new MemoryStream();
            world.RunUntil(sites.On($"e{size}").Region(Orders).Backup(backup), Long);
            sites.AssertEachSliceIsServedOnce(East);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Recovery_of_an_operator_is_not_released_after_a_cancelled_switch_over(bool isReleasing) => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 1).StartAll();
        using var cancellation = new CancellationTokenSource();
        _ = sites.On("w1").Site.SwitchOver(sites, cancellation.Token);
        world.RunUntil(() => sites.Steps.Exists(static step => step.Contains("stopping the commands", StringComparison.Ordinal)), Long);
        cancellation.Cancel();
        if (isReleasing)
        {
            var prepared = sites.PlanOf(East, Orders).Version;
            world["e1"].Disk.WriteLatency = Latency.Of(TimeSpan.FromMilliseconds(300));
            sites.Until("the release has begun", () => "", () => sites.PlanOf(East, Orders).Version > prepared);
            Assert.NotNull(sites.PlanOf(East, Orders).PreparedIn);
        }

        world.RunUntil(sites.On("e1").Client($"{Orders}.0").Execute<RecoveryState>(new BeginRecovery()), Long);
        world.RunFor(TimeSpan.FromSeconds(30));

        Assert.True(sites.PlanOf(East, Orders) is { IsRecovering: true, PreparedIn: null });
    });

    [Fact]
    public void Switch_over_is_reversed_with_all_shards_right_after_the_old_primary_has_restarted() => SimulatedWorld.Run(2, world =>
    {
        var sites = new TwoSites(world, size: 1).StartAll();
        BookAll(sites, "e1", 1);
        using var cancellation = new CancellationTokenSource();
        _ = sites.On("w1").Site.SwitchOver(sites, cancellation.Token);
        world.RunUntil(() => sites.Steps.Exists(static step => step.Contains("moving", StringComparison.Ordinal)), Long);
        world.RunFor(TimeSpan.FromMilliseconds(120));
        cancellation.Cancel();
        world.RunFor(TimeSpan.FromSeconds(3));
        Assert.Equal("w1", Assert.Single(world.RunUntil(sites.On("w1").Status($"{Orders}.1"), Long).Members).Name);
        sites.Start("e1");
        world.RunUntil(() => sites.On("e1").Site.Role == SiteRole.HandingOver, Long);

        // This is too short to get the plan from the other site.
        world.RunFor(TimeSpan.FromMilliseconds(10));

        world.RunUntil(sites.On("e1").Site.SwitchOver(), Long);

        BookAll(sites, "e1", 2);
        sites.AssertEachSliceIsServedOnce(East);
        AssertLocalReads(sites, West, [1, 2]);
    });

    /// <summary>The caller's node crashes at each step of the region that it reports for the first time.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void Interrupted_change_of_the_primary_is_completed_through_another_node(bool isPromotion) => SimulatedWorld.Run(3, world =>
    {
        var sites = new TwoSites(world).StartAll();
        BookAll(sites, "e1", 1);
        sites.UntilFollowed(West);
        world.RunUntil(sites.On("e1").Region(Orders).Merge(1, into: 2), Long);
        world.RunFor(TimeSpan.FromMilliseconds(isPromotion ? 500 : 0));
        if (isPromotion)
            sites.CrashSite(East);

        var (seen, crashes) = (new HashSet<string>(), 0);
        while (true)
        {
            var node = sites.NodesOf(West)[crashes % 3];
            var call = isPromotion ? sites.On(node).Site.Promote(Confirmed, sites) : sites.On(node).Site.SwitchOver(sites);
            world.RunUntil(() => call.IsCompleted
                || (sites.Steps is [.., var step] && step.StartsWith("orders:", StringComparison.Ordinal) && seen.Add(step)), Long);
            if (call.IsCompleted)
            {
                world.RunUntil(call, Long);
                break;
            }

            crashes++;
            sites.Start(node);
            world.RunFor(TimeSpan.FromSeconds(3));
        }

        Assert.InRange(crashes, 4, 10);
        sites.AssertEachSliceIsServedOnce(West);
        BookAll(sites, "w1", 2);
        AssertLocalReads(sites, West, [1, 2]);
        Assert.Equal(isPromotion, sites.PlanOf(West, Orders).IsSuspended);
    });

    [Fact]
    [Trait("Category", "Long")]
    public void Repeated_promotion_leaves_a_region_alone_whose_members_have_moved() => SimulatedWorld.Run(4, world =>
    {
        var sites = new TwoSites(world, size: 4).StartAll();
        sites.CrashSite(East);
        sites.Promote(West);
        sites.Operate(West, static site => site.Resume());
        world.RunFor(TimeSpan.FromSeconds(3));
        world.RunUntil(sites.On("w1").Region(Orders).PauseRebalancing(), Long);
        sites.AssertEachSliceIsServedOnce(West);
        var members = sites.PlanOf(West, Orders).Find(1)!.Members;
        Assert.True(world.RunUntil(
            sites.On("w1").Region(Orders).Move(1, members[0], sites.NodesOf(West).Except(members).Single()), Long).IsDone);
        Split(world, sites, West);
        sites.AssertEachSliceIsServedOnce(West);

        var before = sites.PlanOf(West, Orders);
        sites.Promote(West);
        Assert.Equal(before.Version, sites.PlanOf(West, Orders).Version);
        BookAll(sites, "w2", 1);
    });

    [Fact]
    public void Region_whose_plan_is_still_empty_at_the_cut_starts_after_the_promotion() => SimulatedWorld.Run(6, world =>
    {
        // Without its actor, the region sends no heartbeat.
        var sites = new TwoSites(world, size: 1);
        sites.StartSite(East);
        world["e1"].System.ActorSelection($"/system/smr-region-{Orders}").Tell(PoisonPill.Instance);
        sites.StartSite(West);
        world.RunFor(TimeSpan.FromSeconds(5));
        Assert.Empty(sites.PlanOf(East, Orders).Nodes);
        sites.CrashSite(East);
        sites.Promote(West);
        BookAll(sites, "w1", 1);
        sites.AssertEachSliceIsServedOnce(West);
    });

    [Fact]
    public void Region_that_has_not_started_at_the_primary_starts_after_the_promotion() => SimulatedWorld.Run(5, world =>
    {
        // The region waits for its fourth node.
        var sites = new TwoSites(world, size: 4);
        sites.NodesOf(East).Take(3).Concat(sites.NodesOf(West)).ToList().ForEach(node => sites.Start(node));
        sites.Until("west has a plan", () => "", () => RegionExtension.Find(world["w1"].System, Orders)!.Plan.Groups.Count > 0);
        AssertNotPrimary(sites.Ask("w1", Orders, Ids[0], new Book(1, 0)));
        sites.CrashSite(East);
        sites.Promote(West);
        sites.Operate(West, static site => site.Resume());
        sites.Until("the region starts", () => "", () => sites.PlanOf(West, Orders).IsFounded);
        BookAll(sites, "w4", 1);
        sites.AssertEachSliceIsServedOnce(West);
    });
}
