using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Replicas.Disks;

/// <summary>
/// Keeps a leader informed of the members that have run out of one resource. A full follower sends its status to the leader, which then
/// asks for it until the follower has room again.
/// </summary>
internal sealed class FullMembers(IReplicaIncarnation incarnation)
{
    /// <summary>The interval at which a guard must check while it refuses commands, because no writes drive it then.</summary>
    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = incarnation.Host;

    // On the leader: the warnings of the full members.
    private readonly SortedDictionary<string, string> _warnings = new(StringComparer.Ordinal);
    private TimeSpan _reportAt;

    private RaftReplica Core => incarnation.Core;

    private Member[] Members => Core.Configuration?.Members.ToArray() ?? [];

    /// <summary>Records a member's warning; null if it has room.</summary>
    public void Record(string member, string? warning)
    {
        if (warning is null)
            _warnings.Remove(member);
        else
            _warnings[member] = warning;
    }

    public void Clear() => _warnings.Clear();

    /// <summary>Sends or requests the reports that are due.</summary>
    /// <param name="isFull">True if this member is full.</param>
    public void ExchangeReports(bool isFull)
    {
        if ((!isFull && _warnings.Count == 0) || _host.Clock < _reportAt)
            return;
        _reportAt = _host.Clock + (ReportInterval / 2);
        if (incarnation is { Role: RoleKind.Leader, HasEnded: false })
        {
            foreach (var member in Members.Where(member => _warnings.ContainsKey(MemberNames.NameOf(member))))
                _host.Peers.Tell(member.Identity, GetStatus.Instance, _host.Me);
        }
        else if (Core.Leader != Identity.None && _host.Peers.ReplicaOf(Core.Leader) is { } leader)
        {
            _host.Me.Tell(GetStatus.Instance, leader);
        }
    }

    /// <summary>Returns the warning of a full member without which no command could commit; null if there is none.</summary>
    public string? FindNeeded()
    {
        if (_warnings.Count == 0)
            return null;
        var members = StatusReports.Of(Core.Configuration!);
        var withRoom = Members.Where(member => member.Identity == incarnation.Self || Core.IsAsleep || Core.IsLive(member.Identity))
            .Select(MemberNames.NameOf).Except(_warnings.Keys).ToList();
        return Core.Configuration!.CanCommit(member => withRoom.Contains(MemberNames.NameOf(member)))
            ? null
            : members.Where(MemberKinds.Votes).Select(member => _warnings.GetValueOrDefault(member.Name)).OfType<string>().FirstOrDefault();
    }
}
