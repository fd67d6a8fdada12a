using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Acts as a cluster's operator: starts nodes, and restarts a process that the others have quarantined. Records any replica fault that the
/// injected faults do not explain.
/// </summary>
internal abstract class NodeOperator(SimulatedWorld world, Timeline timeline)
{
    protected static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    // An active configuration may not be committed yet, so a second disk is lost only once the first loss is certainly repaired.
    protected static readonly TimeSpan DelayAfterLoss = TimeSpan.FromSeconds(10);

    private readonly HashSet<ActorSystem> _leaving = [];
    private readonly Dictionary<string, IActorRef> _listeners = new(StringComparer.Ordinal);

    public Timeline Timeline => timeline;

    /// <summary>True if the cluster can tolerate the loss of a disk now.</summary>
    public abstract bool MayLoseDisk { get; }

    /// <summary>The first report of a replica that has diverged, or null if there was none.</summary>
    public string? Divergence { get; set; }

    /// <summary>The first unexpected replica fault, or null if there was none.</summary>
    public string? UnexpectedFault { get; private set; }

    protected SimulatedWorld World => world;

    /// <summary>Returns a replica actor, which receives admin requests; null unless the node is running and has that replica.</summary>
    public static IActorRef? ReplicaOn(SimulatedNode node, string group) =>
        node.State == NodeState.Running && Smr.Get(node.System).HasReplica(group)
            ? ((ExtendedActorSystem)node.System).Provider.ResolveActorRef($"akka://sim/system/{GroupPaths.Replica(group)}")
            : null;

    /// <summary>Returns the groups of which a node is a member; null while the node does not know them.</summary>
    public abstract IReadOnlyList<string>? GroupsOn(SimulatedNode node);

    /// <summary>Starts a node's process, killing it first if it is running.</summary>
    public void Start(SimulatedNode node)
    {
        if (node.State != NodeState.Down)
            node.Kill();
        if (_listeners.ContainsKey(node.Name))
            timeline.Add($"{node.Name} restarts");
        StartProcess(node);
        var listener = _listeners[node.Name] = node.System.ActorOf(Props.Create(() => new Listener(node, OnEvent)));
        node.System.EventStream.Subscribe(listener, typeof(SmrEvent));
        node.System.EventStream.Subscribe(listener, typeof(ThisActorSystemQuarantinedEvent));
    }

    /// <summary>Starts a graceful shutdown of the node's process. The node is to be restarted afterwards.</summary>
    public virtual void Leave(SimulatedNode node)
    {
        node.Leave();
        _leaving.Add(node.System);
    }

    /// <summary>Restarts a node with an empty disk, and sees to it that the node gets its replicas back.</summary>
    public virtual void LoseDisk(SimulatedNode node)
    {
        timeline.Add($"{node.Name} loses its disk");
        if (node.State != NodeState.Down)
            node.Kill();
        node.Disk.Wipe();
        Start(node);
    }

    /// <summary>Ends all faults that can be ended and starts every node.</summary>
    public void Heal()
    {
        timeline.Add("all faults end");
        world.Network.All.Heal().Loss(0).Duplication(0).Delay(Latency.LongTail(TimeSpan.Zero, TimeSpan.FromMilliseconds(1)));
        foreach (var node in world.Nodes)
        {
            node.Disk.Resume();
            node.Disk.Free();
            node.Clock.Drift(0);
            if (node.State == NodeState.Paused)
                node.Resume();
            if (node.State == NodeState.Down || _leaving.Contains(node.System))
                Start(node);
        }
    }

    /// <summary>Sends a message to each replica on a node, as an admin tool does.</summary>
    public void Tell(SimulatedNode node, ISmrMessage message)
    {
        foreach (var group in GroupsOn(node) ?? [])
            ReplicaOn(node, group)?.Tell(message, ActorRefs.NoSender);
    }

    protected abstract void StartProcess(SimulatedNode node);

    /// <summary>Returns the actor that passes its messages to <see cref="OnEvent"/>.</summary>
    protected IActorRef ListenerOn(SimulatedNode node) => _listeners[node.Name];

    protected virtual void OnEvent(SimulatedNode node, object notification)
    {
        switch (notification)
        {
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged } when node.Disk.IsDamaged:
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.Diverged } diverged:
                Divergence ??= $"The replica on {node.Name} reports: {diverged.Detail}";
                break;
            case SmrReplicaFaulted fault when fault.Kind
                is ReplicaFault.StorageDamaged or ReplicaFault.InvariantBroken or ReplicaFault.TwoGroups or ReplicaFault.TwoHistories:
                UnexpectedFault ??= $"the replica on {node.Name} has stopped ({fault.Kind}): {fault.Detail}";
                break;
            case ThisActorSystemQuarantinedEvent:
                // The process must be restarted, because its peers ignore it now. Do that later, not while it is publishing this event.
                var system = node.System;
                world.After(RetryInterval, "operator", () =>
                {
                    if (node.System == system && node.State == NodeState.Running)
                        Start(node);
                });
                break;
            default:
                break;
        }
    }

    private sealed class Listener(SimulatedNode node, Action<SimulatedNode, object> onEvent) : UntypedActor
    {
        protected override void OnReceive(object message) => onEvent(node, message);
    }
}
