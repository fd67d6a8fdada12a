using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>Acts as the operator of a group: knows its leader, re-adds a node that has lost its disk, and watches repairs.</summary>
internal sealed class ClusterOperator(SimulatedWorld world, Timeline timeline, SimulatedGroup group, ClusterReleases releases)
    : NodeOperator(world, timeline)
{
    private readonly Dictionary<string, SmrRoleChanged> _roles = new(StringComparer.Ordinal);
    private string? _lost;
    private bool _isUnknownMember;
    private TimeSpan _nextLoss;

    /// <summary>The leader according to the events of the running nodes, or null if there is none.</summary>
    public string? Leader => _roles
        .Where(role => role.Value.Role == RoleNames.Leader && World[role.Key].State == NodeState.Running)
        .OrderByDescending(role => role.Value.Term)
        .Select(role => role.Key)
        .FirstOrDefault();

    public override bool MayLoseDisk => group.Members.Count > 2 && _lost is null && Corrupted is null && World.Now >= _nextLoss;

    /// <summary>The node whose corrupted storage is not known to be repaired, or null.</summary>
    public string? Corrupted { get; private set; }

    public override IReadOnlyList<string> GroupsOn(SimulatedNode node) => [group.Name];

    public override void LoseDisk(SimulatedNode node)
    {
        (_lost, _isUnknownMember) = (node.Name, true);
        base.LoseDisk(node);
        AddLost();
    }

    /// <summary>Watches a node until it is a voter with intact data again, and does nothing to help it.</summary>
    public void AwaitRepair(SimulatedNode node)
    {
        Corrupted = node.Name;
        if (node.State == NodeState.Running)
            group.Replica(node.Name).Tell(new RecoveryRequest(group.Name, RecoveryStep.Inspect), ListenerOn(node));
        World.After(RetryInterval, "operator", () =>
        {
            if (Corrupted == node.Name)
                AwaitRepair(node);
        });
    }

    protected override void StartProcess(SimulatedNode node)
    {
        _roles.Remove(node.Name);
        releases.Start(node, group);
    }

    private void AddLost()
    {
        if (_lost is not { } lost)
            return;
        foreach (var node in World.Nodes)
            Tell(node, new ChangeMembership(MembershipStep.Add, lost, SimulatedGroup.AddressOf(lost)));
        World.After(RetryInterval, "operator", AddLost);
    }

    protected override void OnEvent(SimulatedNode node, object notification)
    {
        switch (notification)
        {
            case SmrRoleChanged role:
                _roles[node.Name] = role;
                break;
            case SmrMembershipChanged changed when node.Name == _lost && !_isUnknownMember:
                if (changed.Members.Count == group.Members.Count && changed.Members.All(member => member.Kind == MemberKinds.Voter))
                    (_lost, _nextLoss) = (null, World.Now + DelayAfterLoss);
                break;
            case SurvivorReport { Stage: SurvivorStage.Running, CanRepair: true, Configuration: { Intent: null } members } report
                when node.Name == Corrupted && members.Find(report.Self.Identity) is not null:
                (Corrupted, _nextLoss) = (null, World.Now + DelayAfterLoss);
                break;
            case SmrReplicaRecovered when node.Name == _lost:
                _isUnknownMember = false;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.NotAMember } when node.Name == _lost:
                _isUnknownMember = true;
                break;
            default:
                base.OnEvent(node, notification);
                break;
        }
    }
}
