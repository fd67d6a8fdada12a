namespace Akka.Smr.TestKit;

/// <content>Deployments and rollbacks.</content>
public sealed partial class SimulatedCluster
{
    private static readonly TimeSpan RolloutTimeout = TimeSpan.FromMinutes(5);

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
