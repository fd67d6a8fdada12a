using Akka.Smr.Model.Health;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>
/// The route <c>admin/resume</c> of a group. Unlike the client's method, which an application may call at every start, it refuses a group
/// that began empty: an operator who asks for it believes that the group has its old data.
/// </summary>
internal static class ResumeRoute
{
    public static async Task<IResult> Serve(SmrClient client, HttpContext http)
    {
        var status = await client.Status(http.RequestAborted).ConfigureAwait(false);
        if (status is { Origin: GroupOriginKind.Bootstrap } && !status.IsStandby())
            return NeverRestored($"group {client.Group}", status.RestoreWarning);
        if (status is { Origin: GroupOriginKind.Unknown, Role: RoleNames.Founding or RoleNames.Recovering })
        {
            return Json.Failed(
                StatusCodes.Status503ServiceUnavailable,
                Json.NameOf(SmrRejection.Unavailable),
                $"Cannot resume the group {client.Group}, because its replica on {status.Node} has not started. {status.Fault}".TrimEnd());
        }

        return Json.Of(await client.ResumeAfterRestore(http.RequestAborted).ConfigureAwait(false));
    }

    /// <summary>Creates the refusal.</summary>
    /// <param name="subject">The group or region, as in "group accounts".</param>
    /// <param name="warning">See <see cref="GroupStatus.RestoreWarning"/>.</param>
    public static IResult NeverRestored(string subject, string? warning) => Json.Failed(
        StatusCodes.Status409Conflict,
        "never_restored",
        $"Cannot resume the {subject}: it was never restored, recovered or promoted, and nothing is suspended. "
        + (warning ?? "To restore a backup, stop all its nodes, and start them with empty storage and restore-from."));
}
