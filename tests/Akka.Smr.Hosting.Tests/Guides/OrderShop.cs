using Akka.Actor;
using Akka.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Aggregates.Tests.Manual; // Tests only.
using Akka.Smr.Calls;
using Akka.Smr.Hosting;
using Microsoft.AspNetCore.Builder; // Tests only.
using Microsoft.AspNetCore.Http; // Tests only.

namespace OrderShop;

internal static class Program
{
    public static WebApplication Build(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddAkka("shop", akka => akka
            .WithSmrProcessDefaults()
            .WithAggregates<Order>("orders", configure: options => options.DataFolder = builder.Configuration["data"]));

        var app = builder.Build();
        app.MapPost("/orders/{id}", async (string id, Line[] lines, ActorSystem system) =>
        {
            var result = await Smr.Get(system).Aggregates("orders").Execute<Accepted>(id, new Place(lines));
            return result.Failure == SmrFailure.Refused ? Results.Conflict(result.Detail) : Results.Ok(result.ValueOrThrow());
        });
        app.MapGet("/orders/{id}", async (string id, ActorSystem system) =>
            (await Smr.Get(system).Aggregates("orders").Query<decimal>(id, new GetTotal())).ValueOrThrow());
        return app;
    }
}
