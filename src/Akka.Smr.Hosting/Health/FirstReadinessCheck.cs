using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Node.Rollouts;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>With <c>follow-cluster</c>, runs the ordinary readiness check only once a new node has passed its gate.</summary>
internal sealed class FirstReadinessCheck(IAkkaHealthCheck check, Func<ActorSystem, string> nameOf, bool isRegion) : IAkkaHealthCheck
{
    /// <summary>Wraps the readiness check of a group or region in the rules for rollouts.</summary>
    public static FirstReadinessCheck Around(IAkkaHealthCheck check, Func<ActorSystem, string> nameOf, bool isRegion) =>
        new(new RolloutExemption(check, nameOf, isRegion), nameOf, isRegion);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        var verdict = !system.WhenTerminated.IsCompleted && system.TryGetExtension<Smr>(out var smr)
            ? await smr.Rollout.CheckGate(nameOf(system), isRegion, cancellationToken).ConfigureAwait(false)
            : ReadinessVerdict.Passed;
        return verdict.Step switch
        {
            ReadinessStep.Wait => new HealthCheckResult(context.Registration.FailureStatus, verdict.Reason),
            ReadinessStep.Excused => HealthCheckResult.Degraded(verdict.Reason),
            _ => await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false),
        };
    }
}
