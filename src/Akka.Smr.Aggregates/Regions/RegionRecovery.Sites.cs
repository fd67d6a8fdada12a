using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol;

namespace Akka.Smr.Aggregates.Regions;

/// <content>Returns a region to service on a site that has become the primary. The site has already given each group its members.</content>
internal sealed partial class RegionRecovery
{
    /// <summary>Does nothing to a region that is in service at this site.</summary>
    /// <param name="members">The members of each group that runs at this site, by its number.</param>
    /// <param name="options">The losses that the operator accepts.</param>
    public async Task Adopt(IReadOnlyDictionary<int, IReadOnlyList<MemberAddress>> members, RecoveryOptions options)
    {
        await _calls.ReadPlan().ConfigureAwait(false);
        if (!_calls.Plan.IsRecovering && !groups.Standby!.IsOfOtherSite(_calls.Plan))
            return;
        progress?.Report($"{Region}: placing the plan on the nodes of this site.");
        await MoveToThisSite(members, options).ConfigureAwait(false);
        if (!_calls.Plan.IsRecovering)
            return;

        var begun = await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
        int[] shards = [.. _calls.Plan.Groups.Skip(1).Select(static group => group.Number).Except(_calls.Plan.AbandonedShards)];
        if (shards.Length == 0)
            throw _calls.Unavailable("this site has none of its shards. Restore a backup.");
        progress?.Report($"{Region}: stopping the handovers of {shards.Length} shards.");
        var held = await Task.WhenAll(shards.Select(shard => _calls.Execute<Holdings>(shard, new StopHandovers(begun.LastHandover))))
            .ConfigureAwait(false);
        var holdings = new SortedDictionary<int, Holdings>(shards.Zip(held).ToDictionary());
        var slices = await Reconcile(holdings, _calls.Plan, options).ConfigureAwait(false);
        var findings = new RecordFindings([.. shards.Where(shard => holdings[shard].IsUnconfirmed)], slices.Doubts);
        var found = await Finish(findings, slices.Owners, holdings).ConfigureAwait(false);
        if (findings.RecoveredShards.Count > 0 && found.Doubts.Count(static doubt => doubt > 0) is > 0 and var doubts)
            progress?.Report($"{Region}: the shards disagreed about {doubts} slices, because they do not continue from one cut.");
    }

    private async Task MoveToThisSite(IReadOnlyDictionary<int, IReadOnlyList<MemberAddress>> members, RecoveryOptions options)
    {
        if (!_calls.Plan.IsRecovering)
        {
            await _calls.Execute<RecoveryState>(0, new BeginRecovery()).ConfigureAwait(false);
            await _calls.ReadPlan().ConfigureAwait(false);

            // Another call has finished meanwhile, so the members may have moved.
            if (_calls.Plan.IsFounded && !groups.Standby!.IsOfOtherSite(_calls.Plan))
                return;
        }

        var plan = _calls.Plan;

        // A site that was the primary before may have shards that start only with the plan.
        var absent = plan.Groups.Skip(1).Where(shard => !members.ContainsKey(shard.Number)
            && (plan.AddressesOf(shard).Any(groups.Standby!.IsOfOtherSite) || (shard.IsUnused && !plan.IsHandingOver(shard.Number))))
            .ToList();

        // Only its source knows whether the new shard of a split has slices.
        var splits = plan.Handovers.Where(open => !members.ContainsKey(open.To) && members.ContainsKey(open.From)).ToList();
        var withData = await ShardsWithData.Read(groups, plan with { Handovers = [.. splits] }, cancellationToken).ConfigureAwait(false);
        absent = [.. absent.Union(plan.Groups.Where(shard => splits.Exists(open => open.To == shard.Number)).Except(withData.Shards))];
        int[] lost = [.. absent.Intersect(withData.Shards).Select(static shard => shard.Number)];
        ThrowUnlessAccepted(options, [.. lost.Except(plan.AbandonedShards).Select(static shard => (shard, "has no replica at this site"))]);
        if (lost.Length > 0)
            await _calls.Execute<bool>(0, new RecordFindings([], []) { LostShards = lost, AbandonedShards = lost }).ConfigureAwait(false);

        // A lost shard stays in the plan until its slices have new owners.
        var placements = members.Concat(lost.Select(shard => KeyValuePair.Create(shard, groups.Standby!.MembersOf(shard))))
            .Where(group => plan.Find(group.Key)?.Members.ToHashSet().SetEquals(group.Value.Select(static one => one.Name)) != true)
            .OrderBy(static group => group.Key)
            .Select(static group => new ShardPlacement(
                group.Key, [.. group.Value.Select(static one => new RegionNode(one.Name, one.Address, ""))]));
        foreach (var some in placements.Chunk(ShardRecoverer.PlacementsPerCommand))
            await _calls.Execute<bool>(0, new PlaceShards(some)).ConfigureAwait(false);
        var adopt = new AdoptSite([.. groups.Standby!.UnlistedIn(plan)], [.. absent.Select(static shard => shard.Number).Except(lost)]);
        await _calls.Execute<bool>(0, adopt).ConfigureAwait(false);
        await _calls.ReadPlan().ConfigureAwait(false);
    }
}
