using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// Makes a failed readiness check only degraded while a rolling update adds or removes its group or region. The group would otherwise wait
/// for the next node, and the update for this one.
/// </summary>
internal sealed class RolloutExemption(IAkkaHealthCheck check, Func<ActorSystem, string> nameOf, bool isRegion) : IAkkaHealthCheck
{
    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        var result = await check.CheckHealthAsync(context, cancellationToken).ConfigureAwait(false);
        if (result.Status == HealthStatus.Healthy || system.WhenTerminated.IsCompleted || !system.TryGetExtension<Smr>(out var smr))
            return result;
        try
        {
            return await smr.Rollout.FindExemption(nameOf(system), isRegion, cancellationToken).ConfigureAwait(false) is { } reason
                ? HealthCheckResult.Degraded(reason)
                : result;
        }
        catch (SmrRejectedException)
        {
            // The node is stopping.
            return result;
        }
    }
}
