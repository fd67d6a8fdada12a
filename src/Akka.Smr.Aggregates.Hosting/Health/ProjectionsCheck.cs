using System.Globalization;
using Akka.Hosting;
using Akka.Smr.Aggregates.Projections;
using Akka.Smr.Projections;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Aggregates.Hosting.Health;

/// <summary>
/// The health check of a node's projections. It is at worst degraded, and has neither the tag "live" nor "ready", because the node can
/// still serve commands.
/// </summary>
internal sealed class ProjectionsCheck : IAkkaHealthCheck
{
    /// <summary>Creates the check's registration. Akka.Hosting keeps one check for each name.</summary>
    public static AkkaHealthCheckRegistration Registration() =>
        new("akka.smr.projections", new ProjectionsCheck(), HealthStatus.Degraded, ["akka", "smr", "projections"]);

    /// <inheritdoc />
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var all = ProjectionRegistry.StatusesOn(context.ActorSystem);
        var health = all.Any(static one => one.IsDegraded) ? HealthStatus.Degraded : HealthStatus.Healthy;
        return Task.FromResult(new HealthCheckResult(health, string.Join(' ', all.Select(Describe))));
    }

    // A problem can name an aggregate, and applications serve these descriptions without a login.
    private static string Describe(ProjectionStatus status) => status switch
    {
        { IsPausedByOperator: true } => $"{status.Name} is paused. To continue, run: smr projection resume {status.Name}.",
        { State: ProjectionState.Stopped } => $"{status.Name} has stopped.",
        { Problem: { } problem } when SqlErrors.IsRefusal(problem) =>
            $"{status.Name} waits, because the database refuses its statements. Correct its tables, rights or code.",
        _ => string.Create(CultureInfo.InvariantCulture, $"{status.Name} lags by {status.Lag.TotalSeconds:0.0} s."),
    } + (status.Problem is null ? "" : " For its problem, run: smr projection list.");
}
