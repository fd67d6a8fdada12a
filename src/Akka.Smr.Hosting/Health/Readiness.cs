using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>The result of a readiness test for one group.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Problem">The reason why this node is not ready; null if it is ready.</param>
/// <param name="Verdict">The health of the whole group; null if its members were not asked.</param>
internal sealed record Readiness(string Group, string? Problem, GroupVerdict? Verdict = null)
{
    /// <summary>Builds the result of a check. It also shows the verdict on the group that is worst off.</summary>
    public static HealthCheckResult Report(HealthStatus status, string description, IEnumerable<Readiness> groups)
    {
        var judged = groups.Where(static each => each.Verdict is not null);
        if (judged.MaxBy(static each => (each.Verdict!.Level, -each.Verdict.MayFail)) is not { Verdict: { } verdict } worst)
            return new HealthCheckResult(status, description);
        var note = verdict.Level == HealthLevel.Healthy ? "" : $" {worst.Group} is {verdict.Health}: {verdict.Summary} {verdict.Advice}";
        var data = new Dictionary<string, object> { ["group"] = worst.Group, ["health"] = verdict.Health, ["may_fail"] = verdict.MayFail };
        return new HealthCheckResult(status, description + note, data: data);
    }
}
