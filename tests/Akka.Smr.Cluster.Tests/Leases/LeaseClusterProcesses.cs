using Akka.Smr.Cluster.Tests.Deployments;
using Akka.Smr.Cluster.Tests.Processes;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Leases;

/// <summary>
/// The nodes of one cluster as processes, configured by the files in <c>hocon/</c>. The first three host the lease group. Timeouts are
/// shorter than in production, so that a partition is resolved quickly.
/// </summary>
internal sealed class LeaseClusterProcesses : IAsyncDisposable
{
    private const string Files = "leases log three-nodes";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-smr-leases-");
    private readonly List<TemporaryFile> _configFiles = [];
    private readonly List<ChildProcess> _nodes = [];
    private readonly int[] _ports;

    public LeaseClusterProcesses(int count)
    {
        _ports = FreePorts.Take(count);
        for (var i = 0; i < count; i++)
        {
            _configFiles.Add(new TemporaryFile(NodeConfigOf(i)));
            _nodes.Add(StoreProcess.Vault(_folder.FullName, [_configFiles[i].Path, .. Files.Split(' ').Select(DeployedNodes.PathOf)]));
        }
    }

    public ChildProcess this[int i] => _nodes[i];

    /// <summary>Waits until all nodes are Up and one runs the singleton, and returns that node.</summary>
    public async Task<ChildProcess> AwaitUp()
    {
        foreach (var node in _nodes)
            await AwaitOutput(node, static line => line == "up");
        return await Polling.Until(
            "the singleton runs", () => Task.FromResult(_nodes.Find(node => RunsSingleton(node))), node => node is not null) ?? _nodes[0];
    }

    /// <summary>Partitions the cluster into two sides that cannot reach each other.</summary>
    public async Task Split(int[] one, int[] other)
    {
        foreach (var (side, far) in new[] { (one, other), (other, one) })
        {
            foreach (var i in side)
                _nodes[i].WriteLine(string.Join(' ', far.Select(AddressOf)));
        }

        foreach (var i in one.Concat(other))
            await AwaitOutput(_nodes[i], line => line.StartsWith("cut off from", StringComparison.Ordinal));
    }

    /// <summary>
    /// Pauses a node while it has no lock on the singletons' storage. A process that is paused during a write would keep the lock, and no
    /// other node could ever write.
    /// </summary>
    public async Task PauseBetweenWrites(ChildProcess node)
    {
        await using var storage = new SqliteConnection($"Data Source={Path.Combine(_folder.FullName, "storage.db")};Pooling=False");
        await storage.OpenAsync();
        await using var exclusive = storage.CreateCommand();
        exclusive.CommandText = "BEGIN EXCLUSIVE";
        exclusive.CommandTimeout = (int)Polling.DefaultTimeout.TotalSeconds;
        await exclusive.ExecuteNonQueryAsync();
        node.Pause();
    }

    /// <summary>Waits until a node prints a matching line, and returns the line.</summary>
    public static async Task<string> AwaitOutput(ChildProcess node, Predicate<string> matches)
    {
        await Polling.Until(
            "it has said so", () => Task.FromResult(node.Output), output => output.Any(line => matches(line)), TimeSpan.FromMinutes(4));
        return node.Output.First(line => matches(line));
    }

    /// <summary>Waits until the nodes have exited because the split brain resolver downed them.</summary>
    public async Task AwaitExit(params int[] nodes)
    {
        foreach (var i in nodes)
            await _nodes[i].WaitForExit(TimeSpan.FromMinutes(4));
    }

    /// <summary>Returns true if the node's latest singleton message reports that the singleton is running.</summary>
    public static bool RunsSingleton(ChildProcess node) =>
        node.Output.LastOrDefault(
            line => line.StartsWith("alone", StringComparison.Ordinal) || line.StartsWith("stopped", StringComparison.Ordinal))?[0] == 'a';

    /// <summary>Asserts that two instances of the singleton never ran at the same time.</summary>
    public void AssertNoDuplicateSingleton() =>
        Assert.DoesNotContain(_nodes.SelectMany(node => node.Output), line => line.StartsWith("twice", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        foreach (var file in _configFiles)
            file.Dispose();
        _folder.Delete(recursive: true);
    }

    // Addresses include the name of the throttle adapter.
    private string AddressOf(int i) => $"akka.trttl.tcp://bank@127.0.0.1:{_ports[i]}";

    private string NodeConfigOf(int i) => $$"""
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
            # On a busy machine, healthy nodes miss heartbeats. The resolver would then down them too.
            failure-detector.acceptable-heartbeat-pause = 10 s
            split-brain-resolver { stable-after = 10 s, lease-majority.acquire-lease-delay-for-minority = 500 ms }
          }
        }
        """;
}
