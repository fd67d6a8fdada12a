using Akka.Smr.Product.Simulation.Plans;
using Akka.Smr.Product.Simulation.Runner;
using Xunit;

namespace Akka.Smr.Product.Simulation;

[Trait("Category", "Quick")]
public sealed class PlanTests
{
    private static readonly List<Plan> Drawn = [.. Enumerable.Range(1, 1300).Select(static seed => Plan.Draw((ulong)seed))];
    private static readonly List<Plan> InCluster =
        [.. Enumerable.Range(1, 200).Select(static seed => ClusterPlanDrawer.Draw((ulong)seed, ["folders", "slots"]))];

    [Fact]
    public void Printed_plan_parses_to_the_same_plan() => Assert.All(Drawn.Concat(InCluster), static plan =>
    {
        var parsed = Plan.Parse(plan.ToString());
        Assert.Equal((plan.Seed, plan.Layout), (parsed.Seed, parsed.Layout));
        Assert.Equal(plan.Workloads, parsed.Workloads);
        Assert.Equal(plan.Actions, parsed.Actions);
    });

    /// <summary>The fixed seeds take the first turns, so only the second pass through the runbooks is whole.</summary>
    [Fact]
    public void Thousand_seeds_plan_every_pair() => Assert.Empty(Campaign.AllPairs.Except(
        from plan in Drawn[^1000..] from workload in plan.Workloads from action in plan.Actions select (workload, action.Name)));

    [Fact]
    public void Two_hundred_seeds_plan_every_action_of_a_cluster() => Assert.Empty(ActionCatalog.InCluster.Select(static kind => kind.Name)
        .Except(InCluster.SelectMany(static plan => plan.Actions).Select(static action => action.Name)));

    [Fact]
    public void Two_hundred_seeds_plan_folders_and_slots_with_and_without_a_hold() => Assert.Equal(
        ["3+folders", "3+held+slots", "3+slots"],
        InCluster.Select(static plan => $"{plan.Layout with { HasZones = false }}").Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void At_least_a_third_of_the_plans_have_three_runbooks_or_more() => Assert.InRange(
        Drawn.Count(static plan => plan.Actions.Count(static action => ActionCatalog.Find(action.Name).Class == ActionClass.Runbook) >= 3),
        Drawn.Count / 3,
        Drawn.Count);

    [Fact]
    public void Shrinking_keeps_only_what_the_same_check_needs_to_fail()
    {
        var failed = Run(Plan.Parse("5/4+3+lease/a,b,c/kill:1,split:2,crash:3,pause:4,restore:5,idle:6"));

        Assert.Equal("5/3/b/split:2,restore:5", PlanShrinker.Shrink(failed, Run).Plan.ToString());

        static RunResult Run(Plan plan) => new(plan)
        {
            Failure = plan.Workloads.Contains("b") && plan.Actions.Any(static action => action.Name == "restore")
                ? new RunFailure(plan.Actions.Any(static action => action.Name == "split") ? "first" : "another", "")
                : null,
        };
    }
}
