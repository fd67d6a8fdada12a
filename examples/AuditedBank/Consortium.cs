using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Smr;
using Akka.Smr.Ledger;
using Akka.Smr.Ledger.Hosting;
using Akka.Smr.Ledger.Verification;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AuditedBank;

/// <summary>Three members, each with its own key, data folder and web server. Any two can sign.</summary>
internal sealed class Consortium : IAsyncDisposable
{
    public static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly string _folder = Directory.CreateTempSubdirectory("audited-bank-").FullName;
    private readonly Dictionary<string, WebApplication> _running = [];
    private readonly IReadOnlyList<int> _ports;

    /// <param name="ports">Three ports for Akka.Remote, and three for HTTP.</param>
    public Consortium(IReadOnlyList<int> ports)
    {
        _ports = ports;
        var keys = Array.ConvertAll(Names, name => SigningKey.Generate(name));
        Array.ForEach(keys, key => key.Save(PathOf($"{key.Name}.key")));
        Policy = LedgerPolicy.Create("example.com/bank", quorum: 2, keys.Select(key => key.PublicKey));
        File.WriteAllText(PathOf("policy.txt"), Policy.ToString());
    }

    public LedgerPolicy Policy { get; }

    public string PathOf(string name) => Path.Combine(_folder, name);

    public Uri UrlOf(string name) => new($"http://127.0.0.1:{_ports[Names.Length + Array.IndexOf(Names, name)]}/bank");

    public LedgerClient Ledger(string name) => ReplicatedLedgers.Get(SystemOf(name)).Client("bank");

    public async Task Start(string name)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls(UrlOf(name).GetLeftPart(UriPartial.Authority));
        builder.Services.AddAkka("bank", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", _ports[Array.IndexOf(Names, name)])
            .WithLedger<Bank>("bank", options =>
            {
                options.Group.Members = [.. Names.Select((member, i) => $"{member}=akka.tcp://bank@127.0.0.1:{_ports[i]}")];
                options.Group.DataFolder = PathOf(name);
                (options.PolicyFile, options.KeyFiles) = (PathOf("policy.txt"), [PathOf($"{name}.key")]);
            }));
        var app = _running[name] = builder.Build();
        app.MapLedger("/bank", "bank").AllowAnonymous();
        await app.StartAsync();
        await Smr.Get(SystemOf(name)).WaitUntilServing();
    }

    /// <summary>Stops a member with all entries in its table file, runs an action on its folder, and waits until it serves again.</summary>
    public async Task WhileStopped(string name, Action<string> change)
    {
        await Ledger(name).Checkpoint();
        var group = Smr.Get(SystemOf(name)).Client("bank");
        for (var applied = (await group.Status()).AppliedIndex; (await group.Status()).SnapshotIndex < applied; await Task.Delay(200))
            await group.TakeSnapshot();
        await Stop(name);
        change(PathOf(name));
        await Start(name);
        while (await Smr.Get(SystemOf(name)).Status("bank") is not { IsHealthy: true, Leader: not null })
            await Task.Delay(50);
    }

    /// <summary>Waits until a member's URL has a checkpoint. It serves its own copy, which may lag.</summary>
    public async Task WaitUntilServes(string name, LedgerCheckpoint checkpoint)
    {
        using var http = new HttpClient();
        while (true)
        {
            using var response = await http.GetAsync(new Uri($"{UrlOf(name)}/checkpoint"));
            if (response.IsSuccessStatusCode && LedgerCheckpoint.Parse(await response.Content.ReadAsStringAsync()).Size >= checkpoint.Size)
                return;
            await Task.Delay(50);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.Keys.ToList().Select(Stop));
        Directory.Delete(_folder, recursive: true);
    }

    private ActorSystem SystemOf(string name) => _running[name].Services.GetRequiredService<ActorSystem>();

    private async Task Stop(string name)
    {
        _running.Remove(name, out var app);
        await app!.StopAsync();
        await app.DisposeAsync();
    }
}
