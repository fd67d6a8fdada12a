using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Decides whether this node follows the plan or the <see cref="StandbyPlacement"/>, from the role of its site.</content>
internal sealed partial class RegionActor
{
    private readonly RegionGroups _groups;
    private SiteView _site;

    // The plan as group 0 has it. Plan differs from it in nodes and members unless _followsPlan is true.
    private RegionPlan _stored = new();
    private bool _followsPlan = true;

    // The version of the last plan that this node had as a standby. Such a plan is outdated even if it lists this site's nodes.
    private long _standbyVersion = -1;

    /// <summary>True if this node sends heartbeats and statistics, and maintains its shards.</summary>
    private bool IsInService => _followsPlan && _site.TakesCommands;

    private void WatchSite()
    {
        if (_groups.Standby is null)
            return;
        Context.System.EventStream.Subscribe(Self, typeof(SiteView));
        _site = _groups.Site;
        Follow(_stored);
    }

    private void OnSiteChanged()
    {
        var before = _site;
        _site = _groups.Site;
        if (before.Record != _site.Record || before.Role != _site.Role)
        {
            Follow(_stored);
            _groups.Reconnect(Plan);
            foreach (var request in _waiting.RemoveWhere(NeedsPrimary))
                RejectAsNotPrimary(request);
        }
        else if (!_followsPlan && (before.Cut?.Term != _site.Cut?.Term || !GroupsOf(before).SequenceEqual(GroupsOf(_site))))
        {
            _replicas?.LeavePlan(_site, _stored);
        }

        static IEnumerable<string> GroupsOf(SiteView view) =>
            (view.Cut?.Groups ?? []).Concat((view.NextCut ?? view.Cut)?.Groups ?? []).Select(static group => group.Name);
    }

    /// <summary>Applies a plan to the local replicas and the routes.</summary>
    private void Follow(RegionPlan stored)
    {
        if (_site.Role == SiteRole.Standby && stored.IsFounded)
            _standbyVersion = stored.Version;
        var (followed, standby) = (_followsPlan, _groups.Standby);
        _followsPlan = standby is null || (MayFollow(stored) && stored.Version > _standbyVersion && !standby.IsOfOtherSite(stored));
        _stored = stored;
        var entersService = IsInService && !_watch.SendsHeartbeats;
        (_watch.SendsHeartbeats, _watch.IsAtPrimary) = (IsInService, _site.Role == SiteRole.Primary);
        var plan = _followsPlan ? stored : standby!.ApplyTo(stored);
        _groups.UpdateAddresses(followed && _followsPlan ? Plan : plan, plan, _followsPlan ? _watch.ArrivedAt : 0);

        // A proxy-only node sends no commands to the coordinator group, so it would not otherwise learn the group's current members.
        if (_replicas is null && plan.IsFounded)
            _groups.Connect(0, plan.AddressesOf(0));
        if (!_followsPlan)
            _replicas?.LeavePlan(_site, stored);
        else if (followed)
            _replicas?.ApplyPlan(Plan, plan);
        else
            _replicas?.ReturnToPlan(Plan, plan);
        _routes.ApplyPlan(plan, Now);
        if (followed != _followsPlan)
            _groups.Reconnect(plan);
        RecordOwnShards();
        if (entersService)
            _watch.Poll(plan);
        if (IsInService)
        {
            // No shard splits before the first statistics, so the reservation precedes them.
            _names.ReserveIfDue(plan);
            _stats?.StartIfDue(plan, Now);
        }

        _metrics.Plan = plan;
    }

    /// <summary>
    /// A site that is becoming the primary without a cut was the primary before, so its data is where its plan says. A region is not
    /// bootstrapped during a change of the primary, because that change would wait for shards that do not exist.
    /// </summary>
    private bool MayFollow(RegionPlan plan) => (plan.IsFounded || _site.Record.IsFinished)
        && _site is { Role: SiteRole.Primary or SiteRole.HandingOver } or { Role: SiteRole.Promoting or SiteRole.TakingOver, Cut: null };

    /// <summary>Returns true if this site would reject a request, so that it need not wait for its shard.</summary>
    private bool NeedsPrimary(RoutedRequest request) => _site.Role is SiteRole.Halted
        || (_site.Role is SiteRole.Standby or SiteRole.Promoting && request.Message switch
        {
            SmrQuery query => query.Consistency != ReadConsistency.Local,
            SmrBoundedQuery query => query.Bound.Age is not null,
            AggregateMessage => _settings.Group.Read != ReadConsistency.Local,
            _ => true,
        });

    private void RejectAsNotPrimary(RoutedRequest request) => Reject(
        request,
        SmrRejection.NotPrimary,
        $"The region \"{_settings.Name}\" cannot take the request here, because this site is not the primary: its role is {_site.Role}. "
        + $"Send the request to the site \"{_site.Record.Primary}\".");
}
