using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Checks that a hold keeps the feature level, and that the level rises everywhere without one.</summary>
internal static class LevelCheck
{
    public static void VerifyHeld(ProductRun run, SurveyedGroup group)
    {
        if (group.Seen.Statuses.FirstOrDefault(status => status.FeatureLevel > FeatureLevels.Previous) is { } risen)
            run.Fail("held level has risen", $"{group.Name} on {risen.Node} is at feature level {risen.FeatureLevel}.");
    }

    /// <summary>Waits until the replicas of each group and shard, at both sites, have applied the newest level.</summary>
    public static void AwaitNewest(ProductRun run) => run.Admin.Until("raise the feature level", () => (
        from surveyed in run.Health.AwaitPrimary()
        from host in run.Health.FullReplicasOf(surveyed)
        select ProblemOf(run, host, surveyed)).FirstOrDefault(static problem => problem is not null));

    private static string? ProblemOf(ProductRun run, Host host, SurveyedGroup group) =>
        run.Admin.Try(host, own => own.Smr.Client(group.Name).Status(), out var status) ?? (status.FeatureLevel == FeatureLevels.Newest
            ? null
            : $"{group.Name} on {host} is at feature level {status.FeatureLevel}. {group.Seen.Leader?.FormatWarning}");
}
