using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.InProcess;
using Akka.Smr.Transport.Isolation;

namespace Akka.Smr.TestKit;

/// <summary>
/// An in-process cluster: a state machine, or regions of aggregates, on several actor systems in real time. Akka.Remote uses free ports on
/// 127.0.0.1. A node's storage is kept in memory until the test ends, even while the node is down.
/// Use it to test the actors around a state machine. For the state machine itself, a <see cref="SimulatedCluster"/> finds more bugs in less
/// time.
/// </summary>
/// <example>
/// <code>
/// await using var bank = await ReplicatedSystems.Start&lt;Account&gt;();
/// await bank.Ask&lt;Balance&gt;(new Deposit(10));
/// await bank.Kill(await bank.Leader());
/// Assert.Equal(new Balance(15), await bank.Ask&lt;Balance&gt;(new Deposit(5)));
/// </code>
/// </example>
public sealed class ReplicatedSystems : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ReplicatedSystemsSettings _settings;
    private readonly IReadOnlyList<TestedRegion> _regions;
    private readonly TestNetwork _network = new();
    private readonly LocalNode[] _nodes;

    private ReplicatedSystems(ReplicatedSystemsSettings settings, IReadOnlyList<TestedRegion> regions)
    {
        if (settings.Nodes is < 1 or > 9)
            throw new ArgumentException($"The cluster must have 1 to 9 nodes, but Nodes is {settings.Nodes}.", nameof(settings));
        _settings = settings;
        _regions = regions;
        _nodes = [.. Enumerable.Range(1, settings.Nodes).Select(number => new LocalNode($"n{number}", settings, _network))];
    }

    /// <summary>The names of the nodes: <c>n1</c>, <c>n2</c> and so on.</summary>
    public IReadOnlyList<string> Nodes => [.. _nodes.Select(static node => node.Name)];

    /// <summary>
    /// The actor ref of the group, or of the only region, on a node. It accepts commands and queries by <c>Tell</c> or <c>Ask</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node is not running, or there are several regions.</exception>
    public IActorRef this[string node] => Find(node).RefOf(OnlyName);

    private string OnlyName => _regions switch
    {
        [] => _settings.Group,
        [var only] => only.Name,
        _ => throw new InvalidOperationException("This cluster has several regions. Name one, as in Region(node, region)."),
    };

    /// <summary>Starts the nodes and waits until one of them is the leader.</summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <exception cref="TimeoutException">No leader was elected in time.</exception>
    public static async Task<ReplicatedSystems> Start<TMachine>(ReplicatedSystemsSettings? settings = null)
        where TMachine : StateMachineBase
    {
        settings ??= new ReplicatedSystemsSettings();
        var systems = new ReplicatedSystems(settings with { StateMachine = settings.StateMachine ?? Props.Create<TMachine>() }, []);
        return await systems.StartNodes(systems.Leader).ConfigureAwait(false);
    }

    /// <summary>Starts the nodes with regions of aggregates, and waits until all regions serve every node.</summary>
    /// <param name="regions">The regions, each from <c>AggregateTest.Region</c> of Akka.Smr.Aggregates.</param>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <exception cref="TimeoutException">A region does not serve in time.</exception>
    public static async Task<ReplicatedSystems> StartRegions(
        IReadOnlyList<TestedRegion> regions, ReplicatedSystemsSettings? settings = null)
    {
        RegionList.Check(regions);
        if (settings?.StateMachine is not null)
            throw new ArgumentException("StateMachine is not for regions. Pass the Props to AggregateTest.Region.", nameof(settings));
        var systems = new ReplicatedSystems(settings ?? new ReplicatedSystemsSettings(), [.. regions]);
        return await systems.StartNodes(systems.WaitUntilServing).ConfigureAwait(false);
    }

    /// <summary>A region's actor ref on a node.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public IActorRef Region(string node, string region) => Find(node).RefOf(_regions.Named(region).Name);

    /// <summary>Waits until the group, or every region, serves each node that is running and not isolated.</summary>
    /// <exception cref="TimeoutException">They do not serve in time. The message has the reason.</exception>
    public Task WaitUntilServing()
    {
        string[] names = _regions.Count == 0 ? [_settings.Group] : [.. _regions.Select(static region => region.Name)];
        return Task.WhenAll(Reachable().Select(node => Smr.Get(node.System).Service.For(names, _settings.Timeout, CancellationToken.None)));
    }

    /// <summary>The actor system of a node.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public ActorSystem System(string node) => Find(node).System;

    /// <summary>
    /// Waits until the nodes that are running and not isolated agree on a leader of the group among them, and returns its name. The leader
    /// may change soon afterwards.
    /// </summary>
    /// <exception cref="TimeoutException">The nodes did not agree on a leader in time. There is no leader without a majority.</exception>
    /// <exception cref="InvalidOperationException">The cluster runs regions.</exception>
    public async Task<string> Leader()
    {
        if (_regions.Count > 0)
            throw new InvalidOperationException("Each shard of a region has its own leader. Call Leader(region, id).");
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var running = _nodes.Where(static node => node.IsReachable).ToArray();
            var seen = await Task.WhenAll(running.Select(static node => node.Status())).ConfigureAwait(false);
            if (seen.Length > 0 && seen[0] is { Leader: { } leader } first
                && Array.TrueForAll(seen, status => status is { IsHealthy: true } && status.Leader == leader && status.Term == first.Term)
                && Array.Exists(seen, status => status!.Node == leader))
            {
                return leader;
            }

            if (Stopwatch.GetElapsedTime(started) > _settings.Timeout)
            {
                throw new TimeoutException(
                    $"No leader was elected within {_settings.Timeout}: {running.Length} of {_nodes.Length} nodes are running, and "
                    + $"{(_nodes.Length / 2) + 1} are needed. "
                    + $"Node status: {string.Join("; ", seen.Select(static status => status is null ? "unavailable" : $"{status.Node} is {status.Role}, leader {status.Leader ?? "unknown"}. {status.Fault}"))}");
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until a node that is running and not isolated leads the shard of an aggregate, and returns its name.</summary>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <exception cref="TimeoutException">The shard has no leader in time. There is none without a majority.</exception>
    public async Task<string> Leader(string region, string id)
    {
        ArgumentException.ThrowIfNullOrEmpty(id);
        var (found, started) = (_regions.Named(region), Stopwatch.GetTimestamp());
        do
        {
            if (await found.FindLeader(Smr.Get(Reachable()[0].System), id).ConfigureAwait(false) is { } leader && Find(leader).IsReachable)
                return leader;
            await Task.Delay(Interval).ConfigureAwait(false);
        }
        while (Stopwatch.GetElapsedTime(started) <= _settings.Timeout);

        throw new TimeoutException(
            $"The shard of \"{id}\" has no leader after {_settings.Timeout}. It needs a majority of its members, and "
            + $"{Reachable().Length} of {_nodes.Length} nodes are running and not isolated.");
    }

    /// <summary>Sends a command or query through the first node that is running and not isolated, and returns the reply.</summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="SmrCommandFailedException">The state machine refused the message or threw an exception.</exception>
    /// <exception cref="SmrRejectedException">The message was definitely not executed.</exception>
    /// <exception cref="SmrUnknownOutcomeException">It is unknown whether the message was executed.</exception>
    public Task<T> Ask<T>(object message) => Reachable()[0].RefOf(OnlyName).Ask<T>(message, _settings.Timeout);

    /// <summary>Like <see cref="Ask{T}(object)"/>, for an aggregate.</summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <param name="region">The region's name.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="message">The command or query, without an envelope.</param>
    public Task<T> Ask<T>(string region, string id, object message) =>
        Region(Reachable()[0].Name, region).Ask<T>(_regions.Named(region).Envelope(id, message), _settings.Timeout);

    /// <summary>
    /// Cuts a node off from all others until <see cref="Heal"/>, also across a restart. It keeps running, but its connections are closed
    /// and new ones are refused.
    /// </summary>
    public void Isolate(string node) => _network.Isolate(Find(node).Name);

    /// <summary>Ends the isolation of all nodes. They reconnect within a moment; see <see cref="WaitUntilServing"/>.</summary>
    public void Heal() => _network.Heal();

    /// <summary>Terminates a node's actor system immediately, without a leadership transfer or a graceful shutdown.</summary>
    public Task Kill(string node) => Find(node).Kill();

    /// <summary>Shuts a node's actor system down gracefully, as a rolling update does. The node transfers its leadership first.</summary>
    public Task Leave(string node) => Find(node).Leave();

    /// <summary>Restarts a node with its stored data, killing it first if it is running.</summary>
    public async Task Restart(string node)
    {
        var found = Find(node);
        await found.Kill().ConfigureAwait(false);
        found.StartSystem();
        found.StartReplicas(_nodes, _regions);
    }

    /// <summary>Terminates all nodes and deletes their stored data.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.Kill())).ConfigureAwait(false);
        foreach (var node in _nodes)
            node.Dispose();
    }

    private async Task<ReplicatedSystems> StartNodes(Func<Task> awaitService)
    {
        try
        {
            // All systems must be started before the members' addresses are known.
            foreach (var node in _nodes)
                node.StartSystem();
            foreach (var node in _nodes)
                node.StartReplicas(_nodes, _regions);
            await awaitService().ConfigureAwait(false);
            return this;
        }
        catch
        {
            await DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private LocalNode[] Reachable() => Array.FindAll(_nodes, static node => node.IsReachable) is [_, ..] reachable
        ? reachable
        : throw new InvalidOperationException(Array.Exists(_nodes, static node => node.IsRunning)
            ? "Every running node is isolated: call Heal first."
            : "No node is running: call Restart first.");

    private LocalNode Find(string name) =>
        Array.Find(_nodes, node => node.Name == name)
            ?? throw new ArgumentException($"There is no node '{name}', only {string.Join(", ", Nodes)}.");
}
