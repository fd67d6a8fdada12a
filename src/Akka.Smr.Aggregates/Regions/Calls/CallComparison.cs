using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Regions.Transactions;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Calls;

/// <summary>
/// Finds the calls of which a restore has kept only one side. The target records the entry that has started a call, and the caller the one
/// that has decided it. A call that is still pending at the caller is no loss, because its key applies it once. A replicated actor records
/// nothing, so a restored region is known to match it only if both come from one backup.
/// </summary>
internal static class CallComparison
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns the lost entries on which a shard relies, where that shard or the entry is in the first region.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="later">The same regions, read afterwards. A shard that is in service may have advanced meanwhile.</param>
    public static List<LostCall> Between(IReadOnlyList<RegionClocks> regions, IReadOnlyList<RegionClocks> later)
    {
        var own = regions[0].Region;
        return Latest(
            from region in regions
            from position in region.CallDependencies
            let target = later.FirstOrDefault(other => !position.IsActor && other.Region == CallRecords.OwnerOf(position))
            where target is not null && (region.Region == own || target.Region == own)
            where Lacks(target, position) && !region.HasAccepted(position) && !target.HasAccepted(position)
            select new LostCall(position, region.Region));
    }

    /// <summary>Completes the comparison of a region that resumes. Returns the lost calls, and the reason against it or null.</summary>
    public static async Task<(List<LostCall> Lost, string? Problem)> ForResume(
        ActorSystem system, RegionPlan plan, RegionClocks own, AuditFindings findings, CancellationToken cancellationToken)
    {
        List<LostCall> lost = [.. findings.LostCalls];
        var isRestored = plan.IsSuspended && own.Calls.Values.Any(static shard => shard.Forks is [.., { IsRestore: true }]);
        var obstacle = own.CalledRegions.Except(findings.Compared).Select(static other => Uncompared("region", other)).FirstOrDefault();
        foreach (var actor in own.CallingActors)
        {
            var client = Smr.Get(system).FindClient(actor);
            var status = client is null ? null : await StatusOf(client, cancellationToken).ConfigureAwait(false);
            if (status is null)
            {
                obstacle ??= Uncompared("actor", actor);
                continue;
            }

            lost.AddRange(LostBy(actor, status, own));
            if (status.RestoredFrom is not { } backup || plan.RestoredFrom?.StartsWith(backup, StringComparison.Ordinal) != true)
                obstacle ??= $"The actor \"{actor}\" calls it, and was not restored from the same backup.";
        }

        return (lost, lost.Count > 0 ? Describe(lost) : isRestored ? obstacle : null);

        static string Uncompared(string kind, string other) =>
            $"It shares calls with the {kind} \"{other}\", which does not answer or was not started on this node. Call again on a node "
            + $"that has started both, at least as proxies. If \"{other}\" was removed permanently, retire it with RetireRegion.";
    }

    /// <summary>Returns the reason why a restored actor must not resume; null for none, and for any other group.</summary>
    public static async Task<string?> ForActor(SmrClient actor, CancellationToken cancellationToken)
    {
        var regions = RegionExtension.Of(actor.System).Names;
        var isShard = regions.Contains(TransactionClock.RegionOf(actor.Group)) && TransactionClock.ShardOf(actor.Group) > 0;
        if (regions.Count == 0 || isShard)
            return null;
        try
        {
            if (await StatusOf(actor, cancellationToken).ConfigureAwait(false) is not { Origin: GroupOriginKind.Restore } status)
                return null;
            var read = await Task.WhenAll(regions.Select(region => RegionClocks.TryRead(actor.System, region, cancellationToken)))
                .ConfigureAwait(false);
            var lost = read.OfType<RegionClocks>().SelectMany(region => LostBy(actor.Group, status, region)).ToList();
            return lost is [var first, ..]
                ? $"Cannot resume the group \"{actor.Group}\". {Describe(lost)} {Remedy(first.Witness)} Then resume the group."
                : null;
        }
        catch (OperationCanceledException)
        {
            // The resume reports the cancellation.
            return null;
        }
    }

    public static string Remedy(string region) =>
        "Restore the callers and the regions that they call from the same backup. To go on with calls that may be lost or repeated, call "
        + $"ResumeWithPartialTransactions for the region \"{region}\" and correct the aggregates yourself.";

    private static string Describe(IEnumerable<LostCall> lost) =>
        $"Some calls are only partly applied: {string.Join("; ", lost.Select(static call => call.ToString()).Distinct())}.";

    /// <summary>A shard that the region lacks was added after its backup. One that has no status runs version 2.0.0.</summary>
    private static bool Lacks(RegionClocks region, GroupPosition position)
    {
        var number = TransactionClock.ShardOf(position.Group);
        if (position.Index == 0 || region.Abandoned.Contains(number))
            return false;
        return !region.Shards.ContainsKey(number) || (region.Calls.TryGetValue(number, out var shard) && shard.HasLost(position));
    }

    /// <summary>A fork after the backup may be the current one, unless the actor is suspended and so has made no call in that.</summary>
    private static List<LostCall> LostBy(string actor, GroupStatus status, RegionClocks region) => Latest(
        from position in region.CallDependencies
        where position.IsActor && position.Group == actor && status.Origin == GroupOriginKind.Restore
        where position.Fork <= status.OriginIndex || status.IsScheduledWorkSuspended
        where status.OriginIndex < position.Index && !region.HasAccepted(position)
        select new LostCall(position, region.Region));

    private static List<LostCall> Latest(IEnumerable<LostCall> calls) =>
    [
        .. calls.GroupBy(static call => (call.Position with { Index = 0 }, call.Witness))
            .Select(static same => same.MaxBy(static call => call.Position.Index)!),
    ];

    /// <summary>Waits for the status of a replica that knows its origin. Returns null if none does.</summary>
    private static async Task<GroupStatus?> StatusOf(SmrClient actor, CancellationToken cancellationToken)
    {
        var clock = new TaskClock(actor.System);
        var regions = RegionExtension.Of(actor.System);
        var patience = regions.GroupsOf(regions.Names[0]).Settings.Group.RequestTimeout;
        GroupStatus? restored = null;
        try
        {
            for (var started = clock.Now; clock.Now - started < patience;)
            {
                var status = await actor.Status(cancellationToken).ConfigureAwait(false);
                if (status.Origin is not (GroupOriginKind.Unknown or GroupOriginKind.Restore))
                    return status;
                restored = status.OriginIndex > 0 ? status : restored;

                // Only the leader knows whether the actor is suspended.
                if (restored is not null && status.Members.FirstOrDefault(member => member.Name == status.Leader) is { } leader)
                {
                    var ofLeader = await actor.StatusOf(leader, cancellationToken).ConfigureAwait(false);
                    return restored with { IsScheduledWorkSuspended = ofLeader.IsScheduledWorkSuspended };
                }

                await clock.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (SmrRejectedException)
        {
            // No replica answers, or the leader does not.
        }

        return restored;
    }
}
