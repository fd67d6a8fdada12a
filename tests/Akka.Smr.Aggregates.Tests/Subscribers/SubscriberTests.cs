using Akka.Actor;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Runs a subscriber on virtual time.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SubscriberTests
{
    private static readonly TimeSpan Settled = TimeSpan.FromSeconds(15);

    [Fact]
    public void One_node_delivers_also_during_a_long_call_and_another_continues_at_its_position() => SimulatedWorld.Run(1, world =>
    {
        var numbers = new SubscribedRegion(world, 3, StartAt.Beginning);
        var version = numbers.Region.StartAll().RunAdmin(static region => region.Plan()).Version;
        numbers.Before = static (number, wait) => number == 2 ? wait(TimeSpan.FromSeconds(25)) : Task.CompletedTask;
        numbers.Add("a", 1, 2, 3);
        numbers.AwaitCurrent();

        var runner = Assert.Single(numbers.Deliveries.Select(static one => one.Node).Distinct());
        Assert.Equal([1, 2, 3], numbers.Numbers);
        Assert.Equal(version, numbers.Region.RunAdmin(static region => region.Plan()).Version);

        numbers.Deliveries.Clear();
        numbers.Region.Kill(world.Nodes.Single(node => node.System == runner).Name);
        world.RunFor(TimeSpan.FromSeconds(5));
        numbers.Add("a", 4);
        numbers.AwaitCurrent(numbers.Region.Refs[0].Node);
        Assert.Equal([4], numbers.Numbers);
    });

    [Fact]
    public void Runner_that_leaves_in_order_hands_over_at_once() => SimulatedWorld.Run(9, world =>
    {
        var numbers = new SubscribedRegion(world, 2, startAt: null, "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1");
        numbers.Region.Start("n1");
        numbers.Region.StartProxy("n2");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        numbers.StartAt = StartAt.Beginning;
        numbers.Subscribe(world["n2"].System);
        numbers.Until(static status => status.State == ProjectionState.Running, "n2");
        numbers.Subscribe(world["n1"].System);

        _ = world["n2"].Leave();
        numbers.Add("a", 1);
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Contains(numbers.Deliveries, one => one.Node == world["n1"].System);
    });

    [Fact]
    public void Subscriber_that_starts_now_gets_only_later_events_and_is_not_rebuilt() => SimulatedWorld.Run(2, world =>
    {
        var numbers = new SubscribedRegion(world, 1, startAt: null);
        numbers.Region.StartAll();
        numbers.Add("a", 1, 2);
        world.RunFor(TimeSpan.FromSeconds(1));
        numbers.StartAt = StartAt.Now;
        numbers.Subscribe(world["n1"].System);
        numbers.Add("a", 3);
        numbers.Add("b", 4);

        numbers.AwaitCurrent();
        Assert.Equal([3, 4], numbers.Numbers.Order());
        var refusal = Assert.ThrowsAny<InvalidOperationException>(() => numbers.Await(numbers.On("n1").Rebuild()));
        Assert.Contains("StartAt.Now", refusal.Message);
    });

    [Fact]
    public void Subscriber_that_starts_now_gets_the_commands_that_precede_its_first_step() => SimulatedWorld.Run(3, world =>
    {
        var numbers = new SubscribedRegion(world, 2, startAt: null, "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1");
        numbers.Region.Start("n1");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        world.Network.Between("n1", "n2").Partition();
        numbers.Region.StartProxy("n2");
        numbers.StartAt = StartAt.Now;
        numbers.Subscribe(world["n2"].System);
        numbers.Add("a", [.. Enumerable.Range(1, 40)]);
        Assert.Empty(numbers.Deliveries);

        world.Network.Between("n1", "n2").Heal();
        numbers.AwaitCurrent("n2");
        Assert.Equal(Enumerable.Range(1, 40), numbers.Numbers);
    });

    [Fact]
    public void Subscriber_that_starts_now_gets_its_nodes_first_command_if_a_later_node_is_faster() => SimulatedWorld.Run(15, world =>
    {
        var numbers = new SubscribedRegion(world, 3, startAt: null, "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1");
        numbers.Region.Start("n1");
        numbers.Region.StartProxy("n2");
        numbers.Region.StartProxy("n3");
        numbers.Region.Ask<int>("a", new Add(1), "n3");
        numbers.Region.Ask<int>("a", new Add(2), "n2");
        world.Network.Between("n1", "n2").Delay(Latency.Of(TimeSpan.FromMilliseconds(100)));
        world.RunFor(TimeSpan.FromSeconds(1));

        numbers.StartAt = StartAt.Now;
        numbers.Subscribe(world["n2"].System);
        numbers.Region.Ask<int>("a", new Add(3), "n2");
        numbers.Subscribe(world["n3"].System);
        numbers.AwaitCurrent("n3");

        Assert.Equal([3], numbers.Numbers);
    });

    [Fact]
    public void Subscriber_that_has_long_awaited_its_region_is_not_overtaken_by_a_later_node() => SimulatedWorld.Run(11, world =>
    {
        const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1";
        var numbers = new SubscribedRegion(world, 2, StartAt.Now, Members, "akka.smr.projections.takeover-after = 2 m");
        numbers.Region.StartProxy("n2");
        numbers.Subscribe(world["n2"].System);
        world.RunFor(TimeSpan.FromSeconds(125));

        numbers.StartAt = null;
        numbers.Region.Start("n1");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        numbers.Add("a", 1);
        world.RunFor(Settled);
        numbers.StartAt = StartAt.Now;
        numbers.Subscribe(world["n1"].System);
        numbers.AwaitCurrent();

        Assert.Equal([1], numbers.Numbers);
    });

    [Fact]
    public void Subscriber_that_awaits_a_new_region_gets_the_other_regions_events_since_its_first_start() => SimulatedWorld.Run(12, world =>
    {
        const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1";
        const string Added = "akka.smr.regions.added { members = [\"n2=akka.tcp://sim@n2:2552\"], replicas = 1 }";
        var numbers = new SubscribedRegion(world, 2, startAt: null, Members, Added) { OtherRegion = "added" };
        numbers.Region.Start("n1");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        numbers.Add("a", 1);
        numbers.StartAt = StartAt.Now;
        numbers.Restart("n1");
        numbers.Add("a", 2);
        world.RunFor(Settled);

        numbers.Restart("n1");
        var last = numbers.Region.StartWithoutRegion("n2");
        Smr.Get(last).StartAggregates(RegionSettings.Create("added", last.Settings.Config), Props.Create<Ledger>());
        numbers.AwaitCurrent();

        Assert.Equal([2], numbers.Numbers);
    });

    [Fact]
    public void Subscriber_that_is_retired_while_its_node_starts_loses_its_position() => SimulatedWorld.Run(14, world =>
    {
        var numbers = new SubscribedRegion(world, 1, StartAt.Beginning);
        numbers.Region.StartAll();
        numbers.Add("a", 1);
        numbers.AwaitCurrent();
        numbers.Deliveries.Clear();

        numbers.StartAt = null;
        numbers.Restart("n1");
        numbers.Await(Smr.Get(world["n1"].System).RetireProjection("orders", SubscribedRegion.Name));
        numbers.StartAt = StartAt.Beginning;
        numbers.Subscribe(world["n1"].System);
        numbers.AwaitCurrent();

        Assert.Equal([1], numbers.Numbers);
    });

    [Fact]
    public void Subscriber_that_awaits_the_bootstrap_asks_for_no_upgrade() => SimulatedWorld.Run(15, world =>
    {
        var numbers = new SubscribedRegion(world, 3, StartAt.Beginning);
        numbers.Region.Start("n1");

        Assert.Contains("is unavailable", numbers.Until(static status => status.Problem is not null).Problem);
    });

    [Fact]
    public void Pause_holds_the_runner_of_another_node_and_is_no_alarm() => SimulatedWorld.Run(4, world =>
    {
        var numbers = new SubscribedRegion(world, 3, StartAt.Beginning, ofSystems: "akka.smr.projections.max-lag = 1 s");
        numbers.Region.StartAll();
        numbers.Add("a", 1);
        numbers.AwaitCurrent();
        var other = world.Nodes.First(node => node.System != numbers.Deliveries[0].Node).Name;

        numbers.Await(numbers.On(other).Pause());
        Assert.True(numbers.On(other).Status.IsPausedByOperator);
        numbers.Add("a", 2);
        world.RunFor(Settled);

        Assert.Equal([1], numbers.Numbers);
        Assert.All(
            numbers.Region.Nodes, node => Assert.True(numbers.On(node).Status is { State: ProjectionState.Paused, IsDegraded: false }));
        numbers.Await(numbers.On("n2").Resume());
        numbers.AwaitCurrent();
        Assert.Equal([1, 2], numbers.Numbers);
    });

    [Fact]
    public void Lag_is_shown_while_the_stamps_of_a_corrected_clock_are_in_the_future() => SimulatedWorld.Run(10, world =>
    {
        var numbers = new SubscribedRegion(world, 1, StartAt.Beginning, ofSystems: "akka.smr.projections.max-lag = 10 s");
        numbers.Region.StartAll();
        world["n1"].Clock.Skew(TimeSpan.FromDays(1));
        numbers.Add("a", 1);
        world["n1"].Clock.Skew(TimeSpan.Zero);
        numbers.AwaitCurrent();

        numbers.Before = static (_, wait) => wait(2 * Settled);
        numbers.Add("a", 2);
        world.RunFor(Settled);

        Assert.True(numbers.On("n1").Status.IsDegraded, $"{numbers.On("n1").Status}");
    });

    [Fact]
    public void Subscriber_with_a_failing_event_stays_degraded_while_its_source_is_slow() => SimulatedWorld.Run(15, world =>
    {
        const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1";
        var numbers = new SubscribedRegion(world, 2, startAt: null, Members, "akka.smr.projections.max-lag = 30 s");
        numbers.Region.Start("n1");
        numbers.Region.StartProxy("n2");
        numbers.Region.Until(static plan => plan.IsFounded, SubscribedRegion.Long);
        numbers.Before = static (_, _) => throw new FormatException();
        numbers.StartAt = StartAt.Beginning;
        numbers.Subscribe(world["n2"].System);
        numbers.Add("a", 1);
        numbers.Until(static status => status is { FailingEvent: not null, IsDegraded: true }, "n2");

        // An attempt may then renew its row before the event has arrived again.
        world.Network.Between("n1", "n2").Delay(Latency.Of(TimeSpan.FromSeconds(0.8)));
        for (var end = world.Now + (4 * Settled); world.Now < end; world.RunFor(TimeSpan.FromMilliseconds(100)))
            Assert.True(numbers.On("n2").Status.IsDegraded, $"{numbers.On("n2").Status}");
    });

    [Fact]
    public void Skipped_events_are_retried_unless_their_aggregate_was_erased() => SimulatedWorld.Run(5, world =>
    {
        var numbers = new SubscribedRegion(world, 1, StartAt.Beginning);
        numbers.Region.StartAll();
        HashSet<int> poisons = [2, 4, 5];
        numbers.Before = (number, _) => poisons.Contains(number) ? throw new FormatException("secret") : Task.CompletedTask;
        numbers.Add("a", 1, 2, 3);
        var (client, failing) = (numbers.On("n1"), numbers.Until(static status => status.FailingEvent is not null));

        Assert.Equal([1], numbers.Numbers);
        Assert.Contains($"smr projection skip numbers {failing.FailingEvent}", failing.Problem);
        Assert.DoesNotContain("secret", failing.Problem);
        Assert.Contains(failing.FailingEvent!, Assert.ThrowsAny<InvalidOperationException>(() => numbers.Await(client.Skip("x"))).Message);
        numbers.Await(client.Skip(failing.FailingEvent!));
        Assert.True(client.Status is { Skipped: 1, FailingEvent: null }, $"{client.Status}");

        numbers.SkipsAll = true;
        numbers.Add("a", 4);
        numbers.Add("erased", 5);
        numbers.Region.Ask<bool>("erased", new EraseAggregate());
        numbers.AwaitCurrent();
        numbers.Until(static status => status.Skipped == 2);
        poisons.ExceptWith([2, 5]);

        Assert.Equal(1, world.RunUntil(client.RetrySkipped(), SubscribedRegion.Long));
        Assert.Equal([1, 3, 2], numbers.Numbers);
        Assert.Equal(failing.FailingEvent, numbers.Deliveries[^1].Event.Key);
        Assert.Equal(1, client.Status.Skipped);

        poisons.Clear();
        numbers.Deliveries.Clear();
        numbers.Await(client.Rebuild());
        numbers.AwaitCurrent();
        Assert.Equal([1, 2, 3, 4, 5], numbers.Numbers.Order());
        Assert.Equal(0, client.Status.Skipped);
    });

    [Fact]
    public void Call_that_takes_over_a_minute_is_cancelled_and_named_and_then_gets_more_time() => SimulatedWorld.Run(6, world =>
    {
        var numbers = new SubscribedRegion(world, 1, StartAt.Beginning, "beacon-interval = 10 s, away-after = 1 m, replace-after = 5 m");
        numbers.Region.StartAll();
        numbers.SkipsAll = true;
        numbers.Before = (_, wait) => numbers.Deliveries.Count == 0 ? wait(TimeSpan.FromSeconds(90)) : Task.CompletedTask;
        numbers.Add("a", 1);

        var status = numbers.Until(static status => status.FailingEvent is not null);
        Assert.Contains("has not returned within 60 s, and was cancelled", status.Problem);
        numbers.AwaitCurrent();
        Assert.Equal(status.FailingEvent, numbers.Deliveries[0].Event.Key);
        Assert.Equal(0, numbers.On("n1").Status.Skipped);
    });

    [Fact]
    public void Restored_subscriber_is_silent_until_the_region_resumes_and_continues_at_the_backups_position()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "orders.backup").Replace('\\', '/');
        SimulatedWorld.Run(7, world =>
        {
            var numbers = new SubscribedRegion(world, 1, StartAt.Beginning);
            numbers.Region.StartAll();
            numbers.Add("a", 1);
            numbers.AwaitCurrent();
            numbers.Before = static (_, _) => throw new TimeoutException();
            numbers.Add("a", 2);
            world.RunUntil(numbers.Region.Operator("n1").Backup(path), SubscribedRegion.Long);
        });

        SimulatedWorld.Run(8, world =>
        {
            var numbers = new SubscribedRegion(world, 1, StartAt.Beginning, $"restore-from = \"{path}\"");
            numbers.Region.StartAll();
            world.RunFor(Settled);
            Assert.Contains("ResumeAfterRestore", numbers.On("n1").Status.Problem);
            Assert.Empty(numbers.Deliveries);

            numbers.Region.RunAdmin(static region => region.ResumeAfterRestore());
            numbers.Add("a", 3);
            numbers.AwaitCurrent();
            Assert.Equal([2, 3], numbers.Numbers);
        });
    }
}
