using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Tests when a node reports a saturated state machine, and an idle core for a further shard.</summary>
public sealed class IdleCoreRules
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly ShardLoad CheapHandlers = new(1, 1024, 1, 1, Commands: 9000) { BusyPercent = 40 };
    private static readonly ShardLoad SlowHandlers = new(1, 1024, 1, 1, Commands: 20) { BusyPercent = 95 };

    private ProcessorSample _sample;

    [Theory]
    [InlineData(3, 1, 3.1, null, true)]
    [InlineData(3, 3, 3.1, null, true)]
    [InlineData(3, 1, 3.0, null, false)]
    [InlineData(3, 1, 1.0, 0.9, true)]
    [InlineData(3, 1, 1.0, 1.0, false)]
    [InlineData(4, 4, 4.0, 0.0, false)]
    public void High_rate_needs_a_whole_idle_core_or_a_node_without_the_shard(
        int nodes, int shards, double usedCores, double? idleOnHost, bool lacks)
    {
        var loads = Measure(CheapHandlers, PlanOf(nodes, shards), cores: 4, usedCores, idleOnHost, compilerShares: [0, 0]);

        Assert.Equal((false, lacks), (loads[^1].IsSaturated, loads[^1].LacksIdleCore));
    }

    [Theory]
    [InlineData(3, 2, 1.1, 0.9, false)]
    [InlineData(3, 2, 1.9, 0.1, true)]
    [InlineData(1, 1, 1.0, 0.0, false)]
    [InlineData(1, 1, 1.0, null, false)]
    [InlineData(1, 2, 1.0, 0.1, true)]
    public void Saturated_machine_needs_half_a_core_or_a_node_that_leads_nothing_on_a_machine_of_its_own(
        int shards, int cores, double usedCores, double? idleOnHost, bool lacks)
    {
        var loads = Measure(SlowHandlers, PlanOf(nodes: 3, shards), cores, usedCores, idleOnHost, compilerShares: [0, 0]);

        Assert.Equal((true, lacks), (loads[^1].IsSaturated, loads[^1].LacksIdleCore));
    }

    [Theory]
    [InlineData(5, true)]
    [InlineData(4, false)]
    public void Saturated_machine_lacks_an_idle_core_in_a_large_region_if_every_node_leads_a_shard(int shards, bool lacks)
    {
        var loads = Measure(SlowHandlers, PlanOf(nodes: 5, shards), cores: 1, usedCores: 1, idleOnHost: 0, compilerShares: [0, 0]);

        Assert.Equal((true, lacks), (loads[^1].IsSaturated, loads[^1].LacksIdleCore));
    }

    [Fact]
    public void Machine_is_saturated_only_after_two_consecutive_intervals_without_warm_up()
    {
        var loads = Measure(SlowHandlers, PlanOf(3, 1), cores: 8, usedCores: 2, idleOnHost: 6, compilerShares: [0.7, 0.7, 0, 0.2, 0, 0]);

        Assert.Equal([false, false, false, false, false, true], loads.Select(static load => load.IsSaturated));
    }

    [Fact]
    public void Counters_of_the_machine_are_parsed_and_are_zero_if_they_are_missing()
    {
        string[] lines = ["cpu  1 2 3 40 5 6 7 8 900 900", "cpu0 1 1 1 20 2 3 3 4 0 0", "cpu1 0 1 2 20 3 3 4 4 0 0", "intr 5"];

        Assert.Equal(new HostTicks(Cores: 2, Idle: 45, Total: 72), HostTicks.Parse(lines));
        Assert.Equal(default, HostTicks.Parse([]));
        Assert.Equal(OperatingSystem.IsLinux(), ProcessorSample.Read().Host.Cores > 0);
    }

    private static RegionPlan PlanOf(int nodes, int shards) => PlacementRules.InitialPlan(PlacementRules.Nodes(nodes), shards, replicas: 3);

    /// <summary>Returns the load that a node reports after each interval. The machine's idle cores are null if they are unknown.</summary>
    private List<ShardLoad> Measure(
        ShardLoad load, RegionPlan plan, int cores, double usedCores, double? idleOnHost, double[] compilerShares)
    {
        var use = new CoreUse(cores, () => _sample);
        var loads = new List<ShardLoad>();
        foreach (var share in compilerShares)
        {
            var host = idleOnHost is { } idle
                ? new HostTicks(cores, _sample.Host.Idle + (long)(1000 * idle), _sample.Host.Total + (1000 * cores))
                : default;
            _sample = new ProcessorSample(_sample.Process + (Interval * usedCores), _sample.Compiler + (Interval * share), host);
            use.EndInterval(Interval);
            loads.Add(use.Assess(load, plan, new GrowthSettings()));
        }

        return loads;
    }
}
