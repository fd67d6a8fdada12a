using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.InProcess;

namespace Akka.Smr.TestKit;

/// <summary>
/// An in-process cluster: a state machine replicated on several actor systems in this process, in real time. Akka.Remote uses free ports on
/// 127.0.0.1. A node's storage is kept in memory until the test ends, even while the node is down.
/// <code>
/// await using var bank = await ReplicatedSystems.Start&lt;Account&gt;();
/// await bank.Ask&lt;Balance&gt;(new Deposit(10));
/// await bank.Kill(await bank.Leader());
/// Assert.Equal(new Balance(15), await bank.Ask&lt;Balance&gt;(new Deposit(5)));
/// </code>
/// Use it to test the actors around a state machine. For the state machine itself, a <see cref="SimulatedCluster"/> finds more bugs in less
/// time.
/// </summary>
public sealed class ReplicatedSystems : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ReplicatedSystemsSettings _settings;
    private readonly LocalNode[] _nodes;

    private ReplicatedSystems(ReplicatedSystemsSettings settings)
    {
        _settings = settings;
        _nodes = [.. Enumerable.Range(1, settings.Nodes).Select(number => new LocalNode($"n{number}", settings))];
    }

    /// <summary>The names of the nodes: <c>n1</c>, <c>n2</c> and so on.</summary>
    public IReadOnlyList<string> Nodes => [.. _nodes.Select(static node => node.Name)];

    /// <summary>The group's actor ref on a node, which accepts commands and queries by <c>Tell</c> or <c>Ask</c>.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public IActorRef this[string node] => Find(node).Group;

    /// <summary>Starts the nodes and waits until one of them is the leader.</summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <exception cref="TimeoutException">No leader was elected in time.</exception>
    public static async Task<ReplicatedSystems> Start<TMachine>(ReplicatedSystemsSettings? settings = null)
        where TMachine : StateMachineBase
    {
        settings ??= new ReplicatedSystemsSettings();
        if (settings.Nodes is < 1 or > 9)
            throw new ArgumentException($"The cluster must have 1 to 9 nodes, but Nodes is {settings.Nodes}.", nameof(settings));
        var systems = new ReplicatedSystems(settings with { StateMachine = settings.StateMachine ?? Props.Create<TMachine>() });
        try
        {
            // All systems must be started before the members' addresses are known.
            foreach (var node in systems._nodes)
                node.StartSystem();
            foreach (var node in systems._nodes)
                node.StartGroup(systems._nodes);
            await systems.Leader().ConfigureAwait(false);
            return systems;
        }
        catch
        {
            await systems.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>The actor system of a node.</summary>
    /// <exception cref="InvalidOperationException">The node is not running.</exception>
    public ActorSystem System(string node) => Find(node).System;

    /// <summary>
    /// Waits until the running nodes agree on a leader among them, and returns its name. The leader may change soon afterwards.
    /// </summary>
    /// <exception cref="TimeoutException">The nodes did not agree on a leader in time. There is no leader without a majority.</exception>
    public async Task<string> Leader()
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var running = _nodes.Where(static node => node.IsRunning).ToArray();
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

    /// <summary>Sends a command or query through the first running node and returns the reply.</summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="SmrCommandFailedException">The state machine refused the message or threw an exception.</exception>
    /// <exception cref="SmrRejectedException">The message was definitely not executed.</exception>
    /// <exception cref="SmrUnknownOutcomeException">It is unknown whether the message was executed.</exception>
    public Task<T> Ask<T>(object message)
    {
        var node = Array.Find(_nodes, static node => node.IsRunning)
            ?? throw new InvalidOperationException("No node is running: call Restart first.");
        return node.Group.Ask<T>(message, _settings.Timeout);
    }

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
        found.StartGroup(_nodes);
    }

    /// <summary>Terminates all nodes and deletes their stored data.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.Kill())).ConfigureAwait(false);
        foreach (var node in _nodes)
            node.Dispose();
    }

    private LocalNode Find(string name) =>
        Array.Find(_nodes, node => node.Name == name)
            ?? throw new ArgumentException($"There is no node '{name}', only {string.Join(", ", Nodes)}.");
}
