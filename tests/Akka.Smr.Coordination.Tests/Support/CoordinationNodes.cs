using Akka.Actor;
using Akka.Configuration;
using Akka.Shared;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Support;

/// <summary>
/// Three members of the store's group and one client-only node, all in this process. A member's storage survives its restart. Test classes
/// that stop no node share one instance through <c>[Collection(SharedNodes.Name)]</c> and prefix their keys with <see cref="NewPrefix"/>.
/// Other classes start their own.
/// </summary>
public sealed class CoordinationNodes : IAsyncLifetime, IAsyncDisposable
{
    public const int Members = 3;

    /// <summary>The timeout for waits. It is generous, to allow for busy machines.</summary>
    public static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly string _config;
    private readonly int[] _ports = FreePorts.Take(Members + 1);
    private readonly string[] _disks = [.. Enumerable.Range(0, Members + 1).Select(_ => KeptStorage.NewDisk())];
    private readonly ActorSystem[] _systems = new ActorSystem[Members + 1];
    private int _prefixes;

    public CoordinationNodes()
        : this("")
    {
    }

    /// <param name="config">Additional configuration, which takes precedence.</param>
    private CoordinationNodes(string config) => _config = config;

    /// <summary>The node without a replica.</summary>
    public Coordination ClientNode => this[Members];

    /// <summary>The coordination service of a node: 0 to 2 are the members, and 3 is the client-only node.</summary>
    public Coordination this[int node] => Coordination.Get(_systems[node]);

    /// <summary>Starts a separate set of nodes and waits until they serve requests.</summary>
    public static async Task<CoordinationNodes> Start(string config = "")
    {
        var nodes = new CoordinationNodes(config);
        await nodes.InitializeAsync();
        return nodes;
    }

    public ActorSystem System(int node) => _systems[node];

    /// <summary>Returns a unique key prefix.</summary>
    public string NewPrefix() => $"test-{Interlocked.Increment(ref _prefixes)}/";

    /// <summary>Returns the index of the current leader, which may change at any time.</summary>
    public async Task<int> Leader()
    {
        for (var deadline = Environment.TickCount64 + (long)WaitTimeout.TotalMilliseconds; Environment.TickCount64 < deadline;)
        {
            var running = Enumerable.Range(0, Members).First(node => !_systems[node].WhenTerminated.IsCompleted);
            var status = await Smr.Get(_systems[running]).Status("coordination");
            if (status.Leader is { } leader && !_systems[leader[^1] - '1'].WhenTerminated.IsCompleted)
                return leader[^1] - '1';
            await Task.Delay(20);
        }

        throw new TimeoutException("Nobody leads.");
    }

    /// <summary>Terminates a node without notifying the others.</summary>
    public Task Kill(int node) => _systems[node].Terminate();

    /// <summary>Restarts a killed node with its stored data.</summary>
    public void Restart(int node)
    {
        _systems[node] = Create(node);
        Coordination.Get(_systems[node]);
    }

    public async Task InitializeAsync()
    {
        for (var node = 0; node <= Members; node++)
            Restart(node);
        await ClientNode.Keys.List("there-is-none");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        foreach (var disk in _disks)
            KeptStorage.Delete(disk);
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    private ActorSystem Create(int node) =>
        ActorSystem.Create("coordinated", ConfigurationFactory.ParseString(_config).WithFallback(ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[node]}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          smr {
            group { request-timeout = 20 s, snapshot-after-records = 500 }
            groups.coordination.members = [{{string.Join(", ", _ports.Take(Members).Select((port, i) => $"\"n{i + 1}=akka.tcp://coordinated@127.0.0.1:{port}\""))}}]
          }
          persistence {
            journal { plugin = akka.persistence.journal.kept, kept { class = "{{KeptJournal.TypeName}}", disk = "{{_disks[node]}}" } }
            snapshot-store { plugin = akka.persistence.snapshot-store.kept, kept { class = "{{KeptSnapshotStore.TypeName}}", disk = "{{_disks[node]}}" } }
          }
        }
        """)).WithFallback(SmrDefaults.Config));
}
