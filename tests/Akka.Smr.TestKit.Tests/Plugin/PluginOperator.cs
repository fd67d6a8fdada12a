using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// Simulates an operator who monitors the group. A member that lost its storage is added again under the same name. A member with corrupt
/// storage is wiped first. A quarantined node is restarted.
/// </summary>
internal sealed class PluginOperator(PluginWorld plugin)
{
    // The active configuration may not be committed yet, so a second disk may be lost only once the first loss is certainly repaired.
    private static readonly TimeSpan DelayAfterLoss = TimeSpan.FromSeconds(10);

    // A corrupt record may never be read again. The disk is replaced after this time anyway.
    private static readonly TimeSpan ReplaceCorruptDiskAfter = TimeSpan.FromSeconds(5);

    private readonly SortedSet<string> _quarantined = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _toRestart = new(StringComparer.Ordinal);
    private string? _lost;
    private bool _isWiped;
    private bool _isUnknownMember;
    private TimeSpan _replaceAt;
    private TimeSpan _nextLoss;

    /// <summary>The number of times that a replica detected injected corruption.</summary>
    public int DamagesFound { get; private set; }

    /// <summary>The number of times that a process was notified of its quarantine.</summary>
    public int QuarantinesReported { get; private set; }

    /// <summary>Describes the first replica fault that indicates a bug. Null if there was none.</summary>
    public string? Violation { get; private set; }

    /// <summary>True if a disk may be lost now. A group of three tolerates only one loss at a time.</summary>
    public bool MayLoseDisk => _lost is null && plugin.World.Now >= _nextLoss;

    /// <summary>Restarts a member with an empty disk.</summary>
    public void Wipe(SimulatedNode node)
    {
        (_lost, _isWiped, _isUnknownMember) = (node.Name, true, true);
        plugin.Start(node, wiped: true);
    }

    /// <summary>Records that a member's disk was corrupted.</summary>
    public void ExpectDamage(SimulatedNode node) =>
        (_lost, _isWiped, _replaceAt) = (node.Name, false, plugin.World.Now + ReplaceCorruptDiskAfter);

    /// <summary>Records that a process was quarantined and can no longer reach all other nodes.</summary>
    public void ExpectQuarantine(SimulatedNode node) => _quarantined.Add(node.Name);

    /// <summary>Performs the pending repairs.</summary>
    public void Operate()
    {
        var world = plugin.World;
        foreach (var name in _toRestart)
            plugin.Start(world[name]);
        _toRestart.Clear();
        if (_lost is null)
            return;
        if (!_isWiped)
        {
            if (world.Now >= _replaceAt)
                Wipe(world[_lost]);
            return;
        }

        foreach (var name in PluginWorld.Members.Where(name => world[name].State == NodeState.Running))
            plugin.TellReplica(name, new ChangeMembership(MembershipStep.Add, _lost, $"akka.tcp://sim@{_lost}:2552"));
    }

    /// <summary>Restarts all processes that were quarantined.</summary>
    public void EndQuarantines()
    {
        foreach (var name in _quarantined)
            plugin.Start(plugin.World[name]);
        _quarantined.Clear();
    }

    /// <summary>Handles an event from a node's event stream.</summary>
    public void OnEvent(string node, object happened)
    {
        switch (happened)
        {
            case SmrMembershipChanged changed:
                MembershipChanged(node, changed);
                break;
            case SmrReplicaRecovered when node == _lost:
                _isUnknownMember = false;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.NotAMember } when node == _lost:
                _isUnknownMember = true;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged } when plugin.World[node].Disk.IsDamaged:
                DamagesFound++;
                _replaceAt = plugin.World.Now;
                break;
            case SmrReplicaFaulted faulted when faulted.Kind
                is ReplicaFault.StorageDamaged or ReplicaFault.InvariantBroken or ReplicaFault.TwoGroups or ReplicaFault.TwoHistories:
                Violation ??= $"{node} has stopped for no reason ({faulted.Kind}): {faulted.Detail}";
                break;
            case ThisActorSystemQuarantinedEvent:
                QuarantinesReported++;
                _toRestart.Add(node);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// The wiped member counts again once a configuration lists it as a voter and no longer contains its old storage id. Until then it
    /// replays older configurations, which do not contain its new storage id.
    /// </summary>
    private void MembershipChanged(string node, SmrMembershipChanged changed)
    {
        if (!_isWiped || _isUnknownMember || node != _lost || changed.Members.Count != PluginWorld.Members.Count
            || changed.Members.Any(member => member.Kind != "voter"))
            return;
        _lost = null;
        _nextLoss = plugin.World.Now + DelayAfterLoss;
    }
}
