using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// The liveness check. It fails only if restarting the process would help and can lose nothing; see <see cref="LivenessRules"/>. A
/// recovering replica is alive however long it takes, and any other fault makes the check degraded.
/// </summary>
internal sealed class LivenessCheck(Func<ActorSystem, string> groupOf) : IAkkaHealthCheck
{
    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string name, Func<ActorSystem, string> groupOf) =>
        new($"akka.smr.{name}.live", new LivenessCheck(groupOf), HealthStatus.Unhealthy, ["akka", "smr", "live", "liveness"]);

    /// <summary>Returns the result that the state of the node dictates for a group or region; null if its replicas decide.</summary>
    public static HealthCheckResult? OfNode(AkkaHealthCheckContext context, string owner)
    {
        if (!context.ActorSystem.TryGetExtension<Smr>(out var smr))
            return null;
        var verdict = smr.Outages.JudgeLiveness();
        if (verdict.NeedsRestart)
            return new HealthCheckResult(context.Registration.FailureStatus, verdict.Reason);
        return (verdict.Reason ?? smr.Outages.CauseOf(owner)) is { } cause ? HealthCheckResult.Degraded(Remedies.InCommands(cause)) : null;
    }

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        var group = groupOf(system);
        if (OfNode(context, group) is { } result)
            return result;
        if (!system.TryGetExtension<Smr>(out var smr) || !smr.HasReplica(group))
            return HealthCheckResult.Healthy($"No replica of {group} runs on this node.");

        // A replica that is too busy to reply at once is still alive.
        var status = await ReplicaStatusProbe.Ask(system, group, system.OwnAddress(), cancellationToken).ConfigureAwait(false);
        return status switch
        {
            null => HealthCheckResult.Healthy($"The replica of {group} is busy."),
            _ when Smr.IsSpare(status) => HealthCheckResult.Healthy(status.Fault),
            { FaultKind: ReplicaFault.NotAMember, Following.IsLeaving: true } => HealthCheckResult.Healthy($"{status.Node} has left."),
            { Fault: { } fault } => HealthCheckResult.Degraded($"{status.Role}: {Remedies.InCommands(fault)}"),
            _ when status.Warning() is { } warning => HealthCheckResult.Degraded($"{status.Role}: {Remedies.InCommands(warning)}"),
            _ => HealthCheckResult.Healthy($"{status.Node} is {status.Role}."),
        };
    }
}
