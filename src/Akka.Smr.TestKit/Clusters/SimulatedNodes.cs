using Akka.Smr.TestKit.Regions;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// The time, faults and deployments of a simulated cluster, whether it runs a replicated actor (<see cref="SimulatedCluster"/>) or
/// aggregates (<see cref="SimulatedRegions"/>).
/// </summary>
public abstract class SimulatedNodes
{
    private static readonly TimeSpan RolloutTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxSkip = TimeSpan.FromDays(36_525);

    private readonly NodeParts _parts;

    private protected SimulatedNodes(NodeParts parts) => _parts = parts;

    /// <summary>The seed that determines the whole run.</summary>
    public ulong Seed => World.Seed;

    /// <summary>A random generator for the test's own choices, derived from the seed.</summary>
    public SeededRandom Chance => _parts.Random;

    /// <summary>The names of the nodes: <c>n1</c>, <c>n2</c> and so on.</summary>
    public IReadOnlyList<string> Nodes => _parts.Nodes;

    /// <summary>The underlying simulated world, which offers every kind of fault.</summary>
    public SimulatedWorld World => _parts.World;

    /// <summary>Advances virtual time by the given duration.</summary>
    public void RunFor(TimeSpan duration) => _parts.RunFor(duration);

    /// <summary>
    /// Skips a long time, such as 30 days. The wall clocks and the cluster time jump from one timer to the next. Each timer fires at its
    /// time, and the effects that it starts are awaited. Clients and the nemesis pause meanwhile.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The duration is negative, or longer than 100 years.</exception>
    /// <exception cref="SimulationException">A group has no leader, or more than 100,000 timers become due one after another.</exception>
    public void SkipTime(TimeSpan duration)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(duration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(duration, MaxSkip);
        new TimeSkip(_parts).Run(duration);
    }

    /// <summary>Runs until the condition is true. The condition is evaluated after every step and must have no side effects.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="within">The limit in virtual time, or null for one minute.</param>
    /// <exception cref="SimulationException">The condition did not become true in time.</exception>
    public void RunUntil(Func<bool> condition, TimeSpan? within = null)
    {
        ArgumentNullException.ThrowIfNull(condition);
        _parts.RunUntil(condition, within ?? NodeParts.DefaultTimeout, "the script's condition is not met");
    }

    /// <summary>Stops the clients from sending new calls. Pending calls are answered as the cluster keeps running.</summary>
    public void StopClients() => _parts.StopClients();

    /// <summary>Starts injecting a fault about once per second, until <see cref="StopNemesis"/> or the end of the script.</summary>
    /// <exception cref="InvalidOperationException">Only deployments are requested, but there are no releases.</exception>
    /// <exception cref="NotSupportedException"><see cref="Troubles.Corruption"/> is requested for regions.</exception>
    public void StartNemesis(Troubles troubles = Troubles.All) => _parts.Nemesis.Start(troubles);

    /// <summary>Stops injecting faults. Active faults end by themselves or through <see cref="Heal"/>.</summary>
    public void StopNemesis() => _parts.Nemesis.Stop();

    /// <summary>Kills the node's process, like <c>kill -9</c>. The data that it wrote stays on its disk.</summary>
    public void Kill(string node) => Note(node, FaultNames.Kill).Kill();

    /// <summary>Cuts the power of the node's machine. Its disk loses unflushed writes.</summary>
    public void CutPower(string node) => Note(node, FaultNames.PowerCut).Crash();

    /// <summary>Restarts the node, killing it first if it is running.</summary>
    public void Restart(string node) => _parts.Operator.Start(World[node]);

    /// <summary>Suspends the node's process until <see cref="Resume"/>.</summary>
    public void Pause(string node) => Note(node, FaultNames.Pause).Pause();

    /// <summary>Resumes the node's process.</summary>
    public void Resume(string node) => Note(node, "resumes").Resume();

    /// <summary>Partitions the given nodes from all others. They stay connected to each other.</summary>
    public void Partition(params string[] nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        foreach (var node in nodes)
            Note(node, FaultNames.Partition);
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
        _parts.RunUntil(() => _parts.Operator.MayLoseDisk, NodeParts.DefaultTimeout, "the previously lost disk is not replaced");
        _parts.Operator.LoseDisk(World[node]);
    }

    /// <summary>Ends all faults of nodes, network, disks and clocks, and starts every node that is not running.</summary>
    public void Heal() => _parts.Operator.Heal();

    /// <summary>
    /// Restarts the nodes with other code or settings, and runs until all of them are healthy again. Clients and the nemesis continue
    /// meanwhile. For a replicated actor, the release that is deployed at the end must reproduce every reply and event of the whole run.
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

    private void AwaitRollout() => _parts.RunUntil(() => !_parts.Deployer.IsBusy, RolloutTimeout, "the deployment does not complete");

    private SimulatedNode Note(string name, string fault)
    {
        var node = World[name];
        _parts.Timeline.Add($"{name} {fault}");
        return node;
    }
}
