using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Hosting;
using OpenTelemetry;
using Tickets;

var builder = WebApplication.CreateBuilder(args);

// The AppHost sets the member list, the section Node, and the address to which OpenTelemetry exports.
var members = builder.Configuration["Members"] ?? throw new InvalidOperationException("Members is not set. Run Tickets.AppHost instead.");
var node = builder.Configuration.GetSection("Node");

builder.Services.AddAkka("tickets", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .WithRemoting(node["Host"], node.GetValue<int>("Port"))
    .WithSocketTransport()
    .WithSmrProcessDefaults()
    .WithReplicatedActor<TicketCounter>("counter", options =>
    {
        options.Members = members.Split(',');
        options.DataFolder = node["DataFolder"];
    }));

builder.Logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning).AddOpenTelemetry(logs => logs.IncludeFormattedMessage = true);
builder.Services.AddHealthChecks();
builder.Services.AddOpenTelemetry()
    .WithMetrics(metrics => metrics.AddSmrInstrumentation())
    .WithTracing(tracing => tracing.AddSource("Microsoft.AspNetCore").AddSmrInstrumentation())
    .UseOtlpExporter();

var app = builder.Build();
app.MapHealthChecks("/healthz/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapSmr("/smr").AllowAnonymousReadOnly();
app.MapPost("/tickets", async (IRequiredActor<TicketCounter> counter, CancellationToken aborted) =>
{
    try
    {
        return Results.Ok(await counter.ActorRef.Ask<Ticket>(new TakeTicket(), aborted));
    }
    catch (Exception failure) when (failure is SmrRejectedException or SmrUnknownOutcomeException)
    {
        // A retry is safe. At worst it skips a number. The text may quote a replica's fault, so only the log gets it.
        app.Logger.LogWarning("A request has failed: {Detail}", failure.Message);
        return Results.Problem("No ticket is available now. Try again.", statusCode: StatusCodes.Status503ServiceUnavailable);
    }
});
app.Run();
