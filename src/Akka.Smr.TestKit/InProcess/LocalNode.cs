using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.TestKit.InProcess;

/// <summary>A node in this process: one actor system at a time, and its storage.</summary>
internal sealed class LocalNode : IDisposable
{
    private const string SystemName = "replicated";

    private readonly ReplicatedSystemsSettings _settings;
    private readonly string _disk = KeptStorage.NewDisk();
    private readonly MemoryTableStorage _tables = new();
    private ActorSystem? _system;
    private IActorRef? _group;
    private int _port;

    public LocalNode(string name, ReplicatedSystemsSettings settings) => (Name, _settings) = (name, settings);

    public string Name { get; }

    public bool IsRunning => _group is not null;

    public ActorSystem System => _system ?? throw NotRunning();

    public IActorRef Group => _group ?? throw NotRunning();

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

    /// <summary>Starts the replica.</summary>
    public void StartGroup(IEnumerable<LocalNode> members)
    {
        var settings = GroupSettings.Create(
            _settings.Group, System.Settings.Config) with
        { Members = [.. members.Select(static member => member.Address)] };
        _group = Smr.Get(System).Start(settings, _settings.StateMachine!);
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
        (_system, _group) = (null, null);
        await end(system).ConfigureAwait(false);
    }

    private InvalidOperationException NotRunning() => new($"{Name} is not running: call Restart first.");

    private ActorSystem Create(int port) =>
        ActorSystem.Create(SystemName, BootstrapSetup.Create().WithConfig(ConfigFor(port)).And(new TableStorageSetup(_tables)));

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
