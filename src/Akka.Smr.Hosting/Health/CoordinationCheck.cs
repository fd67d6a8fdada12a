using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>Runs a group's check for the coordination service, whose group is named only in the final configuration.</summary>
internal sealed class CoordinationCheck(Func<string, IAkkaHealthCheck> checkOf) : IAkkaHealthCheck
{
    /// <summary>Registers the liveness and readiness checks.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder) => HealthCheckNames.Register(
        builder,
        isOfRegion: false,
        For("live", static group => new LivenessCheck(group)),
        For("ready", static group => new ReadinessCheck(group)));

    /// <inheritdoc />
    public Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default) =>
        checkOf(Coordination.Coordination.Get(context.ActorSystem).Settings.Group).CheckHealthAsync(context, cancellationToken);

    private static AkkaHealthCheckRegistration For(string tag, Func<string, IAkkaHealthCheck> checkOf) =>
        new($"akka.smr.{SmrLeaseExtensions.Group}.{tag}", new CoordinationCheck(checkOf), HealthStatus.Unhealthy, ["akka", "smr", tag]);
}
