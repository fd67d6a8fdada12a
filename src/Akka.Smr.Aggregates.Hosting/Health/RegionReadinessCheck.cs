using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting.Endpoints;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Regions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Hosting.Health;
using Akka.Smr.Hosting.Sites;
using Akka.Smr.Model.Health;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Smr.Aggregates.Hosting.Health;

/// <summary>
/// A region's readiness check. It passes if the coordinator group has a leader, and every replica on this node has a leader and has caught
/// up with it. It wakes no quiesced shard. At a standby site, the replicas must have applied the last cut instead. See also
/// <see cref="FirstReadiness"/>.
/// </summary>
internal sealed class RegionReadinessCheck(string region) : IAkkaHealthCheck
{
    /// <summary>Creates the check's registration.</summary>
    public static AkkaHealthCheckRegistration For(string region) => new(
        $"akka.smr.regions.{region}.ready", FirstReadinessCheck.Around(new RegionReadinessCheck(region), _ => region, isRegion: true),
        HealthStatus.Unhealthy, ["akka", "smr", "ready"]);

    /// <inheritdoc />
    public async Task<HealthCheckResult> CheckHealthAsync(AkkaHealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var (system, failure) = (context.ActorSystem, context.Registration.FailureStatus);
        if (system.WhenTerminated.IsCompleted || RegionExtension.Find(system, region) is not { } local)
            return new HealthCheckResult(failure, $"{region} has not started.");
        var (plan, site) = (local.Plan, SiteSummary.Of(system, region));
        if (site is { IsOutOfService: true })
            return new HealthCheckResult(failure, site.Detail);
        if (!plan.IsFounded)
        {
            var wait = RegionWait.Describe(RegionExtension.Of(system).GroupsOf(region), plan);
            return new HealthCheckResult(failure, local.NameConflict ?? $"This node has no plan of {region} yet. {wait}");
        }

        if (BootstrapRecords.LossIn(plan, region) is { } loss)
            return new HealthCheckResult(failure, loss);

        var probe = new ReadinessProbe(system, cancellationToken);
        var hosted = plan.Groups.Where(group => local.HostsReplicas && Serves(group, local.Node)).ToList();
        var checks = hosted.ConvertAll(group => probe.Check(
            RegionGroups.NameOf(region, group.Number),
            judgesQuiesced: group.Number == 0,
            statuses => ShardSurvey.PlacementOf(plan, group, statuses)));
        if (!hosted.Exists(static group => group.Number == 0))
            checks.Insert(0, CheckCoordinator(system, plan, cancellationToken));
        var groups = await Task.WhenAll(checks).ConfigureAwait(false);
        var problems = groups.Select(static group => group.Problem).OfType<string>().ToList();
        if (problems.Count == 0 && await FindFirstObstacle(system, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return Readiness.Report(failure, obstacle, groups);
        var description = problems is [var first, ..] ? $"{problems.Count} of {checks.Count} groups of {region} are not ready. {first}"
            : site is { HasNoMembers: true } ? $"This node follows {region} of site {site.Other}."
            : $"{region} has a leader, and the {hosted.Count} replicas on this node are up to date.";
        return Readiness.Report(problems.Count == 0 ? HealthStatus.Healthy : failure, description, groups);
    }

    /// <summary>
    /// A replica that is moving to or from this node does not count, so that rebalancing takes no node out of service. Neither does the
    /// target of a split before it has received anything.
    /// </summary>
    private static bool Serves(RegionGroup group, string node) => group.Members.Contains(node) && group.Leaving != node && !group.IsUnused;

    private async Task<string?> FindFirstObstacle(ActorSystem system, CancellationToken cancellationToken)
    {
        try
        {
            return await RegionExtension.Of(system).Find(region)!.FirstReadiness.FindObstacle(cancellationToken).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            return "This node is stopping.";
        }
    }

    private async Task<Readiness> CheckCoordinator(ActorSystem system, RegionPlan plan, CancellationToken cancellationToken)
    {
        var group = RegionGroups.NameOf(region, 0);
        var members = plan.AddressesOf(0)
            .Select(address => ReplicaStatusProbe.Ask(system, group, Address.Parse(address), cancellationToken));
        await foreach (var reply in Task.WhenEach(members).ConfigureAwait(false))
        {
            if (await reply.ConfigureAwait(false) is { Role: RoleNames.Leader } or { Role: RoleNames.Standby, IsHealthy: true })
                return new Readiness(group, null);
        }

        return new Readiness(group, $"No leader of {group} answers: a majority of its members must be up.");
    }
}
