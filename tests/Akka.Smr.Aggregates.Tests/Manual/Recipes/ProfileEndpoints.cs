using Akka.Smr.Calls;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Aggregates.Tests.Manual.Recipes;

public static class ProfileEndpoints
{
    public static async Task<IResult> Get(AggregateClient profiles, string id, HttpContext http)
    {
        var result = await profiles.Query<ProfileState>(id, new GetProfile());
        return result is { IsDone: true, Version.Sequence: 0 } ? Results.NotFound() : Respond(result, http);
    }

    public static async Task<IResult> PutBio(AggregateClient profiles, string id, string text, HttpContext http)
    {
        if (!AggregateVersion.TryParse(http.Request.Headers.IfMatch, out var version))
            return Results.StatusCode(StatusCodes.Status428PreconditionRequired);
        var options = new AggregateCallOptions { IfVersion = version, Key = http.Request.Headers["Idempotency-Key"] };
        return Respond(await profiles.Execute(id, new SetBio(text), options), http);
    }

    private static IResult Respond<T>(AggregateResult<T> result, HttpContext http)
    {
        if (result.IsDone)
            http.Response.Headers.ETag = $"\"{result.Version}\"";
        return result switch
        {
            { IsDone: true } => Results.Ok(result.Value),
            { RefusalValue: NoProfile } => Results.NotFound(),
            { Failure: SmrFailure.Conflict } => Results.StatusCode(StatusCodes.Status412PreconditionFailed),
            { Outcome: SmrOutcome.Failed } => Results.StatusCode(StatusCodes.Status500InternalServerError),
            { Outcome: SmrOutcome.Unknown } => Results.StatusCode(StatusCodes.Status504GatewayTimeout),
            { Rejection: SmrRejection.KeyReused or SmrRejection.InvalidKey or SmrRejection.TooLarge } => Results.BadRequest(),
            _ => Results.StatusCode(StatusCodes.Status503ServiceUnavailable),
        };
    }
}
