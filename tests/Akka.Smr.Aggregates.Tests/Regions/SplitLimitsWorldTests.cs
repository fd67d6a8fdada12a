using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Shards;
using Akka.Smr.TestKit;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Regions;

/// <summary>Tests which load and which size split the only shard of a simulated region.</summary>
[Trait("Clock", "Virtual")]
[Trait("Category", "Slow")]
public sealed class SplitLimitsWorldTests
{
    private const string Growth = "shards = 1, growth { weigh-interval = 1 s, merge-after = 3 s }";

    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan SeveralMeasurements = TimeSpan.FromSeconds(6);

    private TimeSpan _handlerTime;
    private bool _isSending = true;

    [Fact]
    public void Slow_handlers_split_a_shard_once_and_it_merges_only_when_they_stop() => SimulatedWorld.Run(1, world =>
    {
        var region = Start(world);
        Send(world, region, (100, 120), (900, 120));

        var plan = region.Until(plan => plan.Slices[100] != plan.Slices[900], Long);
        world.RunFor(SeveralMeasurements);

        Assert.Equal(plan.Slices, region.RunAdmin(admin => admin.Plan()).Slices);
        var loads = region.RunAdmin(admin => admin.GetLoad()).Shards;
        Assert.Equal([true, true], loads.Select(load => load is { Commands: < 10, BusyPercent: > 40 and < 75 }));
        _isSending = false;
        region.Until(plan => plan.Slices.Distinct().Count() == 1, Long);
    });

    [Theory]
    [InlineData("n1")]
    [InlineData("n2")]
    public void Slow_handlers_are_measured_in_the_leader_zone(string leader) => SimulatedWorld.Run(2, world =>
    {
        var region = Start(world, "leader-zone = east", prepare: () =>
            world[leader].Reconfigure(ConfigurationFactory.ParseString("akka.smr.zone = east")));
        while (region.StatusOf(1, leader).Leader != leader && world.Now < Long)
            world.RunFor(TimeSpan.FromSeconds(1));
        Assert.Equal(leader, region.StatusOf(1, leader).Leader);
        Send(world, region, (100, 120), (900, 120));

        region.Until(plan => plan.Slices[100] != plan.Slices[900], Long);
    });

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(240, 1, true)]
    public void Cheap_handlers_and_one_hot_aggregate_cause_no_split(int first, int second, bool isHot) =>
        SimulatedWorld.Run(3, world =>
        {
            var region = Start(world);
            Send(world, region, (100, first), (900, second));
            world.RunFor(SeveralMeasurements);

            var load = Assert.Single(region.RunAdmin(admin => admin.GetLoad()).Shards);
            Assert.Equal((Slices.Count, isHot, isHot), (load.Slices, load.IsSaturated, load.HasHotSlice));
        });

    [Theory]
    [InlineData("state = disk", 512)]
    [InlineData("state = disk, growth.split-above-bytes = 64 MiB", 64)]
    [InlineData("state = memory", 64)]
    public void Only_a_region_that_is_bootstrapped_on_disk_gets_large_shards(string atBootstrap, long mebibytes) =>
        SimulatedWorld.Run(4, world =>
        {
            var region = Start(world, atBootstrap);
            foreach (var node in region.Nodes)
                world[node].Reconfigure(ConfigurationFactory.ParseString("akka.smr.regions.orders.state = disk"));
            region.RestartAll();
            region.Until(plan => plan.IsFounded, Long);
            region.Ask<int>("order", new SmrCommand(new Add(0), "customer", 1));
            world.RunFor(TimeSpan.FromSeconds(5));

            var load = Assert.Single(region.RunAdmin(admin => admin.GetLoad()).Shards);
            var plan = region.RunAdmin(admin => admin.Plan());
            var settings = RegionSettings.Create("orders", world["n1"].System.Settings.Config);
            Assert.Equal(mebibytes << 20, settings.GrowthIn(plan).SplitAboveBytes);
            Assert.Equal(mebibytes == 512, load.SessionBytes > 0);
        });

    private SimulatedRegion Start(SimulatedWorld world, string more = "", Action? prepare = null)
    {
        Action<int> work = milliseconds => _handlerTime += TimeSpan.FromMilliseconds(milliseconds);
        var region = new SimulatedRegion(world, 3, $"{Growth}\n{more}") { Aggregate = Props.Create(() => new Worker(work)) };

        // This clock also runs between the messages of a state machine, as it does while an asynchronous handler waits.
        foreach (var node in world.Nodes)
            node.Install(overrides: null, ActorSystemSetup.Create(new SliceClockSetup(() => world.Now + _handlerTime)));
        prepare?.Invoke();
        return region.StartAll();
    }

    /// <summary>Sends five commands a second to one aggregate in each slice.</summary>
    private void Send(SimulatedWorld world, SimulatedRegion region, params (int Slice, int Milliseconds)[] loads)
    {
        var commands = Array.ConvertAll(loads, static load => new ShardingEnvelope(IdIn(load.Slice), new Add(load.Milliseconds)));
        SendNext();

        void SendNext()
        {
            Array.ForEach(commands, command => region.Tell("n1", command, static _ => { }));
            if (_isSending)
                world.After(Pace, "the next commands", SendNext);
        }
    }

    private static string IdIn(int slice) =>
        Enumerable.Range(0, int.MaxValue).Select(static number => $"id-{number}").First(id => Slices.Of(id) == slice);

    private sealed class Worker : Aggregate<History>
    {
        public Worker(Action<int> work)
            : base(new History([]))
        {
            Command<Add>((_, add) =>
            {
                work(add.Number);
                return Persist(new Added(add.Number)).Reply(_ => 0);
            });
            Event<Added>((_, added) => new History([added.Number]));
        }
    }
}
