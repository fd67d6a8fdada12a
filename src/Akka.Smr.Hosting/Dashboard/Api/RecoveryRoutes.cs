using Akka.Actor;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Hosting.Dashboard.Api;

/// <summary>Serves the recovery from a lost majority, for groups and for regions. Plans and reports are those of the clients.</summary>
internal static class RecoveryRoutes
{
    public static async Task<IResult> Inspect<TPlan>(
        HttpContext http, ActorSystem system, Func<IReadOnlyList<string>?, CancellationToken, Task<TPlan>> inspect)
    {
        try
        {
            var addresses = http.Request.Query["address"].Select(address => NodeAddress.Read(address ?? "", system)).ToList();
            return Results.Json(await inspect(addresses, http.RequestAborted).ConfigureAwait(false), LongChange.Options);
        }
        catch (ArgumentException invalid)
        {
            throw new BadRequestException(invalid.Message);
        }
    }

    /// <summary>Runs a recovery, and streams its steps and its report.</summary>
    public static async Task<IResult> Recover<TPlan, TReport>(
        HttpContext http, Func<TPlan, RecoveryOptions, IProgress<string>?, CancellationToken, Task<TReport>> recover)
        where TPlan : class
    {
        var request = await LongChange.Read<RecoverRequest<TPlan>>(http).ConfigureAwait(false);
        if (request.Plan is null)
            throw new BadRequestException("plan is missing: send the response of GET survivors");
        if (!request.MissingMembersAreStopped)
            throw new BadRequestException("make sure that the missing members are stopped, and set missing_members_are_stopped to true");

        var options = new RecoveryOptions
        {
            MissingMembersAreStopped = true,
            Members = request.Members ?? [],
            Revision = request.Revision ?? 0,
            AcceptLossOfShards = request.AcceptLossOfShards ?? [],
        };
        return await LongChange.Serve(
            http, async (steps, stopping) => new { Report = await recover(request.Plan, options, steps, stopping).ConfigureAwait(false) })
            .ConfigureAwait(false);
    }

    private sealed record RecoverRequest<TPlan>(
        TPlan? Plan, bool MissingMembersAreStopped, string[]? Members, long? Revision, int[]? AcceptLossOfShards)
        where TPlan : class;
}
