using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Acts as the cluster's operator: starts nodes, re-adds a node that has lost its disk, and restarts a process that the others have
/// quarantined. Records any replica fault that the injected faults do not explain.
/// </summary>
internal sealed class ClusterOperator(SimulatedWorld world, SimulatedGroup group, ClusterReleases releases)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    // An active configuration may not be committed yet, so a second disk is lost only once the first loss is certainly repaired.
    private static readonly TimeSpan DelayAfterLoss = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, SmrRoleChanged> _roles = new(StringComparer.Ordinal);
    private readonly HashSet<ActorSystem> _leaving = [];
    private readonly Dictionary<string, IActorRef> _listeners = new(StringComparer.Ordinal);
    private string? _lost;
    private bool _isUnknownMember;
    private TimeSpan _nextLoss;

    /// <summary>The leader according to the events of the running nodes, or null if there is none.</summary>
    public string? Leader => _roles
        .Where(role => role.Value.Role == RoleNames.Leader && world[role.Key].State == NodeState.Running)
        .OrderByDescending(role => role.Value.Term)
        .Select(role => role.Key)
        .FirstOrDefault();

    /// <summary>True if the group can tolerate the loss of a disk now.</summary>
    public bool MayLoseDisk => group.Members.Count > 2 && _lost is null && Corrupted is null && world.Now >= _nextLoss;

    /// <summary>The node whose corrupted storage is not known to be repaired, or null.</summary>
    public string? Corrupted { get; private set; }

    /// <summary>The first report of a replica that has diverged, or null if there was none.</summary>
    public string? Divergence { get; set; }

    /// <summary>The first unexpected replica fault, or null if there was none.</summary>
    public string? UnexpectedFault { get; private set; }

    /// <summary>Starts a node's process, killing it first if it is running.</summary>
    public void Start(SimulatedNode node)
    {
        if (node.State != NodeState.Down)
            node.Kill();
        _roles.Remove(node.Name);
        releases.Start(node, group);
        var listener = _listeners[node.Name] = node.System.ActorOf(Props.Create(() => new Listener(node, OnEvent)));
        node.System.EventStream.Subscribe(listener, typeof(SmrEvent));
        node.System.EventStream.Subscribe(listener, typeof(ThisActorSystemQuarantinedEvent));
    }

    /// <summary>Starts a graceful shutdown of the node's process. The node is to be restarted afterwards.</summary>
    public void Leave(SimulatedNode node)
    {
        node.Leave();
        _leaving.Add(node.System);
    }

    /// <summary>Gives a node an empty disk and adds it back to the group.</summary>
    public void LoseDisk(SimulatedNode node)
    {
        (_lost, _isUnknownMember) = (node.Name, true);
        if (node.State != NodeState.Down)
            node.Kill();
        node.Disk.Wipe();
        Start(node);
        AddLost();
    }

    /// <summary>Watches a node until it is a voter with intact data again, and does nothing to help it.</summary>
    public void AwaitRepair(SimulatedNode node)
    {
        Corrupted = node.Name;
        if (node.State == NodeState.Running)
            group.Replica(node.Name).Tell(new RecoveryRequest(group.Name, RecoveryStep.Inspect), _listeners[node.Name]);
        world.After(RetryInterval, "operator", () =>
        {
            if (Corrupted == node.Name)
                AwaitRepair(node);
        });
    }

    /// <summary>Ends all faults that can be ended and starts every node.</summary>
    public void Heal()
    {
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

    /// <summary>Sends a message to a node's replica, as an admin tool does.</summary>
    public void Tell(SimulatedNode node, object message)
    {
        if (node.State == NodeState.Running)
            group.Replica(node.Name).Tell(message, ActorRefs.NoSender);
    }

    private void AddLost()
    {
        if (_lost is not { } lost)
            return;
        foreach (var node in world.Nodes)
            Tell(node, new ChangeMembership(MembershipStep.Add, lost, SimulatedGroup.AddressOf(lost)));
        world.After(RetryInterval, "operator", AddLost);
    }

    private void OnEvent(SimulatedNode node, object notification)
    {
        switch (notification)
        {
            case SmrRoleChanged role:
                _roles[node.Name] = role;
                break;
            case SmrMembershipChanged changed when node.Name == _lost && !_isUnknownMember:
                if (changed.Members.Count == group.Members.Count && changed.Members.All(member => member.Kind == MemberKinds.Voter))
                    (_lost, _nextLoss) = (null, world.Now + DelayAfterLoss);
                break;
            case SurvivorReport { Stage: SurvivorStage.Running, CanRepair: true, Configuration: { Intent: null } members } report
                when node.Name == Corrupted && members.Find(report.Self.Identity) is not null:
                (Corrupted, _nextLoss) = (null, world.Now + DelayAfterLoss);
                break;
            case SmrReplicaRecovered when node.Name == _lost:
                _isUnknownMember = false;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.NotAMember } when node.Name == _lost:
                _isUnknownMember = true;
                break;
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
