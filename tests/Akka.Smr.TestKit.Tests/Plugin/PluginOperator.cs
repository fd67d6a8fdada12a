using Akka.Remote;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.TestKit.Tests.Plugin;

/// <summary>
/// What an operator does who watches the group: whoever has lost its disk is added anew, under its name; whose disk is damaged gets an
/// empty one first; who was quarantined is started anew.
/// </summary>
internal sealed class PluginOperator(PluginWorld plugin)
{
    // A configuration in force may not be committed yet: a second disk is given up only when the first loss is surely healed.
    private static readonly TimeSpan RestAfterLoss = TimeSpan.FromSeconds(10);

    // A damaged record may be one that nobody needs any more: the disk is replaced all the same.
    private static readonly TimeSpan PatienceWithDamage = TimeSpan.FromSeconds(5);

    private readonly SortedSet<string> _quarantined = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _shutOut = new(StringComparer.Ordinal);
    private string? _lost;
    private bool _isWiped;
    private bool _isStranger;
    private TimeSpan _replaceAt;
    private TimeSpan _nextLoss;

    /// <summary>How often a replica found the damage that its disk had.</summary>
    public int DamagesFound { get; private set; }

    /// <summary>How often a process heard that it was quarantined.</summary>
    public int QuarantinesHeard { get; private set; }

    /// <summary>What an operator would call a bug; null if there is nothing.</summary>
    public string? Complaint { get; private set; }

    /// <summary>Whether a disk may be lost: one at a time, for a group of three survives the loss of one.</summary>
    public bool MayLoseDisk => _lost is null && plugin.World.Now >= _nextLoss;

    /// <summary>A member gets an empty disk.</summary>
    public void Wipe(SimulatedNode node)
    {
        (_lost, _isWiped, _isStranger) = (node.Name, true, true);
        plugin.Start(node, wiped: true);
    }

    /// <summary>The disk of a member was damaged.</summary>
    public void ExpectDamage(SimulatedNode node) =>
        (_lost, _isWiped, _replaceAt) = (node.Name, false, plugin.World.Now + PatienceWithDamage);

    /// <summary>A process can't speak to all others any more.</summary>
    public void ExpectQuarantine(SimulatedNode node) => _quarantined.Add(node.Name);

    /// <summary>Does what is to be done.</summary>
    public void Operate()
    {
        var world = plugin.World;
        foreach (var name in _shutOut)
            plugin.Start(world[name]);
        _shutOut.Clear();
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

    /// <summary>Starts all processes anew that were quarantined and still run.</summary>
    public void EndQuarantines()
    {
        foreach (var name in _quarantined)
            plugin.Start(plugin.World[name]);
        _quarantined.Clear();
    }

    /// <summary>Takes note of what a node's event stream says.</summary>
    public void Hear(string node, object happened)
    {
        switch (happened)
        {
            case SmrMembershipChanged changed:
                MembershipChanged(node, changed);
                break;
            case SmrReplicaRecovered when node == _lost:
                _isStranger = false;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.NotAMember } when node == _lost:
                _isStranger = true;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged } when plugin.World[node].Disk.IsDamaged:
                DamagesFound++;
                _replaceAt = plugin.World.Now;
                break;
            case SmrReplicaFaulted { Kind: ReplicaFault.StorageDamaged or ReplicaFault.InvariantBroken or ReplicaFault.TwoGroups } faulted:
                Complaint ??= $"{node} has stopped for no reason ({faulted.Kind}): {faulted.Detail}";
                break;
            case ThisActorSystemQuarantinedEvent:
                QuarantinesHeard++;
                _shutOut.Add(node);
                break;
            default:
                break;
        }
    }

    /// <summary>
    /// The member that was wiped counts again once a configuration without its old disk knows it as a voter. Before, it reads the older
    /// ones, which don't know its new disk.
    /// </summary>
    private void MembershipChanged(string node, SmrMembershipChanged changed)
    {
        if (!_isWiped || _isStranger || node != _lost || changed.Members.Count != PluginWorld.Members.Count || changed.Members.Any(member => member.Kind != "voter"))
            return;
        _lost = null;
        _nextLoss = plugin.World.Now + RestAfterLoss;
    }
}
