using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// What moves next, if anything should: whatever restores copies goes first, then what gives members zones of their own, then what spreads the load.
/// Each move leaves less to do, so that it ends, and a plan that is as it should be stays as it is.
/// </summary>
internal sealed class Rebalancer
{
    private const int FewestToSurviveALoss = 3;

    private readonly RegionPlan _plan;
    private readonly Dictionary<string, RegionNode> _nodes;
    private readonly Dictionary<string, NodeLiveness> _presence;
    private readonly List<RegionNode> _takers;

    // How many members each node has, or is about to have.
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

    /// <summary>The next move; null if everything is where it should be, or can't get there.</summary>
    /// <param name="plan">A plan with shards. Groups on the move are let alone.</param>
    /// <param name="presence">Which nodes can be counted on.</param>
    public static Move? Of(RegionPlan plan, Func<RegionNode, NodeLiveness> presence)
    {
        var next = new Rebalancer(plan, presence);
        return next.Replace() ?? next.Grow() ?? next.Separate() ?? next.Spread();
    }

    /// <summary>
    /// A member that was dismissed, of a group that has more than it needs: as group 0 has where five nodes have founded it. Null if there is none, or the
    /// others would lack a majority that answers.
    /// </summary>
    public static (RegionGroup Group, string Member)? Spare(RegionPlan plan, Func<RegionNode, NodeLiveness> presence) => (
        from @group in plan.Groups
        where !@group.IsMoving && @group.Members.Count > Math.Max(plan.Replicas, FewestToSurviveALoss) && CanGoOn(plan, @group, presence)
        from member in @group.Members
        where plan.Find(member) is { IsLeaving: true } && CanGoOn(plan, @group with { Members = [.. @group.Members.Where(other => other != member)] }, presence)
        select ((RegionGroup, string)?)(@group, member)).FirstOrDefault();

    /// <summary>Whether a majority of a group's members answers.</summary>
    public static bool CanGoOn(RegionPlan plan, RegionGroup group, Func<RegionNode, NodeLiveness> presence) =>
        group.Members.Count(member => plan.Find(member) is { } node && Answers(presence(node))) > group.Members.Count / 2;

    /// <summary>
    /// Whether a group can take a member in and let one go, at every step with a majority that answers. While the new one catches up it counts for
    /// nothing; from then on all of them count.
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

    /// <summary>Two members in one zone, and another zone without any.</summary>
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

    /// <summary>From whoever has most to whoever has least, as long as that makes them more alike. The group that keeps the plan stays where it is.</summary>
    private Move? Spread() => (
        from giver in _takers.OrderByDescending(node => _load[node.Name])
        from taker in _takers.OrderBy(node => _load[node.Name])
        where _load[giver.Name] - _load[taker.Name] > 1
        from @group in _plan.Groups
        where @group.Number > 0 && !@group.IsMoving && @group.Members.Contains(giver.Name) && !@group.Members.Contains(taker.Name) && AreAllHere(@group)
        let members = Members(@group).ToList()
        where Zones.Crowding([.. members.Where(member => member != giver), taker]) <= Zones.Crowding(members)
        select new Move(@group.Number, taker.Name, giver.Name)).FirstOrDefault();

    /// <summary>Who is to become a member: in a zone of its own if there is one, with the least to do.</summary>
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
