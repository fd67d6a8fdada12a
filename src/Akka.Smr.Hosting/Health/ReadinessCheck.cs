using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Hosting.Health;

/// <summary>
/// The readiness check. It passes if this node can serve requests and does its part for the group: there is a leader that reaches this
/// replica, and the replica has applied everything that the leader had committed when it was queried. The problems of other members are
/// reported, and do not fail it. It cannot pass before a majority is up, so no member's start may wait for another member's readiness. At a
/// standby site it passes if the replica has applied the last cut.
/// </summary>
internal sealed class ReadinessCheck(Func<ActorSystem, string> groupOf) : IAkkaHealthCheck
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(500);

    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string name, Func<ActorSystem, string> groupOf) => new(
        $"akka.smr.{name}.ready", FirstReadinessCheck.Around(new ReadinessCheck(groupOf), groupOf, isRegion: false),
        HealthStatus.Unhealthy, ["akka", "smr", "ready"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var system = context.ActorSystem;
        var group = groupOf(system);
        if (system.WhenTerminated.IsCompleted || !system.TryGetExtension<Smr>(out var smr))
            return new HealthCheckResult(context.Registration.FailureStatus, $"{group} has not started.");
        var readiness = smr.HasReplica(group)
            ? await new ReadinessProbe(system, cancellationToken).Check(group, judgesQuiesced: true).ConfigureAwait(false)
            : new Readiness(group, await FindProblemAsProxy(smr, group, cancellationToken).ConfigureAwait(false));
        var description = readiness.Problem ?? (SiteSummary.Of(system, group) is { HasNoMembers: true } site
            ? $"This node follows {group} of site {site.Other}."
            : $"{group} has a leader, and this node is up to date.");
        var status = readiness.Problem is null ? HealthStatus.Healthy : context.Registration.FailureStatus;
        return Readiness.Report(status, description, [readiness]);
    }

    private static async Task<string?> FindProblemAsProxy(Smr smr, string group, CancellationToken cancellationToken)
    {
        if (SiteSummary.Of(smr.System, group) is { IsOutOfService: true } halted)
            return halted.Detail;
        try
        {
            var status = await smr.Status(group).WaitAsync(MaxWait, cancellationToken).ConfigureAwait(false);
            return status.IsStandby() ? status.WithoutQuotations().Fault
                : status.Leader is null ? $"{status.Node} knows no leader of {group}: a majority of the members must be up."
                : null;
        }
        catch (InvalidOperationException)
        {
            return $"{group} has not started.";
        }
        catch (Exception failed) when (failed is TimeoutException or SmrRejectedException)
        {
            return smr.QuarantineOf(group) ?? smr.Outages.CauseOf(group)
                ?? $"No member of {group} answers. This node is not a member; check akka.smr.groups.{group}.members.";
        }
    }
}
