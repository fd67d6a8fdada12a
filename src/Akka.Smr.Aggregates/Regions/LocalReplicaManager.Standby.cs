using System.Text.Json;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Runs the replicas of the <see cref="StandbyPlacement"/> while the plan does not apply to this site.</content>
internal sealed partial class LocalReplicaManager
{
    // The member list of each running replica. A standby's replicas of one group must all have the same.
    private readonly Dictionary<int, IReadOnlyList<MemberAddress>> _running =
        smr.HasReplica(groups.NameOf(0)) ? new() { [0] = settings.CoordinatorMembers } : [];

    // The arguments of the last call of LeavePlan; null while the plan applies.
    private (SiteView View, RegionPlan Plan)? _site;

    /// <summary>Follows the site's role in place of the plan, until <see cref="ReturnToPlan"/>.</summary>
    /// <param name="view">The site's role and cuts.</param>
    /// <param name="plan">The latest plan, which lists the shards that exist.</param>
    public void LeavePlan(SiteView view, RegionPlan plan)
    {
        (_site, _isRegistered) = ((view, plan), false);
        if (view.HaltedShardsOf(settings.Name) is var (initialShards, numbers))
            StartHalted(initialShards, numbers);
        if (view.Role is SiteRole.Starting or SiteRole.Halted)
        {
            _orphans.Track([], Now, TimeSpan.Zero);
            return;
        }

        var placement = groups.Standby!;
        var shards = ShardsAtStandby(view, plan);
        var wanted = shards.Keys.Prepend(0).Where(placement.IsHere).ToList();

        // While the site changes its role, any replica may be needed for a majority.
        if (view.Role == SiteRole.Standby)
        {
            foreach (var (number, members) in _running.ToList())
            {
                if (!wanted.Contains(number))
                    StopReplica(number, placement.AddressesOf(number));
                else if (!members.SequenceEqual(placement.MembersOf(number)))
                    UpdateMembers(number, groups.ForStandby(number, replicatesDecisions: false));
            }
        }

        foreach (var number in wanted.Where(number => !_running.ContainsKey(number) && number != _orphans.Current))
        {
            var parameters = shards.GetValueOrDefault(number) ?? new ShardParameters(0, ReplicatesDecisions: false);
            var outline = new RegionPlan { FoundedWith = parameters.InitialShards, Slices = [.. shards.Keys] };
            TryStartReplica(number, groups.ForStandby(number, parameters.ReplicatesDecisions), outline);
        }

        if (shards.Count > 0)
            ReportHosted(shards.Values.First().InitialShards);
        TrackUnplacedCopies(view);
    }

    /// <summary>Follows the plan again.</summary>
    /// <param name="before">The plan with the standby's placement.</param>
    /// <param name="plan">The plan, which lists this site's nodes.</param>
    public void ReturnToPlan(RegionPlan before, RegionPlan plan)
    {
        _site = null;
        foreach (var number in _running.Keys.Where(number => number > 0 && plan.Find(number) is null).ToList())
            StopReplica(number, groups.Standby!.AddressesOf(number));
        ApplyPlan(before with { ReplicatesDecisions = false }, plan);
    }

    private void ReportHosted(int initialShards) => groups.Node.ReportHosted(initialShards, [.. _running.Keys.Order()]);

    /// <summary>Starts the replicas that ran before a restart. They only read their storage, and report it to a promotion.</summary>
    private void StartHalted(int initialShards, IReadOnlyList<int> numbers)
    {
        var outline = new RegionPlan { FoundedWith = initialShards, Slices = numbers };
        foreach (var number in numbers.Where(number => !_running.ContainsKey(number) && number != _orphans.Current))
            TryStartReplica(number, groups.ForStandby(number, replicatesDecisions: false), outline);
    }

    /// <summary>Returns the shards of the cuts and of the plan. A node may lack either, after a restart or in a new role.</summary>
    private SortedDictionary<int, ShardParameters> ShardsAtStandby(SiteView view, RegionPlan plan)
    {
        var shards = new SortedDictionary<int, ShardParameters>();
        var parameters = new ShardParameters(plan.InitialShards, plan.ReplicatesDecisions);
        foreach (var shard in RestoredPlan.ShardsOf(plan).Where(shard => !shard.IsUnused || !view.HasCopies))
            shards[shard.Number] = parameters;
        foreach (var (name, json) in view.GroupsToCopyOf(settings.Name))
        {
            if (groups.NumberOf(name) is { } number and > 0 && !shards.ContainsKey(number))
                shards[number] = JsonSerializer.Deserialize<ShardParameters>(json)!;
        }

        return shards;
    }

    /// <summary>
    /// Schedules the erasure of the shards that this node may have hosted as a primary, once the standby has them on other nodes. Data that
    /// the operator has discarded is erased soon, because it would keep the node from joining the shard again.
    /// </summary>
    private void TrackUnplacedCopies(SiteView view)
    {
        _orphans.Track(
            [.. view.CopiedGroupsOf(settings.Name).Select(name => groups.NumberOf(name) ?? 0)
                .Where(number => number > 0 && !groups.Standby!.IsHere(number))],
            Now,
            view.IsRejoined && settings.BeaconInterval < settings.EraseAfter ? settings.BeaconInterval : settings.EraseAfter);
    }
}
