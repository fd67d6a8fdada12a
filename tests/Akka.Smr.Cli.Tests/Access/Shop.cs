using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates.Hosting;
using Akka.Smr.Coordination.Etcd;
using Akka.Smr.Hosting;
using Akka.Smr.Ledger.Hosting;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.StateMachines;
using Akka.Smr.Topics.Hosting;
using Bank.Depot;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Xunit;

namespace Akka.Smr.Cli.Tests.Access;

/// <summary>An application with logins. It maps the routes of all packages once for each way to open them.</summary>
public sealed class Shop : IAsyncLifetime
{
    public const string Customer = "ann@example.com";
    public const string ReadOnlyToken = $"read-{DepotApp.Token}";

    private static readonly Dictionary<string, Action<IEndpointConventionBuilder>> Openings = new()
    {
        ["undecided"] = static _ => { },
        ["anonymous"] = static routes => routes.AllowAnonymous(),
        ["read-only"] = static routes => routes.AllowAnonymousReadOnly(),
        ["full"] = static routes => routes.AllowAnonymousFullAccess(),
        ["login"] = static routes => routes.RequireAuthorization(),
        ["login-policy"] = static routes => routes.RequireAuthorization(static policy => policy.RequireAuthenticatedUser()),
        ["named"] = static routes => routes.RequireAuthorization("operators"),
        ["named-anonymous"] = static routes => routes.RequireAuthorization("operators").AllowAnonymous(),
        ["role"] = static routes => routes.RequireAuthorization(static policy => policy.RequireRole("operator")),
        ["attribute"] = static routes => routes.RequireAuthorization(new AuthorizeAttribute { Roles = "operator" }),
        ["token"] = static routes => routes.AllowAnonymous().RequireBearerToken(DepotApp.Token).AllowReadOnlyToken(ReadOnlyToken),
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("smr-shop-");
    private readonly int[] _ports = FreePorts.Take(2);

    public WebApplication App { get; private set; } = null!;

    public string Url => $"http://127.0.0.1:{_ports[0]}";

    /// <summary>The URL for HTTP/2, which gRPC needs.</summary>
    public string GrpcUrl => $"http://127.0.0.1:{_ports[1]}";

    public Smr Node => Smr.Get(App.Services.GetRequiredService<ActorSystem>());

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, _ports[0]);
            kestrel.Listen(IPAddress.Loopback, _ports[1], static listener => listener.Protocols = HttpProtocols.Http2);
        });
        builder.Services.AddAuthentication("login").AddScheme<AuthenticationSchemeOptions, Login>("login", null);
        builder.Services.AddAuthorizationBuilder().AddPolicy("operators", static policy => policy.RequireRole("operator"));
        builder.Services.AddHealthChecks();
        builder.Services.AddEtcd().AddAkka("shop", AddGroups);
        App = builder.Build();

        foreach (var (name, open) in Openings)
        {
            open(App.MapSmr($"/{name}/smr"));
            open(App.MapLedger($"/{name}/ledger", "books"));
        }

        MapInOuterGroup("outer-login", static outer => outer.RequireAuthorization());
        MapInOuterGroup("outer-named", static outer => outer.RequireAuthorization("operators"));
        MapInOuterGroup("outer-role", static outer => outer.RequireAuthorization(static policy => policy.RequireRole("operator")));
        MapInOuterGroup("outer-anonymous", static outer => outer.AllowAnonymous());
        foreach (var name in new[] { "undecided", "login", "named" })
        {
            Openings[name](App.MapGroup($"/etcd-{name}").MapEtcd());
            Openings[name](App.MapGroup($"/etcd-{name}").MapEtcdGateway());
        }

        await App.StartAsync();

        // A request for the status of a replica that does not exist yet would stay unanswered for the long request-timeout.
        await Node.WaitUntilServing(Polling.DefaultTimeout);
        await Polling.Until("the groups", () => new Tool($"{Url}/full/smr").Run("status"), static run => run.Code == ExitCode.Success);

        void MapInOuterGroup(string name, Action<IEndpointConventionBuilder> open)
        {
            var outer = App.MapGroup($"/{name}");
            open(outer);
            outer.MapSmr();
            outer.MapLedger("/ledger", "books");
        }
    }

    public async Task DisposeAsync()
    {
        await App.StopAsync();
        await App.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private void AddGroups(AkkaConfigurationBuilder akka)
    {
        var key = SigningKey.Generate("n1");
        var (keyFile, policy) = (Path.Combine(_folder.FullName, "n1.key"), Path.Combine(_folder.FullName, "policy.txt"));
        var data = Path.Combine(_folder.FullName, "data");
        key.Save(keyFile);
        File.WriteAllText(policy, $"origin example.com/books\nquorum 1\nsigner {key.PublicKey}\n");
        akka.AddHocon("akka { loglevel = OFF, smr.node-name = n1, smr.group.request-timeout = 2 m }", HoconAddMode.Prepend)
            .AddHocon("akka.smr.region.group { lossy-state = warn, request-timeout = 2 m }", HoconAddMode.Prepend)
            .WithReplicatedActor<Newsletter>("newsletter", options => options.DataFolder = data)
            .WithAggregates<WarningTests.Diary>("orders", configure: options => (options.DataFolder, options.Shards) = (data, 1))
            .WithSmrLease(options => options.DataFolder = data)
            .WithReplicatedTopics(options => options.DataFolder = data)
            .WithLedger("books", options => (options.Group.DataFolder, options.PolicyFile, options.KeyFiles) = (data, policy, [keyFile]));
    }

    public sealed record SignUp(string Address);

    public sealed record Greet(string Address);

    /// <summary>Once it has an address, its snapshot and its timer fail with texts that quote the address.</summary>
    public sealed class Newsletter : StateMachineActor
    {
        private string _address = "";

        public Newsletter()
        {
            Command<SignUp>(signUp =>
            {
                _address = signUp.Address;
                Timers.StartSingleTimer(signUp.Address, new Greet(signUp.Address), TimeSpan.FromMilliseconds(1));
                return 1;
            });
            Command<Greet>(static greet => throw new FormatException($"{greet.Address} is invalid."));
            Snapshot(() => _address is "" ? 0 : throw new FormatException($"{_address} is invalid."), static _ => { });
        }
    }

    /// <summary>The header X-User names the user, who has a role of the same name.</summary>
    private sealed class Login(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logger, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Request.Headers["X-User"] is [{ } user]
            ? AuthenticateResult.Success(new(new(new ClaimsIdentity([new(ClaimTypes.Role, user)], Scheme.Name)), Scheme.Name))
            : AuthenticateResult.NoResult());
    }
}
