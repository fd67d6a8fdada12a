using Akka.Actor;
using Akka.Configuration;
using Akka.Shared;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Transport.Isolation;

namespace Akka.Smr.TestKit.InProcess;

/// <summary>A node in this process: one actor system at a time, and its storage.</summary>
internal sealed class LocalNode : IDisposable
{
    private const string SystemName = "replicated";

    private readonly ReplicatedSystemsSettings _settings;
    private readonly string _disk = KeptStorage.NewDisk();
    private readonly MemoryTableStorage _tables = new();
    private readonly TestNetwork _network;
    private ActorSystem? _system;
    private Dictionary<string, IActorRef>? _refs;
    private int _port;

    public LocalNode(string name, ReplicatedSystemsSettings settings, TestNetwork network)
    {
        Name = name;
        _settings = settings;
        _network = network;
    }

    public string Name { get; }

    public bool IsRunning => _refs is not null;

    /// <summary>True if the node is running and not isolated.</summary>
    public bool IsReachable => IsRunning && !_network.IsIsolated(Name);

    public ActorSystem System => _system ?? throw NotRunning();

    private MemberAddress Address => new(Name, $"akka.tcp://{SystemName}@127.0.0.1:{_port}");

    /// <summary>Starts the actor system on its previous port, or on a free one.</summary>
    public void StartSystem()
    {
        try
        {
            _system = Create(_port);
        }
        catch (Exception taken) when (_port != 0 && taken is not ConfigurationException)
        {
            // The port has been taken in the meantime. A member may come back at any address.
            _system = Create(port: 0);
        }

        _port = ((ExtendedActorSystem)_system).Provider.DefaultAddress.Port!.Value;
    }

    /// <summary>Returns the ref of the group, or of a region.</summary>
    public IActorRef RefOf(string name) => (_refs ?? throw NotRunning())[name];

    /// <summary>Starts the regions, or the group's replica if there are none.</summary>
    public void StartReplicas(IEnumerable<LocalNode> nodes, IReadOnlyList<TestedRegion> regions)
    {
        var smr = Smr.Get(System);
        MemberAddress[] members = [.. nodes.Select(static node => node.Address)];
        var refs = regions.ToDictionary(static region => region.Name, region => region.Start(smr, members), StringComparer.Ordinal);
        foreach (var region in regions)
            region.StartSubscribers(smr);
        if (regions.Count == 0)
        {
            var settings = GroupSettings.Create(_settings.Group, System.Settings.Config) with { Members = members };
            refs.Add(_settings.Group, smr.Start(settings, _settings.StateMachine!));
        }

        _refs = refs;
    }

    /// <summary>Returns the replica's status of the group, or null if the request is rejected.</summary>
    public async Task<GroupStatus?> Status()
    {
        try
        {
            return await Smr.Get(System).Status(_settings.Group).ConfigureAwait(false);
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    public Task Kill() => Stop(static system => system.Terminate());

    public Task Leave() => Stop(static async system =>
    {
        await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
        await system.Terminate().ConfigureAwait(false);
    });

    public void Dispose() => KeptStorage.Delete(_disk);

    private async Task Stop(Func<ActorSystem, Task> end)
    {
        if (_system is not { } system)
            return;
        _system = null;
        _refs = null;
        await end(system).ConfigureAwait(false);
    }

    private InvalidOperationException NotRunning() => new($"{Name} is not running: call Restart first.");

    private ActorSystem Create(int port)
    {
        var config = ConfigFor(port);
        var setup = BootstrapSetup.Create().WithConfig(TestNetwork.AdapterFor(config).WithFallback(config));
        return ActorSystem.Create(SystemName, setup.And(new TableStorageSetup(_tables)).And(_network.SetupOf(Name)));
    }

    private Config ConfigFor(int port) =>
        (_settings.Config ?? Config.Empty).WithFallback(ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          smr {
            node-name = {{Name}}
            group.request-timeout = 20 s
          }
          persistence {
            journal { plugin = akka.persistence.journal.kept, kept { class = "{{KeptJournal.TypeName}}", disk = "{{_disk}}" } }
            snapshot-store { plugin = akka.persistence.snapshot-store.kept, kept { class = "{{KeptSnapshotStore.TypeName}}", disk = "{{_disk}}" } }
          }
        }
        """)).WithFallback(SmrDefaults.Config);
}
