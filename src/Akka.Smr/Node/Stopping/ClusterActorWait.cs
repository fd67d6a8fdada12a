using Akka.Actor;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Stopping;

/// <summary>
/// Keeps the proxies of a downed node open until its shard regions and singletons have stopped. Those begin to stop by themselves, but
/// Akka.NET's shutdown waits for them only on a node that leaves in order.
/// </summary>
internal sealed class ClusterActorWait(TimeSpan timeout, IActorRef requester) : TimerActor
{
    // These actors are near the top of the tree, and an application may have millions below them.
    private const int MaxDepth = 4;

    private int _running;

    public static Props Props(TimeSpan timeout, IActorRef requester) => Actor.Props.Create(() => new ClusterActorWait(timeout, requester));

    protected override void PreStart()
    {
        var system = (ExtendedActorSystem)Context.System;
        foreach (var actor in FindBelow(system.Guardian, MaxDepth).Concat(FindBelow(system.SystemGuardian, MaxDepth))
            .OrderBy(static actor => actor.Path.ToString(), StringComparer.Ordinal))
        {
            _running++;
            Context.Watch(actor);
        }

        Timers.StartSingleTimer(Signal.TimedOut, _running > 0 ? timeout : TimeSpan.Zero);
    }

    protected override void OnReceive(object message)
    {
        if (message is Terminated && --_running > 0)
            return;
        requester.Tell(Done.Instance);
        Context.Stop(Self);
    }

    private static IEnumerable<IActorRef> FindBelow(IActorRef parent, int depth) => depth > 0 && parent is ActorRefWithCell cell
        ? cell.Children.SelectMany(child => IsAwaited(child) ? [child] : FindBelow(child, depth - 1))
        : [];

    // The plugin references neither package.
    private static bool IsAwaited(IActorRef actor) => (actor as ActorRefWithCell)?.Underlying.Props.Type.FullName
        is "Akka.Cluster.Sharding.ShardRegion" or "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";

    private enum Signal
    {
        TimedOut,
    }
}
