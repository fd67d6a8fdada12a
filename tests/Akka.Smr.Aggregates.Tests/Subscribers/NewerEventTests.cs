using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Projections;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>A release adds a member to an event. The member n1 has it, and the proxy n2, which runs the subscriber, does not.</summary>
[Trait("Category", "Slow")]
[Trait("Clock", "Virtual")]
public sealed class NewerEventTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Fact]
    public void Runner_that_would_drop_a_value_leaves_the_event_to_a_node_with_the_leaders_code() => SimulatedWorld.Run(1, world =>
    {
        var (region, seen) = (StartWithDiscount(world), new List<object>());
        region.StartProxy("n2");
        var old = Subscribe(world, "n2", seen);
        world.RunFor(TimeSpan.FromSeconds(20));

        Assert.Contains("cannot read Sold.Discount", old.Status.Problem);
        Assert.Equal([new Sold(10)], seen.Distinct());

        world.RunUntil(Subscribe(world, "n1", seen).WaitUntilCurrent(), Long);
        Assert.Equal([new Sold(10), new NextSold(20, Discount: 4)], seen.Distinct());
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Runner_leaves_an_event_to_newer_code_after_old_code_has_become_leader(bool isWriterDown) => SimulatedWorld.Run(3, world =>
    {
        var (region, seen) = (StartWithOldFollowers(world), new List<object>());
        if (isWriterDown)
            region.Kill("n1");
        else
            Lead(world, "n2");
        Subscribe(world, "n2", seen);
        world.RunFor(TimeSpan.FromSeconds(40));

        Assert.DoesNotContain(new Sold(20), seen);

        if (isWriterDown)
            region.Start("n1");
        world.RunUntil(Subscribe(world, "n1", seen).WaitUntilCurrent(), Long);
        Assert.Equal([new NextSold(20, Discount: 4)], seen.Distinct());
    });

    [Fact]
    public void Runner_does_without_a_value_whose_only_reader_stays_down() => SimulatedWorld.Run(4, world =>
    {
        var (region, seen) = (StartWithOldFollowers(world), new List<object>());
        region.Kill("n1");
        Subscribe(world, "n2", seen);

        world.RunUntil(() => seen.Count > 0, TimeSpan.FromMinutes(6));

        Assert.Equal([new Sold(20)], seen);
    });

    [Fact]
    public void Runner_does_without_a_value_that_the_leaders_code_lacks_too() => SimulatedWorld.Run(2, world =>
    {
        var (region, seen) = (StartWithDiscount(world), new List<object>());
        world.RunUntil(Smr.Get(world["n1"].System).Client("orders.1").TakeSnapshot(), Long);
        region.Kill("n1");
        world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(new SimulatedRelease(Props.Create<Till>())));
        region.Aggregate = Props.Create<Till>();
        region.Start("n1");

        world.RunUntil(Subscribe(world, "n1", seen).WaitUntilCurrent(), Long);

        Assert.Equal([new Sold(10), new Sold(20)], seen.Distinct());
    });

    private static SimulatedRegion StartWithDiscount(SimulatedWorld world)
    {
        var release = new SimulatedRelease(Props.Create<NextTill>()).WithChangedType<Sold, NextSold>();
        var region = new SimulatedRegion(world, 2, "members = [\"n1=akka.tcp://sim@n1:2552\"], replicas = 1, shards = 1")
        {
            Aggregate = release.StateMachine,
        };
        world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        region.Start("n1");
        region.Until(static plan => plan.IsFounded, Long);
        region.Ask<int>("till", new Sell(10, Discount: 0));
        region.Ask<int>("till", new Sell(20, Discount: 4));
        return region;
    }

    /// <summary>Starts three members, of which only n1 has the new release, and lets n1 publish an event with the new member.</summary>
    private static SimulatedRegion StartWithOldFollowers(SimulatedWorld world)
    {
        var release = new SimulatedRelease(Props.Create<NextTill>()).WithChangedType<Sold, NextSold>();
        var region = new SimulatedRegion(world, 3, "shards = 1, replace-after = 1 h") { Aggregate = Props.Create<Till>() };
        region.Start("n2");
        region.Start("n3");
        region.Aggregate = release.StateMachine;
        world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        region.Start("n1");
        world.RunUntil(Smr.Get(world["n1"].System).WaitUntilServing(), Long);
        Lead(world, "n1");
        region.Ask<int>("till", new Sell(20, Discount: 4));
        return region;
    }

    private static void Lead(SimulatedWorld world, string node) =>
        world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TransferLeadership(node), Long).ValueOrThrow();

    private static ProjectionClient Subscribe(SimulatedWorld world, string node, List<object> seen)
    {
        var smr = Smr.Get(world[node].System);
        _ = smr.RunSubscriber("orders", new Sales(seen));
        return smr.Projection("sales");
    }

    internal sealed record Sell(int Price, int Discount);

    internal sealed record Sold(int Price);

    internal sealed record NextSold(int Price, int Discount = 0);

    internal sealed class Till : Aggregate<int>
    {
        public Till()
        {
            Command<Sell>((_, sell) => Persist(new Sold(sell.Price)).Reply(0));
            Event<Sold>(static (sum, sold) => sum + sold.Price);
        }
    }

    internal sealed class NextTill : Aggregate<int>
    {
        public NextTill()
        {
            Command<Sell>((_, sell) => Persist(new NextSold(sell.Price, sell.Discount)).Reply(0));
            Event<NextSold>(static (sum, sold) => sum + sold.Price);
        }
    }

    private sealed class Sales(List<object> seen) : EventSubscriber("sales", StartAt.Beginning)
    {
        public override Task Handle(IReadOnlyList<AggregateEvent> events, CancellationToken cancellationToken)
        {
            seen.AddRange(events.Select(static one => one.Event));
            return Task.CompletedTask;
        }

        public override bool Skips(AggregateEvent failed, Exception exception) => true;
    }
}
