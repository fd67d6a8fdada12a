using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.TestKit;

/// <summary>
/// Replicates your state machine on complete simulated nodes in virtual time, with one seed that determines everything. A test script
/// specifies the clients' calls and the faults to inject. When the script ends, all faults are healed, and every reply is compared with
/// that of an unreplicated copy of the state machine that executes each of the same commands once.
/// <code>
/// SimulatedCluster.Run&lt;Account&gt;(seeds: 100, cluster =>
/// {
///     cluster.StartNemesis();
///     cluster.StartClients(5, random => new Deposit(random.Next(100)));
///     cluster.RunFor(TimeSpan.FromSeconds(20));
/// });
/// </code>
/// The simulation advances only during <see cref="RunFor"/>, <see cref="RunUntil"/>, <see cref="Ask{T}"/> and <see cref="Leader"/>.
/// </summary>
public sealed class SimulatedCluster
{
    private readonly ClusterParts _parts;

    private static readonly TimeSpan RolloutTimeout = TimeSpan.FromMinutes(5);

    internal SimulatedCluster(ClusterParts parts) => _parts = parts;

    /// <summary>The seed that determines the whole run.</summary>
    public ulong Seed => World.Seed;

    /// <summary>A random generator for the test's own choices, derived from the seed.</summary>
    public SeededRandom Chance => _parts.Random;

    /// <summary>The names of the nodes: <c>n1</c>, <c>n2</c> and so on.</summary>
    public IReadOnlyList<string> Nodes => _parts.Group.Members;

    /// <summary>The underlying simulated world, which offers every kind of fault.</summary>
    public SimulatedWorld World => _parts.World;

    /// <summary>
    /// Runs a script under many seeds, each in its own cluster, one per processor at a time. If the environment variable <c>SMR_SEED</c> is
    /// set, runs only that seed.
    /// </summary>
    /// <typeparam name="TMachine">The state machine.</typeparam>
    /// <param name="seeds">The number of seeds. More seeds find more bugs.</param>
    /// <param name="script">The test script. It must not be <c>async</c> or share mutable state between seeds.</param>
    /// <param name="settings">The cluster's settings, or null for three nodes.</param>
    /// <param name="test">The name of the test, which a failure message uses in its command to reproduce the failure.</param>
    /// <returns>The number of replies and of the faults that took effect.</returns>
    /// <exception cref="SimulationException">A seed failed. The message describes the failure and how to rerun that seed.</exception>
    public static SimulatedClusterReport Run<TMachine>(
        int seeds, Action<SimulatedCluster> script, SimulatedClusterSettings? settings = null, [CallerMemberName] string test = "")
        where TMachine : StateMachineBase
    {
        settings ??= new SimulatedClusterSettings();
        return new SeedRuns(settings with { StateMachine = settings.StateMachine ?? Props.Create<TMachine>() }, script, test).Run(seeds);
    }

    /// <summary>Advances virtual time by the given duration.</summary>
    public void RunFor(TimeSpan duration)
    {
        World.RunFor(duration);
        _parts.ThrowIfFailed();
    }

    /// <summary>Runs until the condition is true. The condition is evaluated after every step and must have no side effects.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="within">The limit in virtual time, or null for one minute.</param>
    /// <exception cref="SimulationException">The condition did not become true in time.</exception>
    public void RunUntil(Func<bool> condition, TimeSpan? within = null)
    {
        World.RunUntil(condition, within ?? ClusterParts.DefaultTimeout);
        _parts.ThrowIfFailed();
    }

    /// <summary>
    /// Sends a command or query and runs until it is answered. The call goes through any running node and is retried as needed; a command
    /// executes only once.
    /// </summary>
    /// <typeparam name="T">The type of the reply.</typeparam>
    /// <exception cref="SmrCommandFailedException">The state machine refused the message or threw an exception.</exception>
    /// <exception cref="SimulationException">There was no reply within a minute of virtual time.</exception>
    public T Ask<T>(object message)
    {
        var call = _parts.Clients.Send(message);
        RunUntil(() => !call.IsOpen);
        if (call.Failure is { } failure)
            throw failure;
        return call.Answer.Value switch
        {
            T reply => reply,
            null when default(T) is null => default!,
            var other => throw new InvalidCastException(
                $"{message} was answered with {other?.GetType().ToString() ?? "null"}, but {typeof(T)} was expected."),
        };
    }

    /// <summary>Sends a command or query like <see cref="Ask{T}"/>, but does not wait. The reply is checked like any other.</summary>
    public void Send(object message) => _parts.Clients.Send(message);

