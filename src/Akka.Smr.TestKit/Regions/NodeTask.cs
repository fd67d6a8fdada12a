using Akka.Actor;

namespace Akka.Smr.TestKit.Regions;

/// <summary>A task that a node's current process runs. It never completes if that process dies.</summary>
internal sealed class NodeTask(SimulatedNode node, Task task)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ActorSystem _process = node.System;

    /// <summary>True if the task has completed, or never will.</summary>
    public bool HasEnded => task.IsCompleted || node.State == NodeState.Down || node.System != _process;

    /// <summary>
    /// Runs an action in the loop once the task has ended, or at a deadline. A continuation would run inside one of the node's actors.
    /// </summary>
    public void Then(SimulatedWorld world, Action next, TimeSpan? deadline = null) => world.After(PollInterval, "client", () =>
    {
        if (HasEnded || world.Now >= deadline)
            next();
        else
            Then(world, next, deadline);
    });
}
