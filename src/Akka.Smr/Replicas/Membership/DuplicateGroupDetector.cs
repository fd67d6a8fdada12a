using Akka.Actor;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;

namespace Akka.Smr.Replicas.Membership;

/// <summary>
/// Two groups under one name. Where the cluster says who founds a group, two parts of it that did not see each other have each founded
/// one; when they meet, each may have acknowledged commands, and nobody can decide between them but an operator. So both stop.
/// </summary>
internal sealed class DuplicateGroupDetector(ReplicaContext host, Action<string> stop)
{
    private readonly DuplicateGroupProbeSchedule _encounters = new(host.Settings.IntroductionInterval, host.Settings.EncounterInterval);
    private IReadOnlyList<Address> _upNodes = [];

    /// <summary>The cluster says which nodes are up; members hear each other anyway, and everybody else is asked.</summary>
    public void NodesKnown(ClusterNodesKnown known, Raft.Membership.Configuration? configuration)
    {
        _upNodes = known.Up;
        if (configuration is not null)
            WatchOut(configuration);
    }

    public void WatchOut(Raft.Membership.Configuration configuration)
    {
        if (_upNodes.Count == 0)
            return;
        var members = configuration.Members.ToArray().Select(MemberNames.AddressOf).Append(host.Address).ToList();
        _encounters.Know(_upNodes.Where(node => !members.Contains(node.ToString())), host.Clock);
        LookAroundWhenDue();
    }

    /// <summary>Asks whose turn it is which group lives there.</summary>
    public void LookAround(GroupId own)
    {
        var due = _encounters.TakeDue(host.Clock);
        LookAroundWhenDue();
        if (own == default)
            return;
        foreach (var address in due)
            host.Book.RefAt(address).Tell(new GetGroupId(host.Settings.Name, own, host.Settings.NodeName), host.Me);
    }

    public void Answer(GetGroupId question, GroupId own)
    {
        host.Sender.Tell(new GroupIdResponse(host.Settings.Name, own, host.Settings.NodeName), host.Me);
        Meet(question.Group, question.Member, own);
    }

    /// <summary>A node has said to which group its member belongs. Only nodes of this cluster are believed, for what they say may stop this one.</summary>
    public void Meet(GroupId theirs, string member, GroupId own)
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
            _encounters.Agreed(address, host.Clock);
            host.Book.List(member, address);
        }
        else
        {
            Stop(member, address.ToString(), theirs, own);
        }
    }

    /// <summary>Nobody but an operator can say which of the two is to live.</summary>
    public void Stop(string? member, string? address, GroupId theirs, GroupId own) => stop(
        $"Member {member} at {address} belongs to group {theirs}, this one, {host.Settings.NodeName} at {host.Address}, to {own}: two groups were founded under the name {host.Settings.Name}, and both may have acknowledged commands. Choose one; stop the nodes of the other, wipe their disks, and add them to the one that was chosen.");

    private void LookAroundWhenDue()
    {
        var look = ReplicaSignals.LookAround.Instance;
        if (_encounters.NextDue is { } due)
            host.Timers.StartSingleTimer(look, look, due - host.Clock);
        else
            host.Timers.Cancel(look);
    }
}
