using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Drives one call that discards all superseded replicas of a region on one node. A node runs only the replicas that the plan lists, so the
/// call first lists the others in <see cref="RegionGroup.KeptOn"/>. If it is interrupted, that node's reconciler releases the empty ones.
/// </summary>
internal sealed class SupersededNode(SmrClient coordinator, RegionGroups groups, CancellationToken cancellationToken)
{
    private const int GroupsAtOnce = 32;

    private readonly RecoveryCalls _calls = new(coordinator, groups, cancellationToken);

    public async Task<SmrResult<IReadOnlyList<int>>> Discard(string name)
    {
        var read = await PlanRequest.Ask<RegionPlan>(coordinator, new ShowPlan(), MessageKind.Query, cancellationToken)
            .ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (read is not { IsDone: true, Value: { } plan })
            return Rejected(SmrRejection.Unavailable, $"the plan cannot be read. {read.Detail}");
        if (plan.Find(name) is not { } node)
        {
            var names = string.Join(", ", plan.Nodes.Select(static known => known.Name));
            return Rejected(SmrRejection.InvalidChange, $"the region has no such node. Start it, or choose one of {names}.");
        }

        if (plan.IsRecovering)
            return Rejected(SmrRejection.InvalidChange, "the region is being recovered. Finish that first.");
        if (!groups.Addresses.MayUse(node.Address))
            return Rejected(SmrRejection.Unavailable, "that node has not confirmed its address. Start it, and call again.");

        // A recovery and a promotion mark every group as moved.
        List<(int Group, SmrResult<bool> Result)> results = [];
        foreach (var chunk in plan.Groups.Where(static group => group.HasMoved).Chunk(GroupsAtOnce))
        {
            var done = await Task.WhenAll(chunk.Select(group => Discard(plan, group, node))).ConfigureAwait(false);
            results.AddRange(chunk.Select(static group => group.Number).Zip(done));
            if (Array.TrueForAll(done, static result => result.Rejection == SmrRejection.Unavailable && HasFailed(result)))
                break;
        }

        var discarded = results.Where(static one => one.Result.Value).Select(static one => one.Group).ToList();
        var failed = results.FindAll(static one => HasFailed(one.Result));
        if (failed is not [var (first, failure), ..])
            return new SmrResult<IReadOnlyList<int>> { Outcome = SmrOutcome.Done, Value = discarded };
        return Rejected(
            failure.Outcome == SmrOutcome.Rejected ? failure.Rejection : SmrRejection.Unavailable,
            $"{discarded.Count} were discarded, but {failed.Count} groups have failed. Group {first}: {failure.Detail}");

        SmrResult<IReadOnlyList<int>> Rejected(SmrRejection reason, string why) => new()
        {
            Outcome = SmrOutcome.Rejected,
            Rejection = reason,
            Detail = $"Cannot discard all superseded replicas of the region \"{groups.Settings.Name}\" on {name}: {why}",
        };
    }

    /// <summary>A replica that is not superseded refuses the discard as an invalid change.</summary>
    private static bool HasFailed(SmrResult<bool> result) => !result.IsDone && result.Rejection != SmrRejection.InvalidChange;

    private async Task<SmrResult<bool>> Discard(RegionPlan plan, RegionGroup group, RegionNode node)
    {
        var isStartedForThis = !group.StartsOn(node.Name);
        if (isStartedForThis && await Execute(new ReplicaKept(group.Number, node.Name)).ConfigureAwait(false) is { IsDone: false } refused)
        {
            // Below the level of that command, a node erases the shards that have moved away by itself.
            return refused.Rejection == SmrRejection.NotYetHandled
                ? new SmrResult<bool> { Outcome = SmrOutcome.Done }
                : new SmrResult<bool> { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.Unavailable, Detail = refused.Detail };
        }

        // The node starts the replica when it gets the plan.
        var client = group.Number == 0 ? coordinator : groups.ClientOf(group.Number, plan);
        var end = _calls.Now + _calls.Patience;
        SmrResult<bool> result;
        do
        {
            result = await client.DiscardSupersededReplica(node.Address, true, cancellationToken).ConfigureAwait(false);
        }
        while (result is { IsDone: false, Rejection: SmrRejection.Unavailable } && _calls.Now < end);

        if (!group.Members.Contains(node.Name) && (isStartedForThis || !HasFailed(result)))
            await Execute(new ReplicaReleased(group.Number, node.Name, IsEmpty: result.IsDone)).ConfigureAwait(false);
        return result;
    }

    private Task<SmrResult<bool>> Execute(object command)
    {
        var (proxy, caller, result) = coordinator.NewCall<bool>(cancellationToken);
        proxy.Submit(ProxyApi.Idempotent(command), MessageKind.Command, caller);
        return result;
    }
}
