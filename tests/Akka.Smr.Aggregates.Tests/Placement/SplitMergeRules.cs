using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Placement;

/// <summary>Tests when shards split and merge, and how the plan changes as a result.</summary>
public sealed class SplitMergeRules
{
    private static readonly ShardNumbers Numbers = new(UsesClock: true);

    private GrowthSettings _limits = new() { SplitAboveBytes = 1000, SplitAboveCommands = 100, MergeAfter = TimeSpan.FromMinutes(10) };
    private TimeSpan _now;
    private PlanState _state = new(
        PlacementRules.InitialPlan(PlacementRules.Nodes(3), shards: 2, replicas: 3),
        new RegionParameters(3, 2, 3) { Moves = 2, AwayAfter = TimeSpan.FromDays(1), GoneAfter = TimeSpan.FromDays(3) });

    private SplitMergePolicy Rules => new(_state, _now, Numbers);

    private int[] Sizes => [.. _state.Plan.Groups.Skip(1).Select(group => _state.Plan.SlicesOf(group.Number).Count)];

    [Theory]
    [InlineData(1001, 0, new[] { 256, 512, 256 })]
    [InlineData(0, 101, new[] { 256, 512, 256 })]
    [InlineData(1000, 100, new[] { 512, 512 })]
    public void Shard_that_is_too_large_or_too_busy_splits_once(long bytes, long commands, int[] sizes)
    {
        var load = Load(1, bytes, commands);
        Report(load);
        Settle();
        Report(load);
        Settle();

        Assert.Equal(sizes, Sizes);
        Assert.Equal(2, _state.Plan.InitialShards);
    }

    [Theory]
    [InlineData(1001, new[] { 256, 512, 256 })]
    [InlineData(1000, new[] { 512, 512 })]
    public void Busy_shard_without_an_idle_core_splits_only_for_its_size(long bytes, int[] sizes)
    {
        Report(Load(1, bytes, commands: 500) with { LacksIdleCore = true });
        Settle();

        Assert.Equal(sizes, Sizes);
    }

    [Theory]
    [InlineData(100, false, false, new[] { 256, 512, 256 })]
    [InlineData(0, false, false, new[] { 512, 512 })]
    [InlineData(100, true, false, new[] { 512, 512 })]
    [InlineData(100, false, true, new[] { 512, 512 })]
    public void Saturated_shard_splits_at_any_rate_unless_that_is_disabled_or_cannot_help(
        int limit, bool lacksIdleCore, bool hasHotSlice, int[] sizes)
    {
        _limits = _limits with { SplitAboveCommands = limit };
        Report(Load(1, 0, commands: 1) with { IsSaturated = true, LacksIdleCore = lacksIdleCore, HasHotSlice = hasHotSlice });
        Settle();

        Assert.Equal(sizes, Sizes);
    }

    [Theory]
    [InlineData(64, new[] { 512, 512 })]
    [InlineData(65, new[] { 256, 512, 256 })]
    public void Large_shard_splits_for_its_sessions_at_the_size_of_an_ordinary_one(long mebibytes, int[] sizes)
    {
        _limits = _limits with { SplitAboveBytes = GrowthSettings.LargeSplitBytes };
        Report(Load(1, 100 << 20) with { SessionBytes = mebibytes << 20 });
        Settle();

        Assert.Equal(sizes, Sizes);
    }

    [Fact]
    public void Splits_in_progress_count_toward_max_shards_and_the_largest_shard_splits_first()
    {
        _limits = _limits with { MaxShards = 3 };
        Report(Load(1, 2000), Load(2, 3000));
        Settle();

        Assert.Equal([512, 256, 256], Sizes);
    }

    [Fact]
    public void Shards_that_stay_small_merge_and_the_next_split_reuses_the_empty_shard()
    {
        Report(Load(1, 2000));
        Settle();
        foreach (var bytes in new[] { 10, 250, 10, 10, 10 })
        {
            Assert.Null(Rules.Next());
            _now += TimeSpan.FromMinutes(6);
            Report(Load(1, bytes), Load(2, bytes), Load(3, 5));
        }

        Settle();
        Assert.Equal([512, 512, 0], Sizes);
        Report(Load(1, 0), Load(2, 0));
        _now += TimeSpan.FromHours(1);
        Assert.Null(Rules.Next());

        Report(Load(2, 2000));
        Settle();
        Assert.Equal([512, 256, 256], Sizes);
    }

    [Fact]
    public void Limits_of_zero_disable_splitting_and_merging()
    {
        _limits = new GrowthSettings { SplitAboveBytes = 0, SplitAboveCommands = 0, MergeAfter = TimeSpan.Zero, MinShards = 1 };
        Report(Load(1, 1L << 40, 1_000_000), Load(2, 0));

        Assert.Null(Rules.Next());
    }

