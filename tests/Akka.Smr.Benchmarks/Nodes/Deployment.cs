using System.Globalization;
using Akka.Smr.Benchmarks.Load;

namespace Akka.Smr.Benchmarks.Nodes;

/// <summary>
/// A set of node processes on this machine. Each has its own storage in a folder that is deleted when the deployment is disposed.
/// </summary>
internal sealed class Deployment : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan RivalWaitTimeout = TimeSpan.FromMinutes(1);

    private readonly Processes _processes;
    private readonly NodeKind _kind;
    private readonly string _peers;
    private readonly IReadOnlyList<string> _settings;
    private readonly List<NodeProcess> _nodes = [];

    private Deployment(NodeKind kind, Processes processes, string peers, IReadOnlyList<string> settings) =>
        (_kind, _processes, _peers, _settings) = (kind, processes, peers, settings);

    public IReadOnlyList<NodeProcess> Nodes => _nodes;

    /// <summary>Bootstraps a group and waits until it serves.</summary>
    public static Task<Deployment> Start(string parentFolder, int nodes = 3, params string[] settings) =>
        Start(NodeKind.Group, parentFolder, nodes, settings);

    /// <summary>Starts nodes of any kind and waits until they serve.</summary>
    public static Task<Deployment> Start(NodeKind kind, string parentFolder, int nodes, params string[] settings) =>
        Start(build: null, kind, parentFolder, nodes, settings);

    /// <summary>Starts nodes from the given <see cref="NodeOptions.Build"/> and waits until they serve.</summary>
    public static Task<Deployment> Start(string? build, NodeKind kind, string parentFolder, int nodes, string[] settings) =>
        Start(build, kind, parentFolder, NewPeers("n", nodes), settings);

    /// <summary>Returns numbered names with free ports.</summary>
    public static (string Name, int Port)[] NewPeers(string prefix, int count) =>
        [.. FreePorts.Take(count).Select((port, i) => (string.Create(CultureInfo.InvariantCulture, $"{prefix}{i + 1}"), port))];

    /// <summary>Starts nodes with the given names and ports, and waits until they serve.</summary>
    public static async Task<Deployment> Start(
        string? build, NodeKind kind, string parentFolder, (string Name, int Port)[] nodes, string[] settings)
    {
        var peers = string.Join(',', nodes.Select(node => string.Create(CultureInfo.InvariantCulture, $"{node.Name}={node.Port}")));
        var deployment = new Deployment(kind, new Processes(parentFolder), peers, settings);
        try
        {
            foreach (var (name, port) in nodes)
            {
                var options = deployment.OptionsOf(name, port) with { Build = build };
                deployment._nodes.Add(NodeProcess.Start(options, deployment._processes));
            }

            await deployment.WaitForLeader();
            return deployment;
        }
        catch
        {
            deployment.Dispose();
            throw;
        }
    }

    /// <summary>Restarts a stopped node with its existing storage.</summary>
    public NodeProcess Restart(NodeProcess ended)
    {
        var node = NodeProcess.Start(ended.Options, _processes);
        _nodes[_nodes.IndexOf(ended)] = node;
        ended.Dispose();
        return node;
    }

    /// <summary>Waits until all nodes are healthy, have applied all committed entries and agree on a leader. Returns the leader.</summary>
    public async Task<NodeProcess> WaitForLeader()
    {
        using var timeout = new CancellationTokenSource(
            _kind is NodeKind.Group or NodeKind.Plain || _nodes[0].Options.Shards > 1 ? WaitTimeout : RivalWaitTimeout);
        using var timer = new PeriodicTimer(Interval);
        do
        {
            var all = await Task.WhenAll(_nodes.Select(node => node.Status()));
            var leader = Array.FindIndex(all, status => status.Role == NodeStatus.LeaderRole);
            if (leader >= 0 && all.All(
                status => status.IsHealthy && status.Leader == _nodes[leader].Options.Name && status.Applied == all[leader].Commit))
                return _nodes[leader];
        }
        while (await timer.WaitForNextTickAsync(timeout.Token));

        throw new TimeoutException("There is no leader.");
    }

    /// <summary>Returns the nodes with the leader first, which is where a single client runs.</summary>
    public async Task<NodeProcess[]> LeaderFirst()
    {
        var leader = await WaitForLeader();
        return [leader, .. _nodes.Where(node => node != leader)];
    }

    /// <summary>Waits until a node's status satisfies the predicate.</summary>
    public static async Task<NodeStatus> WaitFor(NodeProcess node, Func<NodeStatus, bool> holds)
    {
        using var timeout = new CancellationTokenSource(WaitTimeout);
        using var timer = new PeriodicTimer(Interval);
        do
        {
            if (await node.Status() is var status && holds(status))
                return status;
        }
        while (await timer.WaitForNextTickAsync(timeout.Token));

        throw new TimeoutException($"Node {node.Options.Name} did not get there.");
    }

    /// <summary>Starts a workload with its clients spread evenly over the nodes. The first nodes get the remainder.</summary>
    public static async Task StartLoad(IReadOnlyList<NodeProcess> nodes, Workload all)
    {
        var first = 0;
        for (var i = 0; i < nodes.Count; i++)
        {
            var clients = (all.Clients / nodes.Count) + (i < all.Clients % nodes.Count ? 1 : 0);
            await nodes[i].Ask<bool>(new NodeRequest(Verb.Start, all with { Clients = clients, FirstSlot = first }));
            first += clients;
        }
    }

    /// <summary>Makes all nodes except the killed one write to the first slots, until each slot has replied.</summary>
    public Task Reach(int slots, NodeProcess? killed = null) => Task.WhenAll(_nodes.Where(node => node != killed).Select(
        node => node.Ask<bool>(new NodeRequest(Verb.Reach, new Workload(Target.Group, 1, Slots: slots), killed?.Options.Name ?? ""))));

    public static Task StopLoad(IEnumerable<NodeProcess> nodes) =>
        Task.WhenAll(nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.Stop))));

    /// <inheritdoc cref="Verb.TakeSnapshot"/>
    public static Task TakeSnapshots(IEnumerable<NodeProcess> nodes) =>
        Task.WhenAll(nodes.Select(node => node.Ask<bool>(new NodeRequest(Verb.TakeSnapshot))));

    /// <summary>Returns each node's results and resource use since its last sample.</summary>
    public static Task<LoadSample[]> Samples(IEnumerable<NodeProcess> nodes) =>
        Task.WhenAll(nodes.Select(node => node.Ask<LoadSample>(new NodeRequest(Verb.Sample))));

    public void Dispose()
    {
        _processes.Dispose();
        foreach (var node in _nodes)
            node.Dispose();
    }

    private NodeOptions OptionsOf(string name, int port) =>
        new(_kind, name, port, _peers, Path.Combine(_processes.Folder, name), Joins: false, _settings);
}
