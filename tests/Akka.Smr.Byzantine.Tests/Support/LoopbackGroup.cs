using Akka.Actor;
using Akka.Configuration;

namespace Akka.Smr.Byzantine.Tests.Support;

/// <summary>The folders, ports and actor systems of four validators with the real transport and storage.</summary>
internal sealed class LoopbackGroup : IAsyncDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("smr-validators-");
    private readonly List<ActorSystem> _systems = [];

    public LoopbackGroup()
    {
        var validators = FreePorts.Take(4)
            .Select((port, i) => new ValidatorEndpoint(Validator.CreateKey(Folder(i), $"v{i}"), new Uri($"https://127.0.0.1:{port}")));
        Genesis = Genesis.Create("counter", Parties.Roster() with { Validators = [.. validators] });
    }

    public Genesis Genesis { get; }

    public string Folder(int validator, string part = "") => Path.Combine(_root.FullName, $"v{validator}", part);

    public ValidatorOptions Options(int validator) =>
        new() { Genesis = Genesis, DataFolder = Folder(validator), Listen = Genesis.Roster.Validators[validator].Address.Authority };

    public ActorSystem NewSystem(string hocon = "")
    {
        var config = ConfigurationFactory.ParseString($"akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n{hocon}");
        _systems.Add(ActorSystem.Create("test", config.WithFallback(Validator.Config)));
        return _systems[^1];
    }

    public ByzantineClient NewClient() => new(NewSystem(), Genesis, Parties.Key("ann")) { Timeout = Polling.DefaultTimeout };

    public Task<Validator> Start(int validator) => Validator.Start(NewSystem(), Props.Create<TableCounter>(), Options(validator));

    public Task StopLast() => _systems[^1].Terminate();

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(static system => system.Terminate()));
        _root.Delete(recursive: true);
    }
}
