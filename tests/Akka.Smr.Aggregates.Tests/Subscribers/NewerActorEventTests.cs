using Akka.Actor;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Subscribers.NewerEventTests;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>A release adds a member to a replicated actor's event. The member n1 has it, and the proxy n2 does not.</summary>
[Trait("Clock", "Virtual")]
public sealed class NewerActorEventTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    [Theory]
    [InlineData(4, false, true)]
    [InlineData(0, false, false)]
    [InlineData(4, true, false)]
    public void Event_needs_newer_code_if_a_replica_reads_its_lost_value(int discount, bool isRolledBack, bool isNewer) =>
        SimulatedWorld.Run(1, world =>
        {
            var region = new SimulatedRegion(world, 2);
            var till = StartMember(new SimulatedRelease(Props.Create<Register>()).WithChangedType<Sold, NextSold>());
            world.RunUntil(till.Execute<int>(new Sell(20, discount)), Long).ValueOrThrow();
            if (isRolledBack)
            {
                world.RunUntil(till.TakeSnapshot(), Long).ValueOrThrow();
                region.Kill("n1");
                StartMember(new SimulatedRelease(Props.Create<Register>()));
            }

            var old = Smr.Get(region.StartWithoutRegion("n2"));
            old.StartProxy(GroupOn(old));
            var identity = new ProjectionIdentity("sales", Version: 1, "till", IsOfRegion: false);
            var context = new ProjectionContext(old, identity, store: null!, ProjectionSettings.Read(old.System.Settings.Config));

            var read = world.RunUntil(context.Sources.OfFeeds.Read(new ExportMark(0, 1, 0), CancellationToken.None), Long)!.Value;

            Assert.Equal(new Sold(20), read.Content);
            Assert.Equal(isNewer, world.RunUntil(context.NewerEvents.IsNewer(read, CancellationToken.None), Long));

            SmrClient StartMember(SimulatedRelease release)
            {
                world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
                var smr = Smr.Get(region.StartWithoutRegion("n1"));
                smr.Start(GroupOn(smr), release.StateMachine);
                return smr.Client("till");
            }
        });

    internal static GroupSettings GroupOn(Smr smr)
    {
        var settings = RegionSettings.Create("orders", smr.System.Settings.Config);
        return settings.Group with { Name = "till", Members = [settings.Members[0]] };
    }

    internal sealed class Register : StateMachineActor<int>
    {
        public Register()
            : base(0)
        {
            Command<Sell>((sum, sell) =>
            {
                Publish(new NextSold(sell.Price, sell.Discount));
                return (sum + sell.Price, sum);
            });
            Snapshot(static sum => sum, static sum => sum);
        }
    }
}
