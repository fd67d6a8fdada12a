using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Node.Rollouts;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// With <c>follow-cluster</c>, runs the ordinary readiness check only once a new node has passed its gate. It also adds any cause that lies
/// in the node, and not in a replica, and what a failover of the database may have lost.
/// </summary>
internal sealed class FirstReadinessCheck(IAkkaHealthCheck check, Func<ActorSystem, string> nameOf, bool isRegion) : IAkkaHealthCheck
{
    /// <summary>Wraps the readiness check of a group or region in the rules for rollouts.</summary>
    public static FirstReadinessCheck Around(IAkkaHealthCheck check, Func<ActorSystem, string> nameOf, bool isRegion) =>
        new(new RolloutExemption(check, nameOf, isRegion), nameOf, isRegion);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        if (system.WhenTerminated.IsCompleted || !system.TryGetExtension<Smr>(out var smr))
            return await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        var name = nameOf(system);
        var verdict = await smr.Rollout.CheckGate(name, isRegion, cancellationToken).ConfigureAwait(false);
        var result = verdict.Step switch
        {
            ReadinessStep.Wait => new HealthCheckResult(context.Registration.FailureStatus, verdict.Reason),
            ReadinessStep.Excused => HealthCheckResult.Degraded(verdict.Reason),
            _ => await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false),
        };

        // The ordinary check describes a fault better, but only while the replica runs here.
        var hasFailedCheck = verdict.Step == ReadinessStep.Passed && result.Status == context.Registration.FailureStatus;
        if (!hasFailedCheck && smr.Rollout.FindFailure(name, isRegion) is { } failure)
            result = new HealthCheckResult(context.Registration.FailureStatus, failure, data: result.Data);

        // A node that forwards its requests is healthy without a slot, but one outside the cluster may lack the application's actors.
        var isHealthy = result.Status == HealthStatus.Healthy;
        var cause = isHealthy ? smr.Outages.JoinProblem : smr.Outages.CauseOf(name) ?? smr.Outages.JoinProblem;
        var (status, description) = cause is null || result.Description?.Contains(cause, StringComparison.Ordinal) == true
            ? (result.Status, result.Description)
            : (isHealthy ? HealthStatus.Degraded : result.Status, $"{cause} {result.Description}");

        // The warning outlasts the failover, so it does not change the status.
        if (FollowView.OfNode(system, name)?.Failover is { } failover && description?.Contains(failover, StringComparison.Ordinal) != true)
            description = $"{description} {failover}";
        return new HealthCheckResult(status, Remedies.InCommands(description), result.Exception, result.Data);
    }
}
