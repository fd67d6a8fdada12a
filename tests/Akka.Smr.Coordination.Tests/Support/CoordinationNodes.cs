using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Cluster.Tests;
using Akka.Smr.TestKit.InProcess;
using Xunit;

namespace Akka.Smr.Coordination.Tests.Support;

/// <summary>
/// Three members of the store's group, and a node that only asks them, in this process. What members have stored is kept while they are down. Classes that
/// end no node share one of these by <c>[Collection(SharedNodes.Name)]</c>, and call their keys by <see cref="NewPrefix"/>; others make their own.
/// </summary>
public sealed class CoordinationNodes : IAsyncLifetime, IAsyncDisposable
{
    public const int Members = 3;

    /// <summary>How long to wait for what should be soon. Generous, for machines that do much else.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly string _config;
    private readonly int[] _ports = FreePorts.Take(Members + 1);
    private readonly string[] _disks = [.. Enumerable.Range(0, Members + 1).Select(_ => KeptStorage.NewDisk())];
    private readonly ActorSystem[] _systems = new ActorSystem[Members + 1];
    private int _prefixes;

    public CoordinationNodes()
        : this("")
    {
    }

    /// <param name="config">What else the nodes are configured with. It has precedence.</param>
    private CoordinationNodes(string config) => _config = config;

    /// <summary>The node without a replica.</summary>
    public Coordination Outside => this[Members];

    /// <summary>The service on a node: on the members 0, 1 and 2, and on the one outside.</summary>
    public Coordination this[int node] => Coordination.Get(_systems[node]);

    /// <summary>Starts nodes of one's own, and waits until they work.</summary>
    public static async Task<CoordinationNodes> Start(string config = "")
    {
        var nodes = new CoordinationNodes(config);
        await nodes.InitializeAsync();
        return nodes;
    }

    public ActorSystem System(int node) => _systems[node];

    /// <summary>A beginning of keys that nobody else has.</summary>
    public string NewPrefix() => $"test-{Interlocked.Increment(ref _prefixes)}/";

    /// <summary>The member that leads. It may be another one soon.</summary>
    public async Task<int> Leader()
    {
        for (var deadline = Environment.TickCount64 + (long)Patience.TotalMilliseconds; Environment.TickCount64 < deadline;)
        {
            var running = Enumerable.Range(0, Members).First(node => !_systems[node].WhenTerminated.IsCompleted);
            var status = await Smr.Get(_systems[running]).Status("coordination");
            if (status.Leader is { } leader && !_systems[leader[^1] - '1'].WhenTerminated.IsCompleted)
                return leader[^1] - '1';
            await Task.Delay(20);
        }

        throw new TimeoutException("Nobody leads.");
    }

    /// <summary>Ends a node without a word to the others.</summary>
    public Task Kill(int node) => _systems[node].Terminate();

    /// <summary>Starts a node again that was killed, with what it has stored.</summary>
    public void Restart(int node)
    {
        _systems[node] = Create(node);
        Coordination.Get(_systems[node]);
    }

    public async Task InitializeAsync()
    {
        for (var node = 0; node <= Members; node++)
            Restart(node);
        await Outside.Keys.List("there-is-none");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        foreach (var disk in _disks)
            KeptStorage.Forget(disk);
    }

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    private ActorSystem Create(int node) => ActorSystem.Create("coordinated", ConfigurationFactory.ParseString(_config).WithFallback(ConfigurationFactory.ParseString($$"""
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
