using Akka.Actor;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Decisions;

/// <summary>A release adds a property to a replicated actor's effect, and is rolled back while such an effect is in a snapshot.</summary>
[Trait("Clock", "Virtual")]
public sealed class RolledBackEffectTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private static readonly SimulatedRelease Former = new(Props.Create<Shop>());
    private static readonly SimulatedRelease Next = new SimulatedRelease(Props.Create<NextShop>()).WithChangedType<Charge, NextCharge>();

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void Effect_waits_for_code_that_has_its_filled_properties(int discount) => SimulatedWorld.Run(1, world =>
    {
        var region = new SimulatedRegion(world, 1);
        List<object> attempts = [];
        var shop = Start(Next);
        world.RunUntil(shop.Execute<int>(new Buy(discount)), Patience).ValueOrThrow();
        world.RunUntil(shop.TakeSnapshot(), Patience).ValueOrThrow();

        Restart(Former);
        Assert.Equal(discount == 0 ? [new Charge(20)] : [], attempts.Distinct());

        Restart(Next);
        Assert.Equal([new NextCharge(20, discount)], attempts.Distinct());

        void Restart(SimulatedRelease release)
        {
            region.Kill("n1");
            attempts.Clear();
            Start(release);
            world.RunFor(TimeSpan.FromSeconds(10));
        }

        SmrClient Start(SimulatedRelease release)
        {
            world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
            var system = region.StartWithoutRegion("n1");
            var settings = RegionSettings.Create("orders", system.Settings.Config);
            var group = settings.Group with { Name = "shop", Members = [settings.Members[0]] };
            Smr.Get(system).Start(group, release.StateMachine, Props.Create(() => new SilentBank(attempts)));
            return Smr.Get(system).Client("shop");
        }
    });

    internal sealed record Buy(int Discount);

    internal sealed record Charge(int Price);

    internal sealed record NextCharge(int Price, int Discount = 0);

    internal sealed class SilentBank(List<object> attempts) : UntypedActor
    {
        protected override void OnReceive(object message) => attempts.Add(((EffectCall)message).Message);
    }

    internal class Shop : StateMachineActor<int>
    {
        public Shop()
            : base(0)
        {
            Command<Buy>((sold, buy) =>
            {
                Effects.Run(ChargeFor(buy));
                return (sold + 1, sold);
            });
            Snapshot(static sold => sold, static sold => sold);
        }

        protected virtual object ChargeFor(Buy buy) => new Charge(20);
    }

    internal sealed class NextShop : Shop
    {
        protected override object ChargeFor(Buy buy) => new NextCharge(20, buy.Discount);
    }
}
