using System.Text;
using Akka.Actor;
using Akka.Smr.Aggregates.Events;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Aggregates.Tests.Regions;
using Akka.Smr.Retries;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Subscribers.NewerEventTests;

namespace Akka.Smr.Aggregates.Tests.Subscribers;

/// <summary>A release on n1 adds a member to an event that has a type which is not allowed. The node n2 lacks that release.</summary>
[Trait("Clock", "Virtual")]
public sealed class RestrictedNewerEventTests
{
    private const string Restricted = "akka.smr.restrict-payload-types = on";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    // Longer than a runner waits for a replica that cannot tell.
    private static readonly TimeSpan Rollout = TimeSpan.FromMinutes(6);

    [Fact]
    public void Event_of_an_actor_needs_newer_code_however_long_the_rollout_takes() => SimulatedWorld.Run(1, world =>
    {
        var isNewer = CheckOfActorsEvent(world, isRolledBack: false);
        world.RunFor(Rollout);

        Assert.True(isNewer());
    });

    [Fact]
    public void Runner_does_at_once_without_a_member_that_no_replica_has() =>
        SimulatedWorld.Run(4, static world => Assert.False(CheckOfActorsEvent(world, isRolledBack: true)()));

    [Fact]
    public void Runner_waits_five_minutes_for_a_loss_that_no_name_shows() => SimulatedWorld.Run(2, world =>
    {
        var isNewer = CheckOfActorsEvent(world, isRolledBack: true, hidesLoss: true);

        Assert.Contains("allowed-payload-types", Assert.Throws<SmrRejectedException>(() => isNewer()).Message);
        world.RunFor(Rollout);
        Assert.False(isNewer());
    });

    [Theory]
    [InlineData("n1")]
    [InlineData("n2")]
    public void Event_of_a_shard_needs_newer_code_whichever_node_leads(string leader) => SimulatedWorld.Run(3, world =>
    {
        var release = new SimulatedRelease(Props.Create<CouponTill>()).WithChangedType<Sold, SoldWithCoupon>();
        var region = new SimulatedRegion(world, 3, "shards = 1", Restricted) { Aggregate = Props.Create<Till>() };
        region.Start("n2");
        region.Start("n3");
        region.Aggregate = release.StateMachine;
        world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
        region.Start("n1");
        world.RunUntil(Smr.Get(world["n1"].System).WaitUntilServing(), Long);
        Lead("n1");
        region.Ask<int>("till", new Sell(20, Discount: 4));
        Lead(leader);

        Assert.True(CheckOfFirstEvent(world, "orders", isOfRegion: true)());

        void Lead(string node) =>
            world.RunUntil(Smr.Get(world[node].System).Client("orders.1").TransferLeadership(node), Long).ValueOrThrow();
    });

    private static Func<bool> CheckOfActorsEvent(SimulatedWorld world, bool isRolledBack, bool hidesLoss = false)
    {
        var region = new SimulatedRegion(world, 2, ofSystems: Restricted);
        var first = new SimulatedRelease(Props.Create<NewerActorEventTests.Register>());
        var till = StartMember(first.WithChangedType<Sold, NextSold>());
        world.RunUntil(till.Execute<int>(new Sell(20, Discount: 4)), Long).ValueOrThrow();
        if (isRolledBack)
        {
            world.RunUntil(till.TakeSnapshot(), Long).ValueOrThrow();
            region.Kill("n1");
            StartMember(first);
        }

        var old = Smr.Get(region.StartWithoutRegion("n2"));
        old.StartProxy(NewerActorEventTests.GroupOn(old));
        return CheckOfFirstEvent(world, "till", isOfRegion: false, hidesLoss);

        SmrClient StartMember(SimulatedRelease release)
        {
            world["n1"].Install(overrides: null, ChangedTypeBinder.SetupFor(release));
            var smr = Smr.Get(region.StartWithoutRegion("n1"));
            smr.Start(NewerActorEventTests.GroupOn(smr), release.StateMachine);
            return smr.Client("till");
        }
    }

    private static Func<bool> CheckOfFirstEvent(SimulatedWorld world, string source, bool isOfRegion, bool hidesLoss = false)
    {
        var old = Smr.Get(world["n2"].System);
        var identity = new ProjectionIdentity("sales", Version: 1, source, isOfRegion);
        var context = new ProjectionContext(old, identity, store: null!, ProjectionSettings.Read(old.System.Settings.Config));
        var first = new ExportMark(isOfRegion ? 1 : 0, 1, 0);
        var read = world.RunUntil(context.Sources.OfFeeds.Read(first, CancellationToken.None), Long)!.Value;
        Assert.Equal(new Sold(20), read.Content);
        if (hidesLoss)
        {
            var json = Encoding.UTF8.GetString(read.Partial!.Body).Replace("\"Discount\":4", "\"Discount\":0", StringComparison.Ordinal);
            read = read with { Partial = read.Partial with { Body = Encoding.UTF8.GetBytes(json) } };
        }

        return () => world.RunUntil(context.NewerEvents.IsNewer(read, CancellationToken.None), Long);
    }

    internal sealed record Coupon(int Discount);

    internal sealed record SoldWithCoupon(int Price, object? Coupon = null);

    internal sealed class CouponTill : Aggregate<int>
    {
        public CouponTill()
        {
            Command<Sell>((_, sell) => Persist(new SoldWithCoupon(sell.Price, new Coupon(sell.Discount))).Reply(0));
            Event<SoldWithCoupon>(static (sum, sold) => sum + sold.Price);
        }
    }
}
