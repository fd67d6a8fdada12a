using Akka.Actor;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Protocol.Messages;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>What the members of a group have said of themselves, when all were asked at once.</summary>
internal sealed class MemberStatusSurvey(int asked)
{
    private const string Leading = "Leader";
    private const string Voter = "voter";

    private readonly List<GroupStatus> _said = [];
    private int _unheard = asked;

    /// <summary>Whether each has answered, or was waited for long enough.</summary>
    public bool IsOver => _unheard == 0;

    /// <summary>What the leader has said; null while none has.</summary>
    public GroupStatus? Leader => _said.Where(static status => status.Role == Leading).MaxBy(static status => status.Term);

    /// <summary>Asks each member of a group, for some may be down. The asker gets a <see cref="RequestCompleted"/> about the roll call for each.</summary>
    public static MemberStatusSurvey Begin(IActorRef group, IReadOnlyList<string> members, IActorRef asker)
    {
        var roll = new MemberStatusSurvey(members.Count);
        foreach (var address in members)
            group.SubmitAdmin(GetStatus.Instance, new ActorCompletion(asker, roll), address);
        return roll;
    }

    /// <summary>Takes an answer; null for a member that gives none.</summary>
    public void Hear(GroupStatus? status)
    {
        _unheard--;
        if (status is not null)
            _said.Add(status);
    }

    /// <summary>Whether the leader counts a node among its voters.</summary>
    public bool Votes(string node) => Voters.Contains(node);

    /// <summary>
    /// Whether the group's events are safe without a member: a majority of the other voters has them all. A new member votes as soon as it has state and log,
    /// and may fetch older events for long after that.
    /// </summary>
    public bool CanSpare(string node) => Leader is { } leader && (!Votes(node) || OthersHaveAll(node, leader));

    /// <summary>Whether the group has no member on a node, and no need of the events that one has left there.</summary>
    public bool HasDoneWithout(string node) => Leader is { } leader && leader.Members.All(member => member.Name != node) && OthersHaveAll(node, leader);

    private IEnumerable<string> Voters => (Leader?.Members ?? []).Where(static member => member.Kind == Voter).Select(static member => member.Name);

    private bool OthersHaveAll(string node, GroupStatus leader)
    {
        var staying = Voters.Where(voter => voter != node).ToList();
        return staying.Count(voter => _said.Exists(status => status.Node == voter && HasAll(status, leader))) > staying.Count / 2;
    }

    // Who lags behind the leader's log will be sent a snapshot, and does not know yet what it lacks.
    private static bool HasAll(GroupStatus status, GroupStatus leader) =>
        status is { IsHealthy: true, IsCountingEvents: false, MissingEvents: 0 } && status.AppliedIndex >= leader.FirstLogIndex - 1;
}
