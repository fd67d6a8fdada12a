using Akka.Actor;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>Deploys releases that change or retire a subscriber to the proxies n2 and n3. The node n1 has the regions.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class SubscriberRolloutTests
{
    private const string Members = "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1";

    private static readonly string[] Orders = ["orders"];
    private static readonly string[] Guests = ["guests"];
    private static readonly string[] Both = ["guests", "orders"];
    private static readonly TimeSpan Takeover = TimeSpan.FromSeconds(2);

    [Theory]
    [InlineData("orders", "guests", StartAt.Beginning)]
    [InlineData("guests", "orders", StartAt.Now)]
    public void Subscriber_that_gains_a_region_repeats_nothing_also_after_a_rollback(string first, string added, StartAt startAt) =>
        SimulatedWorld.Run(1, world =>
        {
            var releases = new Releases(world);
            releases.Add(added, 1);
            releases.Deploy("n2", Both, [first], startAt);
            releases.Add(first, 2);
            releases.AssertDelivered("n2", 2);

            // The node of the earlier release keeps running it.
            releases.Deploy("n3", Both, [first, added], startAt);
            releases.Add(first, 3);
            releases.Numbers.Await(releases.Numbers.On("n3").WaitFor(first, "id"));
            releases.AssertDelivered("n2", 3);
            releases.Deploy("n2", Both, [added, first], startAt);
            releases.Add(added, 4);
            releases.AssertDelivered("n3", startAt == StartAt.Now ? [4] : [1, 4]);

            world["n3"].Kill();
            releases.Deploy("n2", [first], [first], startAt);
            releases.Add(first, 5);
            releases.Add(added, 6);
            releases.AssertDelivered("n2", 5);
            releases.Deploy("n2", Both, Both, startAt);
            releases.AssertDelivered("n2", 6);
        });

    [Fact]
    public void Subscriber_that_loses_the_region_of_its_row_keeps_its_position_and_its_skipped_events() => SimulatedWorld.Run(2, world =>
    {
        var releases = new Releases(world);
        releases.Numbers.SkipsAll = true;
        releases.Numbers.Before = static (number, _) => number == 3 ? throw new FormatException() : Task.CompletedTask;
        releases.Deploy("n2", Both, Both);
        releases.Add("guests", 1);
        releases.Add("orders", 2, 3);
        releases.Numbers.AwaitCurrent("n2");
        releases.Numbers.Deliveries.Clear();

        releases.Numbers.Await(releases.Deploy("n3", Both, Orders).RetireProjection("guests", SubscribedRegion.Name));
        releases.Add("orders", 4);
        releases.AssertDelivered("n3", 4);
        world["n2"].Kill();
        releases.Add("orders", 5);
        releases.AssertDelivered("n3", 5);
        world.RunFor(3 * Takeover);
        Assert.False(releases.IsRetainedIn("guests"));

        releases.Numbers.Before = static (_, _) => Task.CompletedTask;
        releases.Deploy("n3", Orders, Orders);
        Assert.Equal(1, world.RunUntil(releases.Numbers.On("n3").RetrySkipped(), SubscribedRegion.Long));
        releases.AssertDelivered("n3", 3);
        releases.Deploy("n3", Both, Both);
        releases.Add("guests", 6);
        releases.AssertDelivered("n3", 6);
    });

    [Fact]
    public void Subscriber_whose_node_lacks_the_region_of_its_row_continues_at_its_subscriptions() => SimulatedWorld.Run(3, world =>
    {
        var releases = new Releases(world);
        releases.Deploy("n2", Both, Both);
        releases.Add("guests", 1);
        releases.Add("orders", 2);
        releases.AssertDelivered("n2", 1, 2);
        world.RunFor(Takeover);

        releases.Deploy("n2", Orders, Orders);
        releases.Add("orders", 3);
        releases.AssertDelivered("n2", 3);

        // The rollback finds two rows.
        releases.Deploy("n2", Both, Both);
        releases.Add("orders", 4);
        releases.AssertDelivered("n2", 4);
    });

    [Fact]
    public void Change_of_regions_waits_under_a_hold_and_leaves_the_row_for_a_rollback() => SimulatedWorld.Run(4, world =>
    {
        var releases = new Releases(world, "akka.smr-upgrade.hold-feature-level = 10");
        releases.Deploy("n2", Both, Orders);
        releases.Add("orders", 1);
        releases.AssertDelivered("n2", 1);

        releases.Deploy("n2", Both, Both);
        releases.Add("orders", 2);
        var blocked = Assert.ThrowsAny<InvalidOperationException>(() => releases.Numbers.AwaitCurrent("n2"));

        Assert.Contains("needs feature level 11", blocked.Message);
        Assert.Equal("the feeds of the region orders", releases.RowIn("orders").Row.Source);
        Assert.False(releases.RowIn("guests").HasBegun);
        releases.Deploy("n2", Both, Orders);
        releases.AssertDelivered("n2", 2);
    });

    [Fact]
    public void Retirement_during_a_rollout_lets_the_old_node_continue_and_ends_after_it() => SimulatedWorld.Run(5, world =>
    {
        var releases = new Releases(world);
        releases.Deploy("n2", Orders, Orders);
        releases.Add("orders", 1);
        releases.AssertDelivered("n2", 1);

        world.RunUntil(releases.Deploy("n3", Orders, []).RetireProjection("orders", SubscribedRegion.Name), Takeover);
        releases.Add("orders", 2);
        world.RunFor(3 * Takeover);
        releases.AssertDelivered("n2", 2);
        Assert.False(releases.Numbers.On("n2").Status.IsDegraded);
        Assert.True(releases.IsRetainedIn("orders"));

        world["n2"].Kill();
        world.RunFor(3 * Takeover);
        Assert.False(releases.IsRetainedIn("orders"));
    });

    [Theory]
    [InlineData(23, new[] { 2 })]
    [InlineData(25, new[] { 1, 2 })]
    public void Retired_subscriber_continues_after_a_rollback_and_begins_again_after_a_day(int hours, int[] expected) =>
        SimulatedWorld.Run(6, world =>
        {
            var releases = new Releases(world);
            releases.Deploy("n2", Orders, Orders);
            releases.Add("orders", 1);
            releases.AssertDelivered("n2", 1);
            releases.Numbers.Await(releases.Deploy("n2", Orders, []).RetireProjection("orders", SubscribedRegion.Name));
            releases.Add("orders", 2);

            world["n2"].Clock.Skew(TimeSpan.FromHours(hours));
            releases.Deploy("n2", Orders, Orders);

            releases.AssertDelivered("n2", expected);
        });

    [Fact]
    public void Retired_subscriber_makes_room_in_a_full_region() => SimulatedWorld.Run(7, world =>
    {
        var releases = new Releases(world);
        var smr = Smr.Get(world["n1"].System);
        foreach (var number in Enumerable.Range(0, SubscriberRows.MaxRows))
        {
            var table = new SubscriberTable(smr, $"other{number}");
            releases.Numbers.Await(table.Write("guests", table.CommandFor(0, ProjectionRow.Unused with { Token = 1 }), default));
        }

        releases.Numbers.Await(smr.RetireProjection("guests", "other7"));
        releases.Deploy("n2", Guests, Guests);
        releases.Add("guests", 1);

        releases.AssertDelivered("n2", 1);
    });

    private sealed class Releases
    {
        private readonly SimulatedWorld _world;
        private readonly Smr _member;

        public Releases(SimulatedWorld world, string settings = "")
        {
            _world = world;
            var ofSystems = $"akka.smr.regions.guests {{ {Members} }}\nakka.smr.projections.takeover-after = 2 s\n{settings}";
            Numbers = new SubscribedRegion(world, 3, startAt: null, Members, ofSystems);
            Numbers.Region.Start("n1");
            _member = Smr.Get(world["n1"].System);
            _member.StartAggregates(RegionSettings.Create("guests", _member.System.Settings.Config), Props.Create<Ledger>());
            Numbers.Await(_member.WaitUntilServing());
        }

        public SubscribedRegion Numbers { get; }

        public Smr Deploy(string node, string[] started, string[] read, StartAt startAt = StartAt.Beginning)
        {
            _world.RunFor(TimeSpan.FromMilliseconds(10));
            return Numbers.Deploy(node, started, read, startAt);
        }

        public void Add(string region, params int[] numbers)
        {
            foreach (var number in numbers)
                _world.RunUntil(_member.Aggregates(region).Execute<int>("id", new Add(number)), SubscribedRegion.Long).ValueOrThrow();
        }

        /// <summary>Checks the deliveries since the last call. The simulation repeats some batches.</summary>
        public void AssertDelivered(string node, params int[] expected)
        {
            Numbers.AwaitCurrent(node);
            Assert.Equal(expected, Numbers.Numbers);
            Assert.Single(Numbers.Deliveries.DistinctBy(static one => one.Node));
            Numbers.Deliveries.Clear();
        }

        public StoredSubscriber RowIn(string region) =>
            _world.RunUntil(new SubscriberTable(_member, SubscribedRegion.Name).Read(region, false, default), SubscribedRegion.Long);

        public bool IsRetainedIn(string region)
        {
            var query = _member.Client($"{region}.1").Query<Holdings>(new GetHoldings());
            return _world.RunUntil(query, SubscribedRegion.Long).Value!.Copies is not null;
        }
    }
}
