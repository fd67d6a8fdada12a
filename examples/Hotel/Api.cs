using System.Data.Common;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Calls;
using Akka.Smr.Projections;
using Microsoft.AspNetCore.Mvc;

namespace Hotel;

/// <summary>The JSON API. The client chooses each id, so it knows the id even if a response is lost.</summary>
internal static class Api
{
    public static void MapHotelApi(this WebApplication app)
    {
        app.MapGet("/desk", ReadDesk).WithRequestTimeout(TimeSpan.FromSeconds(15));
        app.MapPost("/purge", (Smr smr, CancellationToken cancellation) => smr.Aggregates(Guest.Region).Purge(cancellation));

        var guest = app.MapAggregate<GuestState>(Guest.Region, new GetGuest());
        guest.MapPut("", (Guid id, [FromBody] Register command, HttpContext http) => http.Execute(Guest.Region, id, command));
        guest.MapPut("/email", (Guid id, [FromBody] ChangeEmail command, HttpContext http) => http.Execute(Guest.Region, id, command));
        guest.MapDelete("", EraseGuest);

        var stay = app.MapAggregate<StayState>(Stay.Region, new GetStay());
        stay.MapPut("", CheckGuestIn);
        stay.MapPost("/charges", (Guid id, [FromBody] Charge command, HttpContext http) => http.Execute(Stay.Region, id, command));
        stay.MapPost("/payments", (Guid id, [FromBody] Pay command, HttpContext http) => http.Execute(Stay.Region, id, command));
        stay.MapPost("/checkout", (Guid id, HttpContext http) => http.Execute(Stay.Region, id, new CheckOut()));

        var checkout = app.MapAggregate<CheckoutState>(GroupCheckout.Region, new GetCheckout());
        checkout.MapPut("", (Guid id, [FromBody] StartCheckout command, HttpContext http) =>
            http.Execute(GroupCheckout.Region, id, command));
    }

    /// <summary>Maps the state and the history of a region's aggregates, and returns the group for their commands.</summary>
    private static RouteGroupBuilder MapAggregate<TState>(this WebApplication app, string region, object query)
    {
        var routes = app.MapGroup($"/{region}/{{id}}");
        routes.MapGet("", async (Guid id, HttpContext http) => Responses.Of(await http.Query<TState>(region, id, query), http));
        routes.MapGet("/history", (Guid id, HttpContext http) => ReadHistory(http.Aggregates(region), id, http.RequestAborted));
        return routes;
    }

    private static async Task<IEnumerable<DeskRow>> ReadDesk(Smr smr, DbDataSource database, CancellationToken cancellation)
    {
        // After this wait, the tables have every command that was acknowledged before the request.
        await smr.Projection(FrontDesk.ProjectionName).WaitUntilCurrent(cancellation);
        await using var connection = await database.OpenConnectionAsync(cancellation);
        return await FrontDesk.Read(connection);
    }

    private static async Task<IResult> ReadHistory(AggregateClient region, Guid id, CancellationToken cancellation)
    {
        List<object> history = [];
        await foreach (var e in region.Events(id.ToString(), cancellationToken: cancellation))
            history.Add(new { e.Sequence, e.At, Type = e.Event.GetType().Name, e.Event, e.Metadata });
        return history is [] ? Responses.UnknownId() : Results.Ok(history);
    }

    private static async Task<IResult> CheckGuestIn(Guid id, [FromBody] CheckIn command, HttpContext http)
    {
        var guest = await http.Query<GuestState>(Guest.Region, command.Guest, new GetGuest());
        return guest.ValueOrThrow().Name is null
            ? Results.Problem("The guest is not registered.", statusCode: StatusCodes.Status409Conflict)
            : await http.Execute(Stay.Region, id, command);
    }

    private static async Task<IResult> EraseGuest(Guid id, HttpContext http)
    {
        await http.Aggregates(Guest.Region).Erase(id.ToString(), http.RequestAborted);
        return Results.NoContent();
    }

    private static async Task<IResult> Execute(this HttpContext http, string region, Guid id, object command)
    {
        var ifMatch = http.Request.Headers.IfMatch;
        var hasVersion = AggregateVersion.TryParse(ifMatch, out var version);
        if (ifMatch.Count > 0 && !hasVersion)
            return Results.Problem("If-Match must have one ETag from an earlier response.", statusCode: StatusCodes.Status400BadRequest);
        var user = http.User.Identity?.Name ?? "anonymous";
        string? key = http.Request.Headers["Idempotency-Key"];
        var options = new AggregateCallOptions
        {
            IfVersion = hasVersion ? version : null,

            // The user comes first, so that a client cannot get the response to another user's request.
            Key = string.IsNullOrEmpty(key) ? key : $"{Uri.EscapeDataString(user)}/{key}",
            Metadata = { ["user"] = user },
        };
        return Responses.Of(await http.Aggregates(region).Execute(id.ToString(), command, options, http.RequestAborted), http);
    }

    private static Task<AggregateResult<T>> Query<T>(this HttpContext http, string region, Guid id, object query) =>
        http.Aggregates(region).Query<T>(id.ToString(), query, cancellationToken: http.RequestAborted);

    private static AggregateClient Aggregates(this HttpContext http, string region) =>
        http.RequestServices.GetRequiredService<Smr>().Aggregates(region);
}
