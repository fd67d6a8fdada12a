using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// The liveness check. It fails only if restarting the process would help: the actor system has terminated or was quarantined by another
/// node. A recovering replica is alive however long it takes, and so is one with a fault that a restart cannot fix.
/// </summary>
internal sealed class LivenessCheck(Func<ActorSystem, string> groupOf) : IAkkaHealthCheck
{
    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string name, Func<ActorSystem, string> groupOf) =>
        new($"akka.smr.{name}.live", new LivenessCheck(groupOf), HealthStatus.Unhealthy, ["akka", "smr", "live", "liveness"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        var group = groupOf(system);
        if (system.WhenTerminated.IsCompleted)
            return new HealthCheckResult(context.Registration.FailureStatus, "The actor system has terminated. Restart the process.");
        if (!system.TryGetExtension<Smr>(out var smr) || !smr.HasReplica(group))
        {
            return smr?.QuarantineOf(group) is { } quarantine
                ? new HealthCheckResult(context.Registration.FailureStatus, quarantine)
                : HealthCheckResult.Healthy($"No replica of {group} runs on this node.");
        }

        // A replica that is too busy to reply at once is still alive.
        var status = await ReplicaStatusProbe.Ask(system, group, system.OwnAddress(), cancellationToken).ConfigureAwait(false);
        return status switch
        {
            null => HealthCheckResult.Healthy($"The replica of {group} is busy."),
            { FaultKind: ReplicaFault.Quarantined } => new HealthCheckResult(context.Registration.FailureStatus, status.Fault),
            _ when Smr.IsSpare(status) => HealthCheckResult.Healthy(status.Fault),
            { FaultKind: ReplicaFault.NotAMember, Following.IsLeaving: true } => HealthCheckResult.Healthy($"{status.Node} has left."),
            { Fault: { } fault } => HealthCheckResult.Degraded($"{status.Role}: {fault}"),
            _ when status.Warning() is { } warning => HealthCheckResult.Degraded($"{status.Role}: {warning}"),
            _ => HealthCheckResult.Healthy($"{status.Node} is {status.Role}."),
        };
    }
}
