using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A release adds a property to an actor's timer message, and is rolled back while such a timer is in a snapshot.</summary>
[Trait("Clock", "Virtual")]
public sealed class RolledBackTimerTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(20);

    private static readonly SimulatedRelease Former = new(Props.Create<Shop>());
    private static readonly SimulatedRelease Next = new SimulatedRelease(Props.Create<NextShop>()).WithChangedType<Charge, NextCharge>();

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void Timer_fires_only_in_code_that_has_its_filled_properties(int discount) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 1);
        var shop = Start(Next);
        world.RunUntil(shop.Execute<int>(new Buy(discount)), Patience).ValueOrThrow();
        world.RunUntil(shop.TakeSnapshot(), Patience).ValueOrThrow();

        Assert.Equal(discount == 0 ? 20 : null, TotalAfterRestart(Former));
        Assert.Equal(20 - discount, TotalAfterRestart(Next));

        int? TotalAfterRestart(SimulatedRelease release)
        {
            region.Kill("n1");
            var client = Start(release);
            world.RunFor(2 * Delay);
            var total = world.RunUntil(client.Query<int>(new GetTotal()), Patience);
            return total.IsDone ? total.Value : null;
        }

        SmrClient Start(SimulatedRelease release)
        {
            world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
            var system = region.StartWithoutRegion("n1");
            var settings = RegionSettings.Create("orders", system.Settings.Config);
            Smr.Get(system).Start(settings.Group with { Name = "shop", Members = [settings.Members[0]] }, release.StateMachine);
            return Smr.Get(system).Client("shop");
        }
    });

    internal sealed record Buy(int Discount);

    internal sealed record GetTotal;

    internal sealed record Charge(int Price);

    internal sealed record NextCharge(int Price, int Discount = 0);

    internal abstract class ShopBase<TCharge> : StateMachineActor<int>
        where TCharge : notnull
    {
        protected ShopBase(Func<Buy, TCharge> chargeFor, Func<TCharge, int> amountOf)
            : base(0)
        {
            Command<Buy>((total, buy) =>
            {
                Timers.StartSingleTimer("charge", chargeFor(buy), Delay);
                return (total, total);
            });
            Command<TCharge>((total, charge) => (total + amountOf(charge), total));
            Query<GetTotal>(static (total, _) => total);
            Snapshot(static total => total, static total => total);
        }
    }

    internal sealed class Shop() : ShopBase<Charge>(static _ => new Charge(20), static charge => charge.Price);

    internal sealed class NextShop()
        : ShopBase<NextCharge>(static buy => new NextCharge(20, buy.Discount), static charge => charge.Price - charge.Discount);
}
