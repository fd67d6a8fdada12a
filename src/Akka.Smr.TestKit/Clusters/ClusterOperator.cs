using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Does what somebody must do who runs a cluster: starts nodes, adds the one anew that has lost its disk, and starts a process again that
/// the others have quarantined. What a replica says that nothing explains is a complaint.
/// </summary>
internal sealed class ClusterOperator(SimulatedWorld world, SimulatedGroup group)
{
    private static readonly TimeSpan Round = TimeSpan.FromMilliseconds(500);

    // A configuration in force may not be committed yet: a second disk is given up only when the first loss is surely healed.
    private static readonly TimeSpan RestAfterLoss = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, SmrRoleChanged> _roles = new(StringComparer.Ordinal);
    private readonly HashSet<ActorSystem> _leaving = [];
    private string? _lost;
    private bool _isStranger;
    private TimeSpan _nextLoss;

    /// <summary>The node that leads, as far as the nodes that run have heard; null if none does.</summary>
    public string? Leader => _roles
        .Where(role => role.Value.Role == "Leader" && world[role.Key].State == NodeState.Running)
        .OrderByDescending(role => role.Value.Term)
        .Select(role => role.Key)
        .FirstOrDefault();

    /// <summary>Whether the loss of a disk can be borne.</summary>
    public bool MayLoseDisk => group.Members.Count > 2 && _lost is null && world.Now >= _nextLoss;

    /// <summary>Whether a replica has found that the state of another one differs.</summary>
    public bool HasDiverged { get; private set; }

    /// <summary>What an operator would call a bug; null if there is nothing.</summary>
    public string? Complaint { get; private set; }

    /// <summary>Starts a node's process, after killing it if it runs.</summary>
    public void Start(SimulatedNode node)
    {
        if (node.State != NodeState.Down)
            node.Kill();
        _roles.Remove(node.Name);
        group.Start(node.Name);
        var listener = node.System.ActorOf(Props.Create(() => new Listener(node, Hear)));
        node.System.EventStream.Subscribe(listener, typeof(SmrEvent));
        node.System.EventStream.Subscribe(listener, typeof(ThisActorSystemQuarantinedEvent));
    }

    /// <summary>The node's process begins to leave in good order; once it has ended it is to be started again.</summary>
    public void Leave(SimulatedNode node)
    {
        node.Leave();
        _leaving.Add(node.System);
    }

    /// <summary>Gives a node an empty disk, and sees to it that the group takes it back.</summary>
    public void LoseDisk(SimulatedNode node)
    {
        (_lost, _isStranger) = (node.Name, true);
        if (node.State != NodeState.Down)
            node.Kill();
        node.Disk.Wipe();
        Start(node);
        AddLost();
    }

    /// <summary>All that can be mended is mended, and every node runs.</summary>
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

    /// <summary>Tells a node's replica something, as an operator's tools do.</summary>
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
        world.After(Round, "operator", AddLost);
    }

    private void Hear(SimulatedNode node, object happened)
    {
        switch (happened)
        {
            case SmrRoleChanged role:
                _roles[node.Name] = role;
                break;
            case SmrMembershipChanged changed when node.Name == _lost && !_isStranger:
                if (changed.Members.Count == group.Members.Count && changed.Members.All(member => member.Kind == "voter"))
                    (_lost, _nextLoss) = (null, world.Now + RestAfterLoss);
                break;
            case SmrReplicaRecovered when node.Name == _lost:
                _isStranger = false;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.NotAMember } when node.Name == _lost:
                _isStranger = true;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged } when node.Disk.IsDamaged:
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.Diverged }:
                HasDiverged = true;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged or ReplicaFault.InvariantBroken or ReplicaFault.TwoGroups } fault:
                Complaint ??= $"the replica on {node.Name} has stopped ({fault.Kind}): {fault.Detail}";
                break;
            case ThisActorSystemQuarantinedEvent:
                // Its process must end: nobody listens to it any more. Not while it says so.
                var system = node.System;
                world.After(Round, "operator", () =>
                {
                    if (node.System == system && node.State == NodeState.Running)
                        Start(node);
                });
                break;
            default:
                break;
        }
    }

    private sealed class Listener(SimulatedNode node, Action<SimulatedNode, object> heard) : UntypedActor
    {
        protected override void OnReceive(object message) => heard(node, message);
    }
}
