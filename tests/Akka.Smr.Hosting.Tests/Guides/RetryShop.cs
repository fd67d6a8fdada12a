using Akka.Actor;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Manual; // Tests only.
using Akka.Smr.Calls;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder; // Tests only.
using Microsoft.AspNetCore.Http; // Tests only.
using Microsoft.AspNetCore.Mvc;

namespace RetryShop;

internal static class Program
{
    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddAkka("shop", akka => akka
            .WithSmrProcessDefaults()
            .WithAggregates<Order>("orders", configure: options => options.DataFolder = builder.Configuration["data"]));

        var app = builder.Build();
        app.MapPost("/orders/{id}", async (
            string id, Line[] lines, [FromHeader(Name = "Idempotency-Key")] string key, ActorSystem system) =>
        {
            var result = await Smr.Get(system).Aggregates("orders").Execute<Accepted>(id, new Place(lines), new() { Key = key });
            return result switch
            {
                { IsDone: true } => Results.Ok(result.Value),
                { Failure: SmrFailure.Refused } => Results.Conflict(result.Detail),
                { Outcome: SmrOutcome.Failed } => Results.StatusCode(500),
                { Rejection: SmrRejection.KeyReused } => Results.StatusCode(422),
                { Rejection: SmrRejection.InvalidKey or SmrRejection.TooLarge or SmrRejection.NotSerializable } => Results.BadRequest(),
                { Outcome: SmrOutcome.Rejected } => Results.StatusCode(503),
                _ => Results.StatusCode(504),
            };
        });
        return app;
    }
}
