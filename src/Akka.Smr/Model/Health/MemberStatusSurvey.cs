namespace Akka.Smr.Model.Health;

/// <summary>Collects the status of all members of a group, which are queried concurrently.</summary>
internal sealed class MemberStatusSurvey(int memberCount)
{
    private readonly List<GroupStatus> _statuses = [];
    private int _pendingReplies = memberCount;

    /// <summary>True when every member has replied or timed out.</summary>
    public bool IsComplete => _pendingReplies == 0;

    /// <summary>The leader's status; null until a leader has replied.</summary>
    public GroupStatus? Leader => _statuses.Where(RoleNames.IsLeader).MaxBy(static status => status.Term);

    /// <summary>Records a reply; null for a member that did not reply.</summary>
    public void Add(GroupStatus? status)
    {
        _pendingReplies--;
        if (status is not null)
            _statuses.Add(status);
    }

    /// <summary>Returns a node's status; null until it has replied.</summary>
    public GroupStatus? StatusOf(string node) => _statuses.Find(status => status.Node == node);

    /// <summary>Returns a node's address in the latest configuration that was reported; null if that has no such member.</summary>
    public string? AddressOf(string node) =>
        _statuses.MaxBy(static status => status.CommitIndex)?.Members.FirstOrDefault(member => member.Name == node)?.Address;

    /// <summary>Returns true if the leader lists the node as a voter.</summary>
    public bool IsVoter(string node) => Voters.Contains(node);

    /// <summary>
    /// Returns true if a member can be removed without losing events, because a majority of the other voters has all of them. A new member
    /// votes as soon as it has the state and the log, and may still be fetching older events long after that.
    /// </summary>
    public bool CanRemove(string node) => Leader is { } leader && (!IsVoter(node) || OthersHaveAllEvents(node, leader));

    /// <summary>Returns true if the node is not a member and the group does not need the events stored there.</summary>
    public bool IsIndependentOf(string node) =>
        Leader is { } leader && leader.Members.All(member => member.Name != node) && OthersHaveAllEvents(node, leader);

    private IEnumerable<string> Voters =>
        (Leader?.Members ?? []).Where(static member => member.Kind == MemberKinds.Voter).Select(static member => member.Name);

    private bool OthersHaveAllEvents(string node, GroupStatus leader)
    {
        var staying = Voters.Where(voter => voter != node).ToList();
        return staying.Count(voter => _statuses.Exists(status => status.Node == voter && HasAllEvents(status, leader))) > staying.Count / 2;
    }

    // A member that lags behind the start of the leader's log will receive a snapshot, and does not yet know which events it lacks.
    private static bool HasAllEvents(GroupStatus status, GroupStatus leader) =>
        status is { IsHealthy: true, IsCountingEvents: false, MissingEvents: 0 } && status.AppliedIndex >= leader.FirstLogIndex - 1;
}
