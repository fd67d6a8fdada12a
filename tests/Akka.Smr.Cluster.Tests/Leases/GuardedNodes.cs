using Akka.Smr.Cluster.Tests.Deployments;
using Akka.Smr.Cluster.Tests.Processes;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Leases;

/// <summary>
/// The nodes of one cluster as processes, configured by the files in <c>hocon/</c>. The first three host the lease group. Timeouts are
/// shorter than in production, so that a partition is resolved quickly.
/// </summary>
internal sealed class GuardedNodes : IAsyncDisposable
{
    private const string Files = "leases log three-nodes";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-leases-");
    private readonly List<TemporaryFile> _places = [];
    private readonly List<StoreProcess> _nodes = [];
    private readonly int[] _ports;

    public GuardedNodes(int count)
    {
        _ports = FreePorts.Take(count);
        for (var i = 0; i < count; i++)
        {
            _places.Add(new TemporaryFile(PlaceOf(i)));
            _nodes.Add(new StoreProcess(
                new FileInfo(Path.Combine(AppContext.BaseDirectory, "Vault.dll")),
                null,
                [_folder.FullName, _places[i].Path, .. Files.Split(' ').Select(DeployedNodes.PathOf)]));
        }
    }

    public StoreProcess this[int i] => _nodes[i];

    /// <summary>Waits until all nodes are Up and one runs the singleton, and returns that node.</summary>
    public async Task<StoreProcess> Up()
    {
        foreach (var node in _nodes)
            await Says(node, static line => line == "up");
        return await Patience.Until("the singleton runs", () => Task.FromResult(_nodes.Find(node => Runs(node))), node => node is not null) ?? _nodes[0];
    }

    /// <summary>Partitions the cluster into two sides that cannot reach each other.</summary>
    public async Task Split(int[] one, int[] other)
    {
        foreach (var (side, far) in new[] { (one, other), (other, one) })
        {
            foreach (var i in side)
                await _nodes[i].Say(string.Join(' ', far.Select(AddressOf)));
        }

        foreach (var i in one.Concat(other))
            await Says(_nodes[i], line => line.StartsWith("cut off from", StringComparison.Ordinal));
    }

    /// <summary>Waits until a node prints a matching line, and returns the line.</summary>
    public static async Task<string> Says(StoreProcess node, Predicate<string> isIt)
    {
        await Patience.Until("it has said so", () => Task.FromResult(node.Said), said => said.Any(line => isIt(line)), TimeSpan.FromMinutes(4));
        return node.Said.First(line => isIt(line));
    }

    /// <summary>Waits until the nodes have exited because the split brain resolver downed them.</summary>
    public async Task Ended(params int[] nodes)
    {
        foreach (var i in nodes)
            await _nodes[i].Ended(TimeSpan.FromMinutes(4));
    }

    /// <summary>Returns true if the node's latest singleton message reports that the singleton is running.</summary>
    public static bool Runs(StoreProcess node) =>
        node.Said.LastOrDefault(line => line.StartsWith("alone", StringComparison.Ordinal) || line.StartsWith("stopped", StringComparison.Ordinal))?[0] == 'a';

    /// <summary>Asserts that two instances of the singleton never ran at the same time.</summary>
    public void WereNeverTwo() => Assert.DoesNotContain(_nodes.SelectMany(node => node.Said), line => line.StartsWith("twice", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        foreach (var place in _places)
            place.Dispose();
        _folder.Delete(recursive: true);
    }

    // Addresses include the name of the throttle adapter.
    private string AddressOf(int i) => $"akka.trttl.tcp://bank@127.0.0.1:{_ports[i]}";

    private string PlaceOf(int i) => $$"""
        akka {
          loglevel = INFO
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{_ports[i]}}, applied-adapters = ["trttl"] }
          persistence.log.folder = "{{Path.Combine(_folder.FullName, $"n{i + 1}")}}"
          smr.hand-over-timeout = 500 ms
          smr.groups.coordination.members = [{{string.Join(", ", Enumerable.Range(0, 3).Select(n => $"\"n{n + 1}={AddressOf(n)}\""))}}]
          cluster {
            seed-nodes = [{{string.Join(", ", Enumerable.Range(0, 3).Select(n => $"\"{AddressOf(n)}\""))}}]
            seed-node-timeout = 1 s
            min-nr-of-members = {{_ports.Length}}
            split-brain-resolver { stable-after = 10 s, lease-majority.acquire-lease-delay-for-minority = 500 ms }
          }
        }
        """;
}
