using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Sql;

namespace Akka.Smr.Cluster.Tests.Systems;

/// <summary>A node of a group: its name and address, and its actor system while it runs.</summary>
internal sealed class TestNode(string name, string protocol, int port, Func<TestNode, Config> configure) : IAsyncDisposable
{
    private ActorSystem? _system;

    /// <summary>The configured node name. If it is empty, the host and port serve as the name.</summary>
    public string GivenName { get; set; } = name;

    public string Name => GivenName.Length > 0 ? GivenName : $"{Host}:{Port}";

    /// <summary>The name of the node's storage folder, which stays the same if the node is renamed.</summary>
    public string Disk { get; } = name;

    /// <summary>The host name as spelled in the configuration.</summary>
    public string Host { get; set; } = "127.0.0.1";

    public int Port { get; set; } = port;

    public string Address => $"{protocol}://{TestNodes.SystemName}@{Host}:{Port}";

    public ActorSystem System => _system ?? throw new InvalidOperationException($"{Name} does not run.");

    public SmrClient Client => Smr.Get(System).Client(TestNodes.Group);

    public void Start() => _system = ActorSystem.Create(
        TestNodes.SystemName, configure(this).WithFallback(SqlPersistence.DefaultConfiguration));

    /// <summary>Starts the system and its replica. The default state machine is <see cref="Tally"/>.</summary>
    public IActorRef StartReplica(Props? machine = null)
    {
        Start();
        return Smr.Get(System).Start(TestNodes.Group, machine ?? Props.Create<Tally>());
    }

    /// <summary>Starts the system with a proxy only.</summary>
    public IActorRef StartProxy()
    {
        Start();
        return Smr.Get(System).StartProxy(TestNodes.Group);
    }

    /// <summary>Stops the system with a coordinated shutdown.</summary>
    public Task Leave() => CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance);

    /// <summary>Returns the replica's group status, or null if the request is rejected.</summary>
    public async Task<GroupStatus?> Status()
    {
        try
        {
            return await Client.Status();
        }
        catch (SmrRejectedException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_system is not null)
            await _system.Terminate();
    }
}