    /// <summary>
    /// Starts clients that keep sending calls until <see cref="StopClients"/> or the end of the script. Each client makes one call at a
    /// time, a few per second.
    /// </summary>
    /// <param name="count">The number of clients.</param>
    /// <param name="next">Returns a client's next message. It must depend only on the random generator that it receives.</param>
    public void StartClients(int count, Func<SeededRandom, object> next)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        ArgumentNullException.ThrowIfNull(next);
        for (var i = 0; i < count; i++)
            _parts.Clients.Start(next);
    }

    /// <summary>
    /// Starts readers of the events that the state machine publishes. At the end, each reader must have received every event once and in
    /// order, except for those reported as no longer retained. Every replica must have all retained events.
    /// </summary>
    /// <param name="count">The number of readers.</param>
    public void StartReaders(int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        for (var i = 0; i < count; i++)
        {
            var reader = new ClusterReader(World, _parts.Group, $"reader-{_parts.Readers.Count + 1}");
            _parts.Readers.Add(reader);
            reader.Poll();
        }
    }

    /// <summary>Stops the clients from sending new calls. Pending calls are answered as the cluster keeps running.</summary>
    public void StopClients() => _parts.Clients.Stop();

    /// <summary>Starts injecting a fault about once per second, until <see cref="StopNemesis"/> or the end of the script.</summary>
    /// <exception cref="InvalidOperationException">Only deployments are requested, but there are no releases.</exception>
    public void StartNemesis(Troubles troubles = Troubles.All) => _parts.Nemesis.Start(troubles);

    /// <summary>Stops injecting faults. Active faults end by themselves or through <see cref="Heal"/>.</summary>
    public void StopNemesis() => _parts.Nemesis.Stop();

    /// <summary>Runs until a node is the leader, and returns its name. The leader may change soon afterwards.</summary>
    /// <exception cref="SimulationException">No leader was elected within a minute of virtual time.</exception>
    public string Leader()
    {
        string? leader = null;
        RunUntil(() => (leader = _parts.Operator.Leader) is not null);
        return leader!;
    }

    /// <summary>Kills the node's process, like <c>kill -9</c>. The data that it wrote stays on its disk.</summary>
    public void Kill(string node) => World[node].Kill();

    /// <summary>Cuts the power of the node's machine. Its disk loses unflushed writes.</summary>
    public void CutPower(string node) => World[node].Crash();

    /// <summary>Restarts the node, killing it first if it is running.</summary>
    public void Restart(string node) => _parts.Operator.Start(World[node]);

    /// <summary>Suspends the node's process until <see cref="Resume"/>.</summary>
    public void Pause(string node) => World[node].Pause();

    /// <summary>Resumes the node's process.</summary>
    public void Resume(string node) => World[node].Resume();

    /// <summary>Partitions the given nodes from all others. They stay connected to each other.</summary>
    public void Partition(params string[] nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        foreach (var node in nodes)
            _ = World[node];
        World.Network.Across([.. nodes], [.. Nodes.Except(nodes)]).Partition();
    }

    /// <summary>
    /// Destroys the node's disk and restarts the node with an empty one. The cluster then adds it back, as an operator would. A group
    /// tolerates the loss of one disk at a time, so this method first runs until the previously lost disk has been replaced.
    /// </summary>
    /// <exception cref="InvalidOperationException">The cluster has fewer than three nodes and would lose acknowledged data.</exception>
    public void LoseDisk(string node)
    {
        if (Nodes.Count < 3)
            throw new InvalidOperationException(
                $"A cluster of {Nodes.Count} nodes cannot lose a disk without losing acknowledged data. Use at least three nodes.");
        RunUntil(() => _parts.Operator.MayLoseDisk);
        _parts.Operator.LoseDisk(World[node]);
    }

    /// <summary>Ends all faults of nodes, network, disks and clocks, and starts every node that is not running.</summary>
    public void Heal() => _parts.Operator.Heal();

    /// <summary>
    /// Restarts the nodes with other code or settings, and runs until all of them are healthy again. Clients and the nemesis continue
    /// meanwhile. At the end of the script, the release that is deployed then must reproduce every reply and event of the whole run.
    /// </summary>
    /// <param name="release">The code and settings.</param>
    /// <param name="restarts">The way in which the nodes are restarted.</param>
    /// <exception cref="SimulationException">A replica has stopped, or a node did not become healthy.</exception>
    public void Deploy(SimulatedRelease release, SimulatedRestarts restarts = SimulatedRestarts.OrderlyOneByOne) =>
        Deploy(release, restarts, mayFail: false);

    /// <summary>
    /// Deploys a release that may be incompatible. The deployment stops at the first replica that reports so, and the script should then
    /// call <see cref="RollBack"/>.
    /// </summary>
    /// <param name="release">The code and settings.</param>
    /// <param name="restarts">The way in which the nodes are restarted.</param>
    /// <returns>The fault that has stopped the deployment, or null if it has reached all nodes.</returns>
    /// <exception cref="SimulationException">A node neither became healthy nor reported a fault.</exception>
    public string? TryDeploy(SimulatedRelease release, SimulatedRestarts restarts = SimulatedRestarts.OrderlyOneByOne) =>
        Deploy(release, restarts, mayFail: true);

    /// <summary>Undoes the last deployment on the nodes that it has reached, and runs until they are healthy again.</summary>
    /// <param name="restarts">The way in which the nodes are restarted.</param>
    /// <exception cref="InvalidOperationException">There is no deployment to undo.</exception>
    /// <exception cref="SimulationException">A replica cannot run the previous release, or a node did not become healthy.</exception>
    public void RollBack(SimulatedRestarts restarts = SimulatedRestarts.OrderlyOneByOne)
    {
        ThrowIfUndefined(restarts);
        AwaitRollout();
        if (!_parts.Deployer.CanRollBack)
            throw new InvalidOperationException("There is no deployment to roll back. Call Deploy or TryDeploy first.");
        _parts.Deployer.RollBack(restarts);
        AwaitRollout();
        if (_parts.Deployer.Fault is { } fault)
            throw new SimulationException($"the rollback has failed: {fault}");
    }

    private static void ThrowIfUndefined(SimulatedRestarts restarts)
    {
        if (!Enum.IsDefined(restarts))
            throw new ArgumentOutOfRangeException(nameof(restarts), restarts, $"Pass one of the values of {nameof(SimulatedRestarts)}.");
    }

    private string? Deploy(SimulatedRelease release, SimulatedRestarts restarts, bool mayFail)
    {
        ArgumentNullException.ThrowIfNull(release);
        ThrowIfUndefined(restarts);
        AwaitRollout();
        _parts.Deployer.Deploy(release, restarts, mayFail);
        AwaitRollout();
        return _parts.Deployer.Fault;
    }

    private void AwaitRollout() => RunUntil(() => !_parts.Deployer.IsBusy, RolloutTimeout);
}
