using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Hosting.Dashboard;
using Akka.Smr.Hosting.Dashboard.Api;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Aggregates.Hosting.Endpoints;

/// <summary>The route <c>admin/resume</c> of a region. Like <see cref="ResumeRoute"/>, it refuses a region that began empty.</summary>
internal static class RegionResumeRoute
{
    public static async Task<IResult> Serve(Smr smr, string name, CancellationToken aborted)
    {
        var region = smr.Region(name);
        var before = await region.Plan(aborted).ConfigureAwait(false);
        if (!before.IsDone)
            return Json.NotDone(before);

        // The call waits until every shard exists, and changes nothing in a region that is not suspended.
        var result = await region.ResumeAfterRestore(aborted).ConfigureAwait(false);
        if (!result.IsDone || before.Value is { IsSuspended: true } or { RestoredFrom: not null } or { AbandonedShards.Count: > 0 })
            return Json.Of(result);
        var after = await region.Plan(aborted).ConfigureAwait(false);
        if (after is not { IsDone: true, Value: { } plan })
            return Json.NotDone(after);

        var inspector = new RegionInspector(smr, name);
        var groups = RestoredPlan.ShardsOf(plan).Select(static shard => shard.Number).Prepend(0);
        var statuses = await Task.WhenAll(groups.Select(number => inspector.ClientOf(plan, number).Status(aborted))).ConfigureAwait(false);

        // A replica that is still starting does not know its origin.
        return Array.TrueForAll(statuses, static status => status.Origin is GroupOriginKind.Bootstrap or GroupOriginKind.Unknown)
            && Array.Exists(statuses, static status => status.Origin == GroupOriginKind.Bootstrap)
            && plan.Groups.All(static group => group.MembersSinceRecovery.Count == 0)
                ? ResumeRoute.NeverRestored($"region {name}", statuses[0].RestoreWarning)
                : Json.Of(result);
    }
}
