using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Product.Simulation.Workloads;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Smr.Product.Simulation;

/// <summary>Runs the fixed seeds, and the plans that have once failed.</summary>
public sealed class ProductSimulationTests(ITestOutputHelper output)
{
    private const int QuickSeeds = 2;
    private const int RegularSeeds = 30;
    private const int SoakSeeds = 1000;
    private const int ClusterSeeds = 200;

    private static IEnumerable<string> Regressions => File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Regressions.txt"))
        .TakeWhile(static line => Soak.IsOn || !line.StartsWith("# Only the soak", StringComparison.Ordinal));

    [Fact]
    [Trait("Category", "Quick")]
    public void First_seeds_pass_all_checks() => AssertPass(Enumerable.Range(1, QuickSeeds).Select(static seed => Plan.Draw((ulong)seed)));

    [Fact]
    [Hazard(77)]
    public void Every_seed_passes_all_checks()
    {
        var seeds = Soak.Range(RegularSeeds, SoakSeeds);
        var covered = Soak.IsOn || Soak.Chosen is not null ? 0 : QuickSeeds;
        var campaign = AssertPass(seeds.Skip(covered).Select(static seed => Plan.Draw(seed)));
        if (seeds.Count >= RegularSeeds)
            Assert.All(Enum.GetValues<ForkKind>(), kind => Assert.Contains($"fork: {kind}", campaign.Outcomes, StringComparison.Ordinal));
        if (seeds.Count >= SoakSeeds)
            Assert.Empty(campaign.MissingPairs);
    }

    [Fact]
    public void Plans_that_have_once_failed_pass() => AssertPass(PlansIn(Regressions.TakeWhile(IsNoLongMark)));

    [Fact]
    [Trait("Category", "Long")]
    public void Long_plans_that_have_once_failed_pass() => AssertPass(PlansIn(Regressions.SkipWhile(IsNoLongMark)));

    /// <summary>A commit quorum needs a large layout, which few of the regular seeds draw.</summary>
    [Fact]
    public void Options_for_faster_writes_pass_a_repair_a_recovery_and_a_switch_over() => AssertPass(
    [
        Plan.Parse("701/5+zones+quorum+replies+auto/table/isolate:701,crash:701,corrupt-minority:701"),
        Plan.Parse("703/5+zones+quorum+replies+auto/table/isolate:703,crash:703,recover:703"),
        Plan.Parse("708/4+3+quorum+replies/table/slow-network:708,switch-over:708"),
    ]);

    [Fact]
    public void Projections_get_each_event_once_through_splits_and_faults_and_stop_after_a_lossy_promotion()
    {
        var outcomes = AssertPass([Plan.Parse("1403/1+1/projections/split:1,crash:2,merge:3,cut-sites:4,promote:5")]).Outcomes;

        Assert.Contains("wait for a projection checked", outcomes, StringComparison.Ordinal);
        Assert.Contains("projection stopped by a fork", outcomes, StringComparison.Ordinal);
        Assert.Contains("subscriber's events checked", outcomes, StringComparison.Ordinal);
    }

    [Fact]
    public void Held_level_survives_forks_and_rises_after_its_release() => AssertPass(
    [
        Plan.Parse("801/3+held/table/restore:801,recover:801,isolate:801,release-hold:801"),
        Plan.Parse("802/1+1+held/decisions/promote:802,cut-sites:802,release-hold:802"),
        Plan.Parse("803/1+1+held/decisions/split:803,promote:803,release-hold:803"),
    ]);

    [Fact]
    public void Reads_at_stamps_pass_splits_failovers_wrong_clocks_and_forks() => AssertPass(
    [
        Plan.Parse("1000/3/stamps/wrong-clock:0,split:1,kill:2,merge:3"),
        Plan.Parse("1002/1+1/stamps/split:2,cut-sites:3,promote:4"),
    ]);

    [Theory]
    [InlineData(1301, "history")]
    [InlineData(1061002, "feeds")]
    public void Rebuilds_repair_a_wrong_handler_during_transfers_a_split_and_failovers(int seed, string source)
    {
        var outcomes = AssertPass([Plan.Parse($"{seed}/3/rebuilds/deploy:1,deploy:2,split:3,kill:4")]).Outcomes;

        Assert.Contains("state of version 2 compared", outcomes, StringComparison.Ordinal);
        Assert.Contains($"rebuild from the {source}: Rebuilt", outcomes, StringComparison.Ordinal);
    }

    [Fact]
    public void Rolling_updates_add_and_remove_groups_and_regions() => AssertPass(
    [
        Plan.Parse("901/3//wipe-disk:901,add-group:901,remove-part:901,restore-to-time:901"),
        Plan.Parse("902/4//add-region:902,remove-part:902"),
        Plan.Parse("903/1+1//add-group:903,promote:903"),
    ]);

    [Fact]
    public void Typed_calls_keep_their_versions_failures_and_metadata_through_a_split_a_failover_and_a_restore()
    {
        var outcomes = AssertPass([Plan.Parse("1401/3/calls/split:1,kill:2,restore:3")]).Outcomes;

        Assert.All(
            ["in conflict", "typed failure: Refused", "metadata of a command", "metadata of a transaction", "metadata of a follow-up"],
            outcome => Assert.Contains(outcome, outcomes, StringComparison.Ordinal));
    }

