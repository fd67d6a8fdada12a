using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Hosting;
using Akka.Management;
using Akka.Management.Cluster.Bootstrap;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Aggregates;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Calls;
using Akka.Smr.Hosting;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;
using Kiosk; // Tests only.

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;

builder.Services.AddAkka("kiosk", akka => akka
    .WithRemoting(settings["POD_IP"], settings.GetValue("REMOTING_PORT", 4053))
    .WithSocketTransport()
    .WithClustering(new ClusterOptions { SplitBrainResolver = SplitBrainResolverOption.Default })
    .WithAkkaManagement(settings["POD_IP"], 8558)
    .WithTestBootstrap(serviceName: "kiosk", requiredContactPoints: 3)
    .WithTestPackages(settings) // Tests only.
    .WithReplicatedActor<Till>("till", options =>
    {
        options.FollowCluster = true;
        options.BootstrapExpect = 3;
        options.DataFolder = settings["DATA_FOLDER"];
        options.BackupDirectory = settings["BACKUP_DIRECTORY"];
    })
    .WithAggregates<Wallet>("wallets", configure: options =>
    {
        options.FollowCluster = true;
        options.ExpectNodes = 3;
        options.DataFolder = settings["DATA_FOLDER"];
        options.BackupDirectory = settings["BACKUP_DIRECTORY"];
    })
    .WithSmrZone(settings["POD_ZONE"])
    .WithSmrProcessDefaults()
    .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
    .AddHocon(settings["HOCON"] ?? "", HoconAddMode.Prepend));
builder.Services.AddHealthChecks();
builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(10));

var app = builder.Build();
app.MapGet("/till", async () => (await Node().Client("till").Query<Balance>(new GetBalance())).ValueOrThrow());
app.MapPost("/till/{key}", async (string key) =>
    (await Node().Client("till").ExecuteWithKey<Balance>(new Deposit(1), key)).ValueOrThrow());
app.MapGet("/wallets/{id}", async (string id) =>
    (await Node().Aggregates("wallets").Query<Balance>(id, new GetBalance())).ValueOrThrow());
app.MapPost("/wallets/{id}/{key}", async (string id, string key) =>
    (await Node().Aggregates("wallets").Execute<Balance>(id, new Deposit(1), new() { Key = key })).ValueOrThrow());
app.MapHealthChecks("/healthz/live", new() { Predicate = check => check.Tags.Contains("live") });
app.MapHealthChecks("/healthz/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapSmr("/smr").RequireBearerToken(settings["SMR_TOKEN"]);
app.MapTestRoutes(); // Tests only.
app.Run();

Smr Node() => Smr.Get(app.Services.GetRequiredService<ActorSystem>());

public sealed record Deposit(int Amount);
public sealed record Deposited(int Amount);
public sealed record GetBalance;
public sealed record Balance(int Value);

public sealed class Till : StateMachineActor
{
    private int _balance;

    public Till()
    {
        Command<Deposit>(deposit => new Balance(_balance += deposit.Amount));
        Query<GetBalance>(_ => new Balance(_balance));
        Snapshot(() => new Balance(_balance), saved => _balance = saved.Value);
    }
}

public sealed class Wallet : Aggregate<Balance>
{
    public Wallet()
    {
        Command<Deposit>((_, deposit) => Persist(new Deposited(deposit.Amount)).Reply(state => state));
        Event<Deposited>((state, deposited) => new Balance(state.Value + deposited.Amount));
        Query<GetBalance>(state => state);
    }
}
