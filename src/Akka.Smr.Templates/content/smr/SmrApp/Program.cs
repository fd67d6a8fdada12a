using Akka.Actor;
#if (aggregates)
using Akka.Cluster.Sharding;
#endif
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
#if (aggregates)
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
#endif
using Akka.Smr.Hosting;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using SmrApp;

var builder = WebApplication.CreateBuilder(args);

// appsettings.json lists the members and is the same for all nodes. Each launch profile selects one of them.
var node = builder.Configuration.GetSection("Node");

// Compose, Helm and Aspire replace that list with the variable Members, whose entries are separated by commas.
var members = builder.Configuration["Members"]?.Split(',') ?? builder.Configuration.GetSection("Members").Get<string[]>();

// app.conf has the HOCON settings of all nodes, and Node:Settings may name a file for this node alone. Both override the options below.
var settings = ReadHocon("app.conf");
if (node["Settings"] is { Length: > 0 } ownSettings)
    settings = ReadHocon(ownSettings).WithFallback(settings);
if (node["Zone"] is { Length: > 0 } zone)
    settings = settings.WithFallback(SmrConfig.Parse($"akka.smr.zone = \"{zone}\""));

builder.Services.AddAkka("bank", akka => akka
    .ConfigureLoggers(loggers =>
    {
        loggers.ClearLoggers();
        loggers.AddLoggerFactory();
    })
    .WithRemoting(node["Host"], node.GetValue<int>("Port"), publicHostname: node["PublicHost"])
    .WithSocketTransport()
    .WithSmrProcessDefaults()
#if (aggregates)
    .WithAggregates<Account>("accounts", configure: options =>
#else
    .WithReplicatedActor<Account>("account", options =>
#endif
    {
        options.Members = members;
        options.DataFolder = node["DataFolder"];
#if (aggregates)
        options.State = AggregateStorage.Disk;
#endif
    })
    .AddHocon(settings, HoconAddMode.Prepend));

builder.Services.AddHealthChecks();

// A stopping node hands over its leaderships after its HTTP requests have ended. A long request must not use up the grace period.
builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(5));

// The Helm chart sets Smr:Prometheus for its service monitor, and Aspire sets the address of its dashboard.
var servesMetrics = builder.Configuration.GetValue<bool>("Smr:Prometheus");
if (servesMetrics)
    builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddSmrInstrumentation().AddPrometheusExporter());
if (builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] is { Length: > 0 })
{
    builder.Services.AddOpenTelemetry()
        .WithLogging(configureBuilder: null, logs => logs.IncludeFormattedMessage = true)
        .WithMetrics(metrics => metrics.AddSmrInstrumentation())
        .WithTracing(tracing => tracing.AddSource("Microsoft.AspNetCore").AddSmrInstrumentation())
        .UseOtlpExporter();
}

var app = builder.Build();

#if (aggregates)
app.MapGet("/accounts/{id}", (string id, IRequiredActor<Account> accounts, HttpContext http) =>
    Ask(accounts, new ShardingEnvelope(id, new GetBalance()), http));
app.MapPost("/accounts/{id}/deposit/{amount}", (string id, decimal amount, IRequiredActor<Account> accounts, HttpContext http) =>
    Ask(accounts, new ShardingEnvelope(id, WithKey(new Deposit(amount), http)), http));
app.MapPost("/accounts/{id}/withdraw/{amount}", (string id, decimal amount, IRequiredActor<Account> accounts, HttpContext http) =>
    Ask(accounts, new ShardingEnvelope(id, WithKey(new Withdraw(amount), http)), http));
#else
app.MapGet("/", (IRequiredActor<Account> account, HttpContext http) => Ask(account, new GetBalance(), http));
app.MapPost("/deposit/{amount}", (decimal amount, IRequiredActor<Account> account, HttpContext http) =>
    Ask(account, WithKey(new Deposit(amount), http), http));
app.MapPost("/withdraw/{amount}", (decimal amount, IRequiredActor<Account> account, HttpContext http) =>
    Ask(account, WithKey(new Withdraw(amount), http), http));
#endif
app.MapHealthChecks("/health");
app.MapHealthChecks("/healthz/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/healthz/ready", new() { Predicate = check => check.Tags.Contains("ready") });
if (servesMetrics)
    app.MapPrometheusScrapingEndpoint();

// With a standby site, a load balancer finds the primary at /healthz/primary.
app.MapSmrPrimaryProbe();

// The dashboard, and the API that the smr tool uses. Outside development they stay closed until Smr:Token has 16 or more characters.
var dashboard = app.MapSmr("/smr");
if (app.Environment.IsDevelopment())
    dashboard.AllowAnonymousFullAccess();
else
    dashboard.RequireBearerToken(app.Configuration["Smr:Token"]).AllowReadOnlyToken(app.Configuration["Smr:ReadOnlyToken"]);

app.Run();

Config ReadHocon(string file) => SmrConfig.Parse(File.ReadAllText(Path.Combine(builder.Environment.ContentRootPath, file)));

// With an Idempotency-Key header, a command is applied once. For 24 hours, a retry through any node gets the first response.
static object WithKey(object command, HttpContext http) =>
    http.Request.Headers["Idempotency-Key"].ToString() is { Length: > 0 } key ? new SmrKeyedCommand(command, key) : command;

static async Task<IResult> Ask(IRequiredActor<Account> account, object message, HttpContext http)
{
    try
    {
        return Results.Ok(await account.ActorRef.Ask<Balance>(message, http.RequestAborted));
    }
    catch (SmrCommandFailedException refused)
    {
        return Results.Conflict(refused.Message);
    }
    catch (SmrKeyReusedException reused)
    {
        return Results.UnprocessableEntity(reused.Message);
    }
    catch (SmrUnknownOutcomeException unknown)
    {
        return Results.Problem(
            $"{unknown.Message} Retry only with the same Idempotency-Key.", statusCode: StatusCodes.Status504GatewayTimeout);
    }
    catch (SmrRejectedException invalid)
        when (invalid.Reason is SmrRejection.TooLarge or SmrRejection.NotSerializable or SmrRejection.InvalidKey)
    {
        return Results.BadRequest(invalid.Message);
    }
    catch (SmrRejectedException rejected)
    {
        return Results.Problem(rejected.Message, statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
