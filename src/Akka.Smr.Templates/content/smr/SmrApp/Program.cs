using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Hosting;
using SmrApp;

var builder = WebApplication.CreateBuilder(args);

// appsettings.json lists the members and is the same for all nodes. Each launch profile selects one of them.
var node = builder.Configuration.GetSection("Node");
builder.Services.AddAkka("bank", akka => akka
    .ConfigureLoggers(loggers =>
    {
        loggers.ClearLoggers();
        loggers.AddLoggerFactory();
    })
    .WithRemoting(node["Host"], node.GetValue<int>("Port"))
    .WithReplicatedActor<Account>("account", options =>
    {
        options.Members = builder.Configuration.GetSection("Members").Get<string[]>();
        options.DataFolder = node["DataFolder"];
    }));

builder.Services.AddHealthChecks();

var app = builder.Build();

app.MapGet("/", (IRequiredActor<Account> account, CancellationToken stop) => Ask(account, new GetBalance(), stop));
app.MapPost("/deposit/{amount}", (decimal amount, IRequiredActor<Account> account, CancellationToken stop) => Ask(account, new Deposit(amount), stop));
app.MapPost("/withdraw/{amount}", (decimal amount, IRequiredActor<Account> account, CancellationToken stop) => Ask(account, new Withdraw(amount), stop));
app.MapHealthChecks("/health");

app.Run();

static async Task<IResult> Ask(IRequiredActor<Account> account, object message, CancellationToken stop)
{
    try
    {
        return Results.Ok(await account.ActorRef.Ask<Balance>(message, stop));
    }
    catch (SmrCommandFailedException refused)
    {
        return Results.Conflict(refused.Message);
    }
    catch (SmrRejectedException rejected)
    {
        return Results.Problem(rejected.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
