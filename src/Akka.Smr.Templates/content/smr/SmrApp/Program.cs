using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
#if (aggregates)
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
#endif
using Akka.Smr.Calls;
using Akka.Smr.Hosting;
#if (aggregates)
using Akka.Smr.Projections;
#endif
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

#if (aggregates)
// All nodes must share the projection's database. In development they run on one machine, and use a SQLite file beside their folders.
// Elsewhere the projection is off, until you replace null by a database that all nodes reach, such as NpgsqlDataSource.Create(...).
await using var database = builder.Environment.IsDevelopment()
    ? Statements.OpenSqlite(Path.GetFullPath(Path.Combine(node["DataFolder"] ?? "", "..")))
    : null;

#endif
builder.Services.AddAkka("bank", akka =>
{
    akka.ConfigureLoggers(loggers =>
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
        .AddHocon(settings, HoconAddMode.Prepend);
#if (aggregates)
    akka.WithSubscriber<LargeWithdrawals>("accounts");
    if (database is not null)
        akka.WithProjection<Statements>("accounts", database);
#endif
});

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
app.MapGet("/accounts/{id}", async (string id, HttpContext http) =>
    Respond(await Accounts().Query<Balance>(id, new GetBalance(), cancellationToken: http.RequestAborted), http));
app.MapPost("/accounts/{id}/deposit/{amount}", (string id, decimal amount, HttpContext http) => Execute(id, new Deposit(amount), http));
app.MapPost("/accounts/{id}/withdraw/{amount}", (string id, decimal amount, HttpContext http) => Execute(id, new Withdraw(amount), http));
app.MapGet("/accounts/{id}/statement", (string id, HttpContext http) => ReadStatement(id, http));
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

#if (aggregates)
Smr Node() => Smr.Get(app.Services.GetRequiredService<ActorSystem>());

AggregateClient Accounts() => Node().Aggregates("accounts");

async Task<IResult> ReadStatement(string id, HttpContext http)
{
    if (database is null)
        return Results.Problem("The statements have no database.", statusCode: StatusCodes.Status501NotImplemented);
    using var deadline = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
    deadline.CancelAfter(TimeSpan.FromSeconds(5));
    try
    {
        // After this wait, the table has all of the account's commands that were acknowledged before the request.
        await Node().Projection("statements").WaitFor(id, deadline.Token);
    }
    catch (Exception failure) when (failure is OperationCanceledException or InvalidOperationException or SmrRejectedException)
    {
        // "smr projection list" shows the cause.
        return Results.Problem("The statement is not current. Try again.", statusCode: StatusCodes.Status503ServiceUnavailable);
    }

    await using var connection = await database.OpenConnectionAsync(http.RequestAborted);
    return Results.Ok(await Statements.Read(connection, id));
}

async Task<IResult> Execute(string id, object command, HttpContext http)
{
    // With an If-Match header, the command runs only if the account still has the ETag of an earlier response.
    var (ifMatch, version) = (http.Request.Headers.IfMatch.ToString(), AggregateVersion.None);
    if (ifMatch.Length > 0 && !AggregateVersion.TryParse(ifMatch, out version))
        return Results.Problem("If-Match must have one ETag of this account.", statusCode: StatusCodes.Status400BadRequest);
    var options = new AggregateCallOptions
    {
        IfVersion = ifMatch.Length > 0 ? version : null,

        // With an Idempotency-Key header, a command is applied once. For 24 hours, a retry through any node gets the first response.
        Key = KeyOf(http),

        // The command's events carry this, and the trace of the request.
        Metadata = { ["user"] = http.User.Identity?.Name ?? "anonymous" },
    };
    return Respond(await Accounts().Execute<Balance>(id, command, options, http.RequestAborted), http);
}

// Only the reason of a refusal is meant for the client. Any other detail may quote an exception, so it goes to the log.
IResult Respond(AggregateResult<Balance> result, HttpContext http)
{
    if (result.IsDone)
    {
        http.Response.Headers.ETag = $"\"{result.Version}\"";
        return Results.Ok(result.Value);
    }

    var (status, detail) = result switch
    {
        { Failure: SmrFailure.Refused } => (StatusCodes.Status409Conflict, result.Detail),
        { Failure: SmrFailure.Conflict } => (StatusCodes.Status412PreconditionFailed, "The account has changed. Read it again."),
        { Outcome: SmrOutcome.Failed } => (StatusCodes.Status500InternalServerError, "The request has failed, and had no effect."),
        { Outcome: SmrOutcome.Unknown } =>
            (StatusCodes.Status504GatewayTimeout, "The outcome is unknown. Retry only with the same Idempotency-Key."),
        { Rejection: SmrRejection.KeyReused } =>
            (StatusCodes.Status422UnprocessableEntity, "The Idempotency-Key was first used for a different request."),
        { Rejection: SmrRejection.TooLarge or SmrRejection.NotSerializable or SmrRejection.InvalidKey } =>
            (StatusCodes.Status400BadRequest, $"The request is invalid: {result.Rejection}."),
        _ => (StatusCodes.Status503ServiceUnavailable, $"The request had no effect: {result.Rejection}. Try again."),
    };

    // An overloaded node rejects many requests, and must not spend its time on their log lines.
    if (status >= StatusCodes.Status500InternalServerError && result.Rejection != SmrRejection.Overloaded)
        app.Logger.LogWarning("A request has ended with status {Status}: {Detail}", status, result.Detail);
    var extensions = new Dictionary<string, object?>();
    if (result.RefusalValue is InsufficientFunds funds)
        extensions["available"] = funds.Available;
    return Results.Problem(detail, statusCode: status, extensions: extensions);
}
#else
// With an Idempotency-Key header, a command is applied once. For 24 hours, a retry through any node gets the first response.
static object WithKey(object command, HttpContext http) =>
    KeyOf(http) is { } key ? new SmrKeyedCommand(command, key) : command;

// Only the reason of a refusal is meant for the client. Any other text may quote an exception, so it goes to the log.
async Task<IResult> Ask(IRequiredActor<Account> account, object message, HttpContext http)
{
    try
    {
        return Results.Ok(await account.ActorRef.Ask<Balance>(message, http.RequestAborted));
    }
    catch (SmrCommandFailedException refused) when (refused.Failure == SmrFailure.Refused)
    {
        return Results.Conflict(refused.Message);
    }
    catch (SmrCommandFailedException)
    {
        // The handler has thrown, and the log has that exception.
        return Results.Problem("The request has failed, and had no effect.");
    }
    catch (SmrKeyReusedException)
    {
        return Results.UnprocessableEntity("The Idempotency-Key was first used for a different request.");
    }
    catch (SmrUnknownOutcomeException unknown)
    {
        app.Logger.LogWarning("The outcome of a request is unknown: {Detail}", unknown.Message);
        return Results.Problem(
            "The outcome is unknown. Retry only with the same Idempotency-Key.", statusCode: StatusCodes.Status504GatewayTimeout);
    }
    catch (SmrRejectedException invalid)
        when (invalid.Reason is SmrRejection.TooLarge or SmrRejection.NotSerializable or SmrRejection.InvalidKey)
    {
        return Results.BadRequest($"The request is invalid: {invalid.Reason}.");
    }
    catch (SmrRejectedException rejected)
    {
        // An overloaded node rejects many requests, and must not spend its time on their log lines.
        if (rejected.Reason != SmrRejection.Overloaded)
            app.Logger.LogWarning("A request was rejected: {Detail}", rejected.Message);
        return Results.Problem(
            $"The request had no effect: {rejected.Reason}. Try again.", statusCode: StatusCodes.Status503ServiceUnavailable);
    }
}
#endif

// The user comes first, so that a client cannot get the response to another user's request.
static string? KeyOf(HttpContext http) => http.Request.Headers["Idempotency-Key"].ToString() is { Length: > 0 } key
    ? $"{Uri.EscapeDataString(http.User.Identity?.Name ?? "anonymous")}/{key}"
    : null;