    [Fact]
    public void No_automatic_split_starts_while_the_plan_is_held_or_a_member_is_unreachable()
    {
        Report(Load(1, 2000));
        Assert.Null(new SplitMergePolicy(_state with { Plan = _state.Plan with { IsHeld = true } }, _now, Numbers).Next());
        Silence("n2", days: 2);
        Assert.Null(Rules.Next());
        Assert.Equal("too few nodes are available for another shard", Rules.SplitRefusal(1));
    }

    [Fact]
    [Hazard(60)]
    public void No_split_or_merge_starts_while_a_node_may_run_a_version_without_handovers()
    {
        Report(Load(1, 2000));
        _state = _state.WithHeartbeat(new NodeHeartbeat("old", "akka.tcp://shop@old:1", "", _state.Parameters!, 0), _now);

        Assert.Null(Rules.Next());
        Assert.StartsWith("old has not reported the load of its shards yet", Rules.MergeRefusal(1, 2), StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_split_or_merge_is_refused_with_the_reason()
    {
        Report();
        Assert.Equal(
            ["there is no shard 0", "there is no shard 3", "the source and the target are the same shard"],
            [Rules.SplitRefusal(0)!, Rules.MergeRefusal(1, 3)!, Rules.MergeRefusal(1, 1)!]);
        _state = Rules.Merge(1, 2);
        Assert.Equal("a handover to or from shard 2 is already in progress", Rules.SplitRefusal(2));
        Settle();
        Assert.Equal(["it has fewer than two slices", "it has no slices"], [Rules.SplitRefusal(1)!, Rules.MergeRefusal(1, 2)!]);
    }

    [Fact]
    public void Partial_handover_continues_under_a_new_number_while_it_makes_progress()
    {
        Report();
        _state = Rules.Merge(1, 2);
        _state = Rules.CompleteHandover(new HandoverCompleted(1, [0, 1]));
        Assert.Equal([(2L, 510)], _state.Plan.Handovers.Select(handover => (handover.Number, handover.Slices.Count)));
        Assert.Same(_state, Rules.CompleteHandover(new HandoverCompleted(1, [0, 1, 2])));

        _state = Rules.CompleteHandover(new HandoverCompleted(2, []));

        Assert.Empty(_state.Plan.Handovers);
        Assert.Equal([510, 514], Sizes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void New_shard_that_loses_a_member_is_dropped_only_if_empty_and_its_number_is_never_reused(bool hasTaken)
    {
        Report();
        _state = Rules.Split(1);
        Silence("n2", days: 4);
        Assert.Same(_state, Rules.RemoveUnusedShards());
        _state = Rules.CompleteHandover(new HandoverCompleted(1, hasTaken ? _state.Plan.Handovers[0].Slices : []));

        _state = Rules.RemoveUnusedShards();

        Assert.Equal(hasTaken, _state.Plan.Find(3) is not null);
        Silence("n2", days: 0);
        Assert.Equal(4, Rules.Split(1).Plan.Handovers[0].To);
    }

    [Theory]
    [InlineData(8, 1100, 1, 100L)]
    [InlineData(8, 1100, 500, 2L)]
    [InlineData(8, 50, 1, null)]
    [InlineData(4, 1100, 1, null)]
    public void Replica_that_catches_up_or_restarts_is_not_reported_as_busy(int slices, long commands, int groupSeconds, long? expected) =>
        Assert.Equal(
        expected,
        ShardStatsCollector.LoadOf(
            1,
            new ShardStats(8, 0, 0, 100, default),
            new ShardStats(slices, 0, 0, commands, TimeSpan.FromSeconds(groupSeconds)),
            TimeSpan.FromSeconds(10))?.Commands);

    private ShardLoad Load(int shard, long bytes, long commands = 0) => new(shard, _state.Plan.SlicesOf(shard).Count, 1, bytes, commands);

    private void Report(params ShardLoad[] loads)
    {
        foreach (var node in _state.Plan.Nodes)
            _state =
                _state with
                {
                    Growth = (_state.Growth ?? new GrowthState(_limits)).WithReport(
                        new ShardStatsReport(node.Name, _limits, loads), _state.Plan, _now)
                };
    }

    private void Silence(string name, int days) => _state = _state with
    {
        Plan = _state.Plan with
        {
            Nodes = [.. _state.Plan.Nodes.Select(node => node.Name == name ? node with { HeardAt = _now - TimeSpan.FromDays(days) } : node)]
        },
    };

    private void Settle()
    {
        while (Rules.Next() is { } next)
            _state = next;
        foreach (var handover in _state.Plan.Handovers)
            _state = Rules.CompleteHandover(new HandoverCompleted(handover.Number, handover.Slices));
    }
}