    /// <summary>Each of the first four plans kills a mutant.</summary>
    [Fact]
    public void Bank_without_precautions_neither_loses_nor_makes_money()
    {
        var outcomes = AssertPass(
        [
            Plan.Parse("1613/1/money/transfer:1,transfer:2,leave:1,transfer:3,leave:2"),
            Plan.Parse("1623/1/money/slow-disk:1,transfer:1,transfer:2,transfer:3"),
            Plan.Parse("1637/1/money/transfer:1,transfer:2,transfer:3,transfer:4,transfer:5,transfer:6"),
            Plan.Parse("1643/1/money/transfer:1,restore-regions:3"),
            Plan.Parse("1604/1/money/restore-regions:4,restore-regions:5,restore-regions:6"),
            Plan.Parse("1601/3+held/money/crash:1,release-hold:2,split:3"),
            Plan.Parse("1602/3+slots/money/lose-connections:1,restart:2"),
        ]).Outcomes;

        Assert.All(
            ["account erased after its payout", "late answer delivered", "separate files: refused", "one region's file: resumed"],
            outcome => Assert.Contains(outcome, outcomes, StringComparison.Ordinal));
    }

    [Fact]
    public void Deployments_that_add_a_property_lose_no_value()
    {
        var outcomes = AssertPass([Plan.Parse("1201/3/fares/deploy:1"), Plan.Parse("1202/4/fares/deploy:2")]).Outcomes;

        Assert.All(
            ["Command: rejected", "Command: served", "Query: served", "Transaction: rejected", "Transaction: served"],
            outcome => Assert.Contains($"new property in a {outcome}", outcomes, StringComparison.Ordinal));
    }

    [Fact]
    public void Members_follow_the_cluster_on_folders_and_on_slots() => AssertPass(
    [
        Plan.Parse("1101/3+folders/decisions/crash:1101,surge:1101"),
        Plan.Parse("1102/3+slots/decisions/lose-database:1102,lose-connections:1102,stop-first:1102"),
        Plan.Parse("1103/3+held+slots/actor/lose-connections:1103,suspend:1103,release-hold:1103"),
        Plan.Parse("1104/3+slots/actor/lose-connections:1104,suspend:1104"),
    ]);

    [Fact]
    public void Database_of_the_slots_fails_over() => AssertPass([Plan.Parse("1231/3+slots+failover/transactions/fail-over:1231")]);

    [SoakFact("It takes 10 minutes of processor time.")]
    public void Every_seed_with_a_failover_of_the_database_passes_all_checks() =>
        AssertPass(Soak.Range(0, ClusterSeeds / 2).Select(static seed => ClusterPlanDrawer.Draw(seed, ["failover"])));

    [Fact]
    public void Empty_start_is_refused_and_a_scale_to_zero_loses_no_command() => AssertPass(
    [
        Plan.Parse("1501/1/decisions/start-empty:1501"),
        Plan.Parse("1502/3+folders/transactions/scale-to-zero:1502"),
    ]);

    [Fact]
    [Trait("Category", "Long")]
    public void Slots_of_a_crowded_zone_are_handed_over_under_load() =>
        AssertPass([Plan.Parse("1601/3+zones+slots/transactions/crowd-zone:1")]);

    [SoakFact("It takes 20 minutes of processor time.")]
    public void Every_seed_that_follows_the_cluster_passes_all_checks() =>
        AssertPass(Soak.Range(0, ClusterSeeds).Select(static seed => ClusterPlanDrawer.Draw(seed, ["folders", "slots"])));

    [Fact]
    [Trait("Category", "Long")]
    public void Operators_of_both_sites_oppose_each_other() => AssertPass(
    [
        Plan.Parse("1001/1+1/decisions/opposed-switch-overs:1001"),
        Plan.Parse("1002/1+1/actor/rival-promotions:1002"),
    ]);

    /// <summary>String hash codes differ between processes, and so does everything that depends on the order of a hash table.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task Plan_has_the_same_trace_in_another_process()
    {
        var plan = $"1/2/{string.Join(',', WorkloadCatalog.All.Select(static workload => workload.Name))}/split:1,crash:1,restore:1";
        using var child = new ProcessLauncher("dotnet", typeof(Program).Assembly.Location, "--plan", plan).Start();

        var here = PlanRunner.Run(Plan.Parse(plan));

        Assert.Null(here.Failure);
        await child.WaitForExit(Timeout.InfiniteTimeSpan);
        Assert.Contains($"Trace {here.TraceHash:x16}, {here.Steps} steps", child.StandardOutput, StringComparison.Ordinal);
    }

    private static bool IsNoLongMark(string line) => !line.StartsWith("# Only a long test", StringComparison.Ordinal);

    private static IEnumerable<Plan> PlansIn(IEnumerable<string> lines) =>
        lines.Where(static line => line is [not '#', ..]).Select(Plan.Parse);

    private Campaign AssertPass(IEnumerable<Plan> plans)
    {
        var campaign = new Campaign();
        campaign.Run(plans, static plan => PlanRunner.Run(plan));
        output.WriteLine($"{campaign}\n{campaign.Outcomes}");
        if (campaign.Failures is [var first, ..])
            Assert.Fail($"{campaign}\n{first}\nShrunk:\n{PlanShrinker.Shrink(first, static plan => PlanRunner.Run(plan), maxRuns: 20)}");
        return campaign;
    }
}
