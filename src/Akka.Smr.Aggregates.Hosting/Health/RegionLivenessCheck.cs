using Akka.Hosting;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Aggregates.Hosting.Health;

/// <summary>A region's liveness check. It fails when that of a group does.</summary>
internal sealed class RegionLivenessCheck(string region) : IAkkaHealthCheck
{
    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string region) =>
        new($"akka.smr.regions.{region}.live", new RegionLivenessCheck(region), HealthStatus.Unhealthy,
            ["akka", "smr", "live", "liveness"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        if (LivenessCheck.OfNode(context, region) is { } result)
            return result;
        if (RegionExtension.Find(system, region) is not { } local)
            return HealthCheckResult.Healthy($"{region} has not started.");

        // A replica that is too busy to reply at once is still alive. One that is not a member is being moved or replaced.
        var smr = Smr.Get(system);
        var groups = smr.Groups.Where(group => smr.Names.RegionOf(group.Name) == region).ToList();
        var replicas = await Task.WhenAll(groups.Where(static group => group.HasReplica)
            .Select(group => ReplicaStatusProbe.Ask(system, group.Name, system.OwnAddress(), cancellationToken))).ConfigureAwait(false);
        var faulty = replicas.OfType<GroupStatus>()
            .Where(static status => status.FaultKind is not (ReplicaFault.None or ReplicaFault.NotAMember) || status.Warning() is not null)
            .ToList();
        if ((local.PartialTransactions ?? local.NameConflict) is { } problem)
            return HealthCheckResult.Degraded(Remedies.InCommands(problem));
        return faulty is [var first, ..]
            ? HealthCheckResult.Degraded(Remedies.InCommands(
                $"{faulty.Count} of {replicas.Length} replicas have a fault. {first.Group}: {first.Fault ?? first.Warning()}"))
            : HealthCheckResult.Healthy($"{replicas.Length} replicas of {region} run on this node.");
    }
}
