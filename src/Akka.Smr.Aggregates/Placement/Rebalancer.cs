using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Chooses the next replica move. In order of priority, it restores missing replicas, separates members into different zones, and balances
/// load. Each move improves the plan, so rebalancing terminates and a balanced plan stays unchanged.
/// </summary>
internal sealed class Rebalancer
{
    private const int FewestToSurviveALoss = 3;

    private readonly RegionPlan _plan;
    private readonly Dictionary<string, RegionNode> _nodes;
    private readonly Dictionary<string, NodeLiveness> _presence;
    private readonly List<RegionNode> _takers;

    // The number of replicas that each node has or is about to have.
    private readonly Dictionary<string, int> _load;

    private Rebalancer(RegionPlan plan, Func<RegionNode, NodeLiveness> presence)
    {
        _plan = plan;
        _nodes = plan.Nodes.ToDictionary(static node => node.Name, StringComparer.Ordinal);
        _presence = plan.Nodes.ToDictionary(static node => node.Name, presence, StringComparer.Ordinal);
        _takers = [.. plan.Nodes.Where(node => _presence[node.Name] == NodeLiveness.Here)];
        _load = plan.Nodes.ToDictionary(static node => node.Name, static _ => 0, StringComparer.Ordinal);
        foreach (var node in plan.Groups.SelectMany(Members))
            _load[node.Name]++;
    }

    /// <summary>Returns the next move; null if none is needed or possible.</summary>
    /// <param name="plan">A plan with shards. Groups with a move in progress are skipped.</param>
    /// <param name="presence">Returns the liveness of a node.</param>
    public static Move? Of(RegionPlan plan, Func<RegionNode, NodeLiveness> presence)
    {
        var next = new Rebalancer(plan, presence);
        return next.Replace() ?? next.Grow() ?? next.Separate() ?? next.Spread();
    }

    /// <summary>
    /// Finds a dismissed member of a group that has more members than it needs, such as group 0 when five nodes bootstrapped it. Returns
    /// null if there is none, or if the remaining members would lack a live majority.
    /// </summary>
    public static (RegionGroup Group, string Member)? Spare(RegionPlan plan, Func<RegionNode, NodeLiveness> presence) => (
        from @group in plan.Groups
        where !@group.IsMoving && @group.Members.Count > Math.Max(plan.Replicas, FewestToSurviveALoss) && CanGoOn(plan, @group, presence)
        from member in @group.Members
        where plan.Find(member) is { IsLeaving: true } && CanGoOn(plan, @group with { Members = [.. @group.Members.Where(other => other != member)] }, presence)
        select ((RegionGroup, string)?)(@group, member)).FirstOrDefault();

    /// <summary>Returns true if a majority of a group's members is live.</summary>
    public static bool CanGoOn(RegionPlan plan, RegionGroup group, Func<RegionNode, NodeLiveness> presence) =>
        group.Members.Count(member => plan.Find(member) is { } node && Answers(presence(node))) > group.Members.Count / 2;

    /// <summary>
    /// Returns true if a group keeps a live majority at every step of adding one member and removing another. The new member does not count
    /// until it has caught up; after that, all members count.
    /// </summary>
    public static bool KeepsMajority(int members, int here, bool isLosingOneThatIsHere)
    {
        var before = here > members / 2;
        var between = here + 1 > (members + 1) / 2;
        return before && between && (isLosingOneThatIsHere ? here : here + 1) > members / 2;
    }

    private IEnumerable<RegionNode> Members(RegionGroup group) =>
        group.Members.Where(name => name != group.Leaving).Append(group.Joining).Select(name => name is null ? null : _nodes.GetValueOrDefault(name)).OfType<RegionNode>();

    private Move? Replace() => (
        from leaver in new[] { NodeLiveness.Gone, NodeLiveness.Leaving }
        from @group in _plan.Groups
        where !@group.IsMoving
        from member in @group.Members
        where PresenceOf(member) == leaver
        select TryReplace(@group, member)).FirstOrDefault(static move => move is not null);

    private Move? TryReplace(RegionGroup group, string member) =>
        Taker(group, without: member) is { } taker && IsSafe(group, member) ? new Move(group.Number, taker.Name, member) : null;

    private Move? Grow() => (
        from @group in _plan.Groups
        where !@group.IsMoving && @group.Members.Count < _plan.Replicas && IsSafe(@group, goes: null)
        let taker = Taker(@group, without: null)
        where taker is not null
        select new Move(@group.Number, taker.Name, null)).FirstOrDefault();

    /// <summary>Finds a move for a group that has two members in one zone and none in another.</summary>
    private Move? Separate()
    {
        foreach (var group in _plan.Groups.Where(group => !group.IsMoving && AreAllHere(group)))
        {
            var members = Members(group).ToList();
            var crowded = members.Where(member => members.Exists(other => other != member && Zones.AreSame(other, member))).MaxBy(member => _load[member.Name]);
            if (crowded is null)
                continue;
            var taker = Taker(group, without: crowded.Name);
            if (taker is not null && Zones.Crowding([.. members.Where(member => member != crowded), taker]) < Zones.Crowding(members))
                return new Move(group.Number, taker.Name, crowded.Name);
        }

        return null;
    }

    /// <summary>
    /// Finds a move from the node with the most replicas to the node with the fewest, if that reduces the difference. The coordinator group
    /// is never moved for this.
    /// </summary>
    private Move? Spread() => (
        from giver in _takers.OrderByDescending(node => _load[node.Name])
        from taker in _takers.OrderBy(node => _load[node.Name])
        where _load[giver.Name] - _load[taker.Name] > 1
        from @group in _plan.Groups
        where @group.Number > 0 && !@group.IsMoving && @group.Members.Contains(giver.Name) && !@group.Members.Contains(taker.Name) && AreAllHere(@group)
        let members = Members(@group).ToList()
        where Zones.Crowding([.. members.Where(member => member != giver), taker]) <= Zones.Crowding(members)
        select new Move(@group.Number, taker.Name, giver.Name)).FirstOrDefault();

    /// <summary>Chooses the new member: the least loaded node, preferably in a zone that has no other member.</summary>
    private RegionNode? Taker(RegionGroup group, string? without)
    {
        var stay = Members(group).Where(member => member.Name != without).ToList();
        return _takers
            .Where(node => !group.Members.Contains(node.Name))
            .MinBy(node => (stay.Exists(member => Zones.AreSame(member, node)), _load[node.Name]));
    }

    private bool IsSafe(RegionGroup group, string? goes) =>
        KeepsMajority(group.Members.Count, group.Members.Count(member => Answers(PresenceOf(member))), goes is not null && Answers(PresenceOf(goes)));

    private bool AreAllHere(RegionGroup group) => group.Members.All(member => PresenceOf(member) == NodeLiveness.Here);

    private NodeLiveness PresenceOf(string member) => _presence.GetValueOrDefault(member, NodeLiveness.Gone);

    private static bool Answers(NodeLiveness presence) => presence is NodeLiveness.Here or NodeLiveness.Leaving;
}
