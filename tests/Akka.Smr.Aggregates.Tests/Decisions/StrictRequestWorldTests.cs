using Akka.Actor;
using Akka.Smr.Calls;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A release adds a property to an aggregate's command, and new commands.</summary>
public sealed class StrictRequestWorldTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public void Filled_property_needs_only_the_replicas_that_run_the_command() => SimulatedWorld.Run(1, world =>
    {
        var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
        Upgrade(world, shows, "n3");
        var reduced = new NextSell(2, IsReduced: true);

        shows.MakeLeader("n1");
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(reduced));
        Assert.Equal(40, OutcomeOf(new NextSell(1)));
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(reduced));
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(new SmrKeyedCommand(reduced, "key")));
        var typed = Smr.Get(world["n3"].System).Aggregates("orders").Execute<int>("a", reduced);
        Assert.Equal(SmrRejection.NotYetHandled, world.RunUntil(typed, Minute).Rejection);
        var transaction = Smr.Get(world["n3"].System).Transaction().Execute("orders", "a", new NextSell(1)).Execute("orders", "b", reduced);
        Assert.Contains("IsReduced", world.RunUntil(transaction.Commit(), Minute).Detail, StringComparison.Ordinal);
        Assert.Equal(SmrRejection.NotHandled, OutcomeOf(new Sold(1)));
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(new Reset()));

        shows.MakeLeader("n3");
        Assert.Equal(40, OutcomeOf(reduced));
        shows.AssertHealthy();
        Assert.DoesNotContain(world.Trace.Lines, static line => line.Contains("its value is ignored", StringComparison.Ordinal));

        object OutcomeOf(object message) => shows.Await(shows.Send("a", message, "n3")) switch
        {
            SmrRejectedException rejected => rejected.Reason,
            var reply => reply,
        };
    }, keepsText: true);

    [Fact]
    public void Timer_that_fills_a_new_property_is_not_logged_while_a_member_lacks_it() => SimulatedWorld.Run(2, world =>
    {
        var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
        Upgrade(world, shows, "n2", "n3");
        shows.MakeLeader("n3");

        Assert.Equal(0, shows.Region.Ask<int>("a", new SellLater(IsReduced: false, AsEffect: false), "n3"));
        var reduced = new SellLater(IsReduced: true, AsEffect: false);
        var withNewStep = Smr.Get(world["n3"].System).Transaction().Execute("orders", "b", new Reset()).Execute("orders", "b", reduced);
        var rejected = world.RunUntil(withNewStep.Commit(), Minute);

        Assert.Equal(SmrRejection.NotYetHandled, rejected.Rejection);
        Assert.Contains("\"IsReduced\"", rejected.Detail, StringComparison.Ordinal);
        Assert.Equal(0, shows.Region.Ask<int>("b", reduced, "n3"));
        Assert.Equal("n1", shows.Leader);
    });

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public void Replaced_event_moves_leadership_only_for_a_command_that_the_old_release_reads_whole(string strict) =>
        SimulatedWorld.Run(1, world =>
        {
            var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
            var release = new SimulatedRelease(Props.Create<PricedShow>()).WithChangedType<Sell, NextSell>();
            Install(world, shows, release, "n3");
            shows.MakeLeader("n3");
            var caller = shows.Region.AddNode("caller", $"akka.smr.group.strict-requests = {strict}");
            caller.Install(overrides: null, ChangedTypeBinder.SetupFor(release));
            shows.Region.StartProxy("caller");
            var term = shows.Region.StatusOf(1, "n3").Term;

            var reduced = shows.Await(shows.Send("a", new NextSell(2, IsReduced: true), "caller"));

            Assert.Equal(SmrRejection.NotYetHandled, Assert.IsType<SmrRejectedException>(reduced).Reason);
            Assert.Contains("TicketsSold", ((Exception)reduced).Message, StringComparison.Ordinal);
            Assert.Equal(term, shows.Region.StatusOf(1, "n3").Term);
            Assert.Equal(80, shows.Region.Ask<int>("a", new NextSell(2), "caller"));
        });

    [Fact]
    public void Shard_that_was_rolled_back_keeps_a_timer_whose_property_it_lacks() => SimulatedWorld.Run(3, world =>
    {
        var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
        Upgrade(world, shows, "n1", "n2", "n3");
        shows.Region.Ask<int>("a", new SellLater(IsReduced: true, AsEffect: false), "n3");

        foreach (var node in shows.Region.Nodes)
            Install(world, shows, new SimulatedRelease(Props.Create<Show>()), node);
        world.RunFor(Minute);
        var fault = shows.Region.StatusOf(1, shows.Leader).ScheduledWorkFault;
        Upgrade(world, shows, "n1", "n2", "n3");

        Assert.Equal(20, shows.Region.Ask<int>("a", new GetSum(), "n3"));
        Assert.Contains("\"IsReduced\"", fault, StringComparison.Ordinal);
    });

    [Fact]
    public void Old_leader_does_not_run_an_effect_without_its_property() => SimulatedWorld.Run(4, world =>
    {
        var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
        Upgrade(world, shows, "n3");
        shows.MakeLeader("n3");
        shows.Region.Ask<int>("a", new SellLater(IsReduced: true, AsEffect: true), "n3");

        shows.MakeLeader("n1");
        world.RunFor(TimeSpan.FromSeconds(3));

        Assert.Equal(new NextSell(1, IsReduced: true), Assert.Single(shows.Region.Calls).Message);
    });

    [Fact]
    public void Old_leader_does_not_give_up_an_effect_that_it_cannot_read() => SimulatedWorld.Run(4, world =>
    {
        var shows = new WalletRegion(world, "group.effects.max-attempts = 1", Props.Create<Show>());
        Upgrade(world, shows, "n3");
        shows.MakeLeader("n3");
        shows.Region.Ask<int>("a", new SellLater(IsReduced: true, AsEffect: true), "n3");
        shows.MakeLeader("n1");
        var fault = shows.Region.StatusOf(1, "n1").ScheduledWorkFault;

        shows.MakeLeader("n3");

        Assert.Equal(2, shows.Region.Calls.Count);
        Assert.Contains("are still retried: 1", fault, StringComparison.Ordinal);
    });

    private static void Upgrade(SimulatedWorld world, WalletRegion shows, params string[] nodes)
    {
        foreach (var node in nodes)
            Install(world, shows, new SimulatedRelease(Props.Create<NextShow>()).WithChangedType<Sell, NextSell>(), node);
    }

    private static void Install(SimulatedWorld world, WalletRegion shows, SimulatedRelease release, string node)
    {
        shows.Region.Kill(node);
        world[node].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        shows.Region.Aggregate = release.StateMachine;
        shows.Region.Start(node);
        world.RunFor(TimeSpan.FromSeconds(10));
    }

    internal sealed record SellLater(bool IsReduced, bool AsEffect);

    internal sealed record GetSum;

    internal sealed record Sell(int Seats);

    internal sealed record NextSell(int Seats, bool IsReduced = false);

    internal sealed record Reset;

    internal sealed record Sold(int Price);

    internal sealed record TicketsSold(int Seats, int Price);

    internal sealed record Takings(int Sum = 0);

    internal sealed class Show : Aggregate<Takings>
    {
        public Show()
            : base(new Takings())
        {
            Command<EffectGivenUp>((_, _) => Reply(0));
            Command<SellLater>((_, _) => Reply(0));
            Command<Sell>((_, sell) => Persist(new Sold(40 * sell.Seats)).Reply(40 * sell.Seats));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
        }
    }

    internal sealed class PricedShow : Aggregate<Takings>
    {
        public PricedShow()
            : base(new Takings())
        {
            Command<NextSell>((_, sell) => Persist(new TicketsSold(sell.Seats, sell.IsReduced ? 20 : 40)).Reply(static after => after.Sum));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
            Event<TicketsSold>(static (takings, sold) => new Takings(takings.Sum + (sold.Seats * sold.Price)));
        }
    }

    internal sealed class NextShow : Aggregate<Takings>
    {
        public NextShow()
            : base(new Takings())
        {
            Command<NextSell>((_, sell) => Persist(new Sold(PriceOf(sell))).Reply(PriceOf(sell)));
            Command<SellLater>((_, later) =>
            {
                if (later.AsEffect)
                    Effects.Run(new NextSell(1, later.IsReduced));
                else
                    Timers.StartSingleTimer("sale", new NextSell(1, later.IsReduced), Minute);
                return Persist(new Sold(0)).Reply(0);
            });
            Command<EffectGivenUp>((_, _) => Reply(0));
            Query<GetSum>(static (takings, _) => takings.Sum);
            Command<Reset>((takings, _) => Persist(new Sold(-takings.Sum)).Reply(0));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
        }

        private static int PriceOf(NextSell sell) => sell.Seats * (sell.IsReduced ? 20 : 40);
    }
}
