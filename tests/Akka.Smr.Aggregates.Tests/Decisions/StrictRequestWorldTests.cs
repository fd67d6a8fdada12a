using Akka.Actor;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A release adds a property to an aggregate's command, and a new command. Only n3 has it.</summary>
public sealed class StrictRequestWorldTests
{
    [Fact]
    public void Filled_property_needs_only_the_replicas_that_run_the_command() => SimulatedWorld.Run(1, world =>
    {
        var next = new SimulatedRelease(Props.Create<NextShow>()).WithChangedType<Sell, NextSell>();
        var shows = new WalletRegion(world, aggregate: Props.Create<Show>());
        shows.Region.Kill("n3");
        world["n3"].Install(overrides: null, ChangedTypeBinder.SetupFor(next));
        shows.Region.Aggregate = next.StateMachine;
        shows.Region.Start("n3");
        world.RunFor(TimeSpan.FromSeconds(10));
        var reduced = new NextSell(2, IsReduced: true);

        shows.MakeLeader("n1");
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(reduced));
        Assert.Equal(40, OutcomeOf(new NextSell(1)));
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(reduced));
        Assert.Equal(SmrRejection.NotYetHandled, OutcomeOf(new SmrKeyedCommand(reduced, "key")));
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

    internal sealed record Sell(int Seats);

    internal sealed record NextSell(int Seats, bool IsReduced = false);

    internal sealed record Reset;

    internal sealed record Sold(int Price);

    internal sealed record Takings(int Sum = 0);

    internal sealed class Show : Aggregate<Takings>
    {
        public Show()
            : base(new Takings())
        {
            Command<Sell>((_, sell) => Persist(new Sold(40 * sell.Seats)).Reply(40 * sell.Seats));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
        }
    }

    internal sealed class NextShow : Aggregate<Takings>
    {
        public NextShow()
            : base(new Takings())
        {
            Command<NextSell>((_, sell) => Persist(new Sold(PriceOf(sell))).Reply(PriceOf(sell)));
            Command<Reset>((takings, _) => Persist(new Sold(-takings.Sum)).Reply(0));
            Event<Sold>(static (takings, sold) => new Takings(takings.Sum + sold.Price));
        }

        private static int PriceOf(NextSell sell) => sell.Seats * (sell.IsReduced ? 20 : 40);
    }
}
