namespace Akka.Smr.Replicas;

/// <summary>
/// One feature of a running replica. It registers its own messages, owns its <see cref="ReplicaTimer"/>s, and lives as long as one
/// incarnation. All its code runs in the replica's actor. It gets the components that it uses as constructor arguments.
/// </summary>
internal abstract class ReplicaComponent
{
    /// <summary>
    /// Registers the messages that this component handles. Called once, before the core starts. A request that needs a reply even while no
    /// component exists implements <see cref="Protocol.Messages.IReplicaRequest"/>.
    /// </summary>
    public virtual void Register(ComponentRoutes routes)
    {
    }

    /// <summary>Called when the core has started, unless that has ended the incarnation.</summary>
    public virtual void OnStarted()
    {
    }

    /// <summary>
    /// Called in any role when this replica learns which member leads, which may be the same member as before. It runs while the core's
    /// effects are executed, so it must not step the core.
    /// </summary>
    public virtual void OnLeaderKnown()
    {
    }

    /// <summary>Called when this replica leads, and has applied the entries of earlier terms. It may step the core.</summary>
    public virtual void OnLeaderReady()
    {
    }

    /// <summary>
    /// Called after <see cref="OnLeaderReady"/>, once the group has a feature level that this release writes. A component logs nothing
    /// before that whose result depends on the level. It may step the core.
    /// </summary>
    public virtual void OnLevelReady()
    {
    }

    /// <summary>
    /// Called when this replica has lost its leadership, while the core's effects are executed. Use <see cref="ReplicaTimer.Post"/> to step
    /// the core afterwards.
    /// </summary>
    public virtual void OnLeadershipLost()
    {
    }

    /// <summary>Adds this component's part to the replica's status.</summary>
    public virtual GroupStatus AddStatus(GroupStatus status) => status;

    /// <summary>Answers all pending requests, because the incarnation has ended. Its timers are already cancelled.</summary>
    public virtual void Stop()
    {
    }
}
