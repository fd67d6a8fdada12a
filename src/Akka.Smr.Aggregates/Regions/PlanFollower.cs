using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Applies a region's plan to this node. The role of its site decides whether it follows the plan or the <see cref="StandbyPlacement"/>.
/// </summary>
internal sealed class PlanFollower(
    IActorContext actor, RegionGroups groups, PlanWatch watch, RoutingTable routes, LocalReplicaManager? replicas,
    BootstrapRecorder recorder, ShardNameGuard names, ShardStatsCollector? stats, RegionMetrics metrics)
{
    // The plan as group 0 has it. Plan differs from it in nodes and members unless _followsPlan is true.
    private RegionPlan _stored = new();
    private bool _followsPlan = true;

    // The version of the last plan that this node had as a standby. Such a plan is outdated even if it lists this site's nodes.
    private long _standbyVersion = -1;

    public SiteView Site { get; private set; } = groups.Site;

    /// <summary>True if this node sends heartbeats and statistics, and maintains its shards.</summary>
    public bool IsInService => _followsPlan && Site.TakesCommands;

    private TimeSpan Now => actor.System.Scheduler.MonotonicClock;

    private RegionPlan Plan => routes.Plan;

    public void WatchSite()
    {
        if (groups.Standby is null)
            return;
        actor.System.EventStream.Subscribe(actor.Self, typeof(SiteView));
        Site = groups.Site;
        Follow(_stored);
    }

    /// <summary>Adapts to the current view of the site. Returns true if its role has changed.</summary>
    public bool OnSiteChanged()
    {
        var before = Site;
        Site = groups.Site;
        if (!Site.HasRoleOf(before))
        {
            Follow(_stored);
            groups.Reconnect(Plan);
            return true;
        }

        if (!_followsPlan && !Site.HasGroupsOf(before))
            replicas?.LeavePlan(Site, _stored);
        return false;
    }

    /// <summary>Applies a plan to the local replicas and the routes.</summary>
    public void Follow(RegionPlan stored)
    {
        if (Site.Role == SiteRole.Standby && stored.IsFounded)
            _standbyVersion = stored.Version;
        var (followed, standby) = (_followsPlan, groups.Standby);
        _followsPlan = standby is null || (MayFollow(stored) && stored.Version > _standbyVersion && !standby.IsOfOtherSite(stored));
        _stored = stored;
        groups.Node.ReportPreparation(stored.PreparedIn, stored.Version);
        var entersService = IsInService && !watch.SendsHeartbeats;
        (watch.SendsHeartbeats, watch.IsAtPrimary) = (IsInService, Site.Role == SiteRole.Primary);
        var plan = _followsPlan ? stored : standby!.ApplyTo(stored);
        groups.UpdateAddresses(followed && _followsPlan ? Plan : plan, plan, _followsPlan ? watch.ArrivedAt : 0);

        // A proxy-only node sends no commands to the coordinator group, so it would not otherwise learn the group's current members.
        if (replicas is null && plan.IsFounded)
            groups.Connect(0, plan.AddressesOf(0));
        if (!_followsPlan)
            replicas?.LeavePlan(Site, stored);
        else if (followed)
            replicas?.ApplyPlan(Plan, plan);
        else
            replicas?.ReturnToPlan(Plan, plan);
        routes.ApplyPlan(plan, Now);
        if (followed != _followsPlan)
            groups.Reconnect(plan);
        RecordOwnShards();
        if (entersService)
            watch.Poll(plan);
        if (IsInService)
        {
            // No shard splits before the first statistics, so the reservation precedes them.
            names.ReserveIfDue(plan);
            stats?.StartIfDue(plan, Now);
        }

        metrics.Plan = plan;
    }

    public void FollowAgain() => Follow(_stored);

    public void RecordOwnShards()
    {
        if (replicas is not null && IsInService)
            recorder.RecordOwnShards(Now);
    }

    /// <summary>A region is not bootstrapped during a change of the primary, which would wait for shards that do not exist.</summary>
    private bool MayFollow(RegionPlan plan) => (plan.IsFounded || !Site.IsChanging) && Site.HasPrimaryData;
}
