using System.Diagnostics;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.InProcess;

namespace Akka.Smr.TestKit;

/// <summary>
/// A state machine replicated on several actor systems in this process, in real time: Akka.Remote speaks over free ports of 127.0.0.1, and
/// what a node has stored is kept in memory until the test ends, also while the node is down.
/// <code>
/// await using var bank = await ReplicatedSystems.Start&lt;Account&gt;();
/// await bank.Ask&lt;Balance&gt;(new Deposit(10));
/// await bank.Kill(await bank.Leader());
/// Assert.Equal(new Balance(15), await bank.Ask&lt;Balance&gt;(new Deposit(5)));
/// </code>
/// For tests of actors around a state machine. To test the state machine itself, a <see cref="SimulatedCluster"/> finds more in less time.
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

    /// <summary>The group's ref on a node: tell or ask it commands and queries.</summary>
    /// <exception cref="InvalidOperationException">The node does not run.</exception>
    public IActorRef this[string node] => Find(node).Group;

    /// <summary>Starts the nodes, and waits until one of them leads.</summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="settings">What they are made of; null for three nodes.</param>
    /// <exception cref="TimeoutException">None did in time.</exception>
    public static async Task<ReplicatedSystems> Start<TMachine>(ReplicatedSystemsSettings? settings = null)
        where TMachine : StateMachineBase
    {
        settings ??= new ReplicatedSystemsSettings();
        if (settings.Nodes is < 1 or > 9)
            throw new ArgumentException($"There are 1 to 9 nodes, not {settings.Nodes}.", nameof(settings));
        var systems = new ReplicatedSystems(settings with { StateMachine = settings.StateMachine ?? Props.Create<TMachine>() });
        try
        {
            // All must be there before any knows where the others are.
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
    /// <exception cref="InvalidOperationException">The node does not run.</exception>
    public ActorSystem System(string node) => Find(node).System;

    /// <summary>Waits until the nodes that run follow one of them, and gives its name. It may be another one soon.</summary>
    /// <exception cref="TimeoutException">They did not in time. Without a majority nobody leads.</exception>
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

            if (Stopwatch.GetElapsedTime(started) > _settings.Patience)
            {
                throw new TimeoutException(
                    $"No node came to lead within {_settings.Patience}: {running.Length} of {_nodes.Length} run, and {(_nodes.Length / 2) + 1} are needed. "
                    + $"They say: {string.Join("; ", seen.Select(static status => status is null ? "nothing" : $"{status.Node} is {status.Role}, follows {status.Leader ?? "nobody"}. {status.Fault}"))}");
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }

    /// <summary>Asks the group, through the first node that runs.</summary>
    /// <typeparam name="T">What it answers.</typeparam>
    /// <exception cref="SmrCommandFailedException">The state machine has refused it, or thrown.</exception>
    /// <exception cref="SmrRejectedException">It was certainly not done.</exception>
    /// <exception cref="SmrUnknownOutcomeException">Nobody knows whether it was done.</exception>
    public Task<T> Ask<T>(object message)
    {
        var node = Array.Find(_nodes, static node => node.IsRunning) ?? throw new InvalidOperationException("No node runs: call Restart first.");
        return node.Group.Ask<T>(message, _settings.Patience);
    }

    /// <summary>Ends a node's actor system at once: it hands nothing over, and says goodbye to nobody.</summary>
    public Task Kill(string node) => Find(node).Kill();

    /// <summary>Ends a node's actor system in good order, as a rolling update does: it hands its leadership over first.</summary>
    public Task Leave(string node) => Find(node).Leave();

    /// <summary>Starts a node anew with what it has stored, after killing it if it runs.</summary>
    public async Task Restart(string node)
    {
        var found = Find(node);
        await found.Kill().ConfigureAwait(false);
        found.StartSystem();
        found.StartGroup(_nodes);
    }

    /// <summary>Ends all nodes, and forgets what they have stored.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.Kill())).ConfigureAwait(false);
        foreach (var node in _nodes)
            node.Dispose();
    }

    private LocalNode Find(string name) =>
        Array.Find(_nodes, node => node.Name == name) ?? throw new ArgumentException($"There is no node '{name}', only {string.Join(", ", Nodes)}.");
}
