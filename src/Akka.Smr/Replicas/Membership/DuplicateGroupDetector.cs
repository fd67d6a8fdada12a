using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Detects two groups with the same name. If cluster membership determines which nodes bootstrap a group, two partitions can each create
/// one. Both may have acknowledged commands, and only an operator can choose between them, so both stop when they meet.
/// </summary>
internal sealed class DuplicateGroupDetector(ReplicaContext host, Action<string> stop)
{
    private readonly DuplicateGroupProbeSchedule _schedule = new(host.Settings.IntroductionInterval, host.Settings.EncounterInterval);
    private IReadOnlyList<Address> _upNodes = [];

    /// <summary>
    /// True if a recovery has founded this replica's group. The listed nodes that are not members are then probed too, because the old
    /// group, or the successor of another recovery, may run there without ever sending a message to this one.
    /// </summary>
    public bool IsSuccessor { get; set; }

    /// <summary>Updates the list of nodes that are up. Only non-members are probed, because members communicate anyway.</summary>
    public void OnNodesKnown(ClusterNodesKnown known, Raft.Membership.Configuration? configuration)
    {
        _upNodes = known.Up;
        if (configuration is not null)
            UpdateProbeTargets(configuration);
    }

    public void UpdateProbeTargets(Raft.Membership.Configuration configuration)
    {
        if (_upNodes.Count == 0 && !IsSuccessor)
            return;
        var members = configuration.Members.ToArray().Select(MemberNames.AddressOf).Append(host.Address).ToList();
        var listed = host.Settings.Members
            .Select(member => IsSuccessor && AddressCache.TryParse(member.Address, out var node) ? node : null);
        _schedule.SetNodes(_upNodes.Union(listed.OfType<Address>()).Where(node => !members.Contains(node.ToString())), host.Clock);
        ScheduleProbe();
    }

    /// <summary>Asks the nodes that are due which group they host.</summary>
    public void ProbeDueNodes(GroupId own)
    {
        var due = _schedule.TakeDue(host.Clock);
        ScheduleProbe();
        if (own == default)
            return;
        foreach (var address in due.Where(MayProbe))
            host.Peers.RefAt(address).Tell(new GetGroupId(host.Settings.Name, own, host.Settings.NodeName), host.Me);
    }

    public void Answer(GetGroupId request, GroupId own)
    {
        host.Sender.Tell(new GroupIdResponse(host.Settings.Name, own, host.Settings.NodeName), host.Me);
        OnPeerGroupId(request.Group, request.Member, own);
    }

    /// <summary>
    /// Handles another node's group id. Only nodes of this cluster are trusted, because their report can stop this replica.
    /// </summary>
    public void OnPeerGroupId(GroupId theirs, string member, GroupId own)
    {
        var address = host.Sender.Path.Address;
        if (!_upNodes.Contains(address) || !GroupSettingsValidator.IsMemberName(member))
        {
            host.Metrics.Drop("stranger");
            return;
        }

        if (own == default || theirs == default)
            return;
        if (theirs.Id == own.Id)
        {
            _schedule.OnSameGroup(address, host.Clock);
            host.Peers.UpdateListedAddress(member, address);
        }
        else
        {
            Stop(member, address.ToString(), theirs, own);
        }
    }

    /// <summary>Stops this replica. Only an operator can decide which of the two groups to keep.</summary>
    public void Stop(string? member, string? address, GroupId theirs, GroupId own) => stop(
        $"Member {member} at {address} belongs to group {theirs}, but this member, {host.Settings.NodeName} at {host.Address}, belongs to "
        + $"{own}: two groups were bootstrapped under the name {host.Settings.Name}, and both may have acknowledged commands. "
        + "Choose the group to keep. Stop the nodes of the other group, and copy their storage, which has the only copy of its commands. "
        + "Then wipe their disks, or only their rows in a shared database, and add them to the chosen group.");

    /// <summary>In a region, the list may come from a copied plan. A successor's probe would stop the members of its source.</summary>
    private bool MayProbe(Address address) => host.Settings.Region.Length == 0 || _upNodes.Contains(address)
        || host.Settings.Members.Select(host.Peers.ContactAddressOf).Contains(address);

    private void ScheduleProbe()
    {
        if (_schedule.NextDue is { } due)
            host.Timers.StartSingleTimer(Signal.ProbeDue, due - host.Clock);
        else
            host.Timers.Cancel(Signal.ProbeDue);
    }

    /// <summary>The message of the timer for <see cref="ProbeDueNodes"/>.</summary>
    internal enum Signal
    {
        ProbeDue,
    }
}
