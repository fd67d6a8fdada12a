using Akka.Smr.Aggregates.Plans;

namespace Akka.Smr.Aggregates.Placement;

/// <summary>
/// Chooses the next replica move. In order of priority, it restores missing replicas, separates members into different zones, and balances
/// load. Each move improves the plan, so rebalancing terminates and a balanced plan stays unchanged.
/// </summary>
internal sealed class Rebalancer
{
    private const int MinFaultTolerantMembers = 3;

    private readonly RegionPlan _plan;
    private readonly Dictionary<string, RegionNode> _nodes;
    private readonly Dictionary<string, NodeLiveness> _liveness;
    private readonly List<RegionNode> _candidates;

    // The nodes that keep a superseded replica of any group.
    private readonly HashSet<string> _keepers;

    // The number of replicas that each node has or is about to have.
    private readonly Dictionary<string, int> _load;

    private Rebalancer(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness)
    {
        _plan = plan;
        _nodes = plan.Nodes.ToDictionary(static node => node.Name, StringComparer.Ordinal);
        _liveness = plan.Nodes.ToDictionary(static node => node.Name, liveness, StringComparer.Ordinal);
        _candidates = [.. plan.Nodes.Where(node => _liveness[node.Name] == NodeLiveness.Available)];
        _keepers = [.. plan.Groups.SelectMany(static group => group.KeptOn)];
        _load = plan.Nodes.ToDictionary(static node => node.Name, static _ => 0, StringComparer.Ordinal);
        foreach (var node in plan.Groups.SelectMany(Members))
            _load[node.Name]++;
    }

    /// <summary>Returns the next move; null if none is needed or possible.</summary>
    /// <param name="plan">A plan with shards. Groups with a move in progress are skipped.</param>
    /// <param name="liveness">Returns the liveness of a node.</param>
    /// <param name="coordinators">The number of members to which group 0 grows, if the shards have fewer.</param>
    /// <param name="mayBalance">False if only missing replicas are to be restored.</param>
    public static Move? Of(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, int coordinators = 0, bool mayBalance = true)
    {
        var next = new Rebalancer(plan, liveness);
        return next.Replace() ?? next.Grow(coordinators) ?? (mayBalance ? next.SeparateZones() ?? next.BalanceLoad() : null);
    }

    /// <summary>Returns a function that finds the move which replaces a member of a group; null if none is possible.</summary>
    public static Func<RegionGroup, string, Move?> Replacements(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness) =>
        new Rebalancer(plan, liveness).TryReplace;

    /// <summary>
    /// Returns a new shard with another node in place of a member that is gone; null if it needs none, or none is available. A bootstrap
    /// waits for all members, and a move needs a leader. The shard has had no request yet, so nothing is lost.
    /// </summary>
    public static RegionGroup? ReplaceFounder(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness, RegionGroup shard)
    {
        if (shard.Number == 0 || !BootstrapRecords.AwaitsRecord(plan, shard))
            return null;
        var gone = shard.Members.FirstOrDefault(member => plan.Find(member) is { } node && liveness(node) == NodeLiveness.Gone);
        var settled = shard with { Joining = null, Leaving = null, IsLeavingEarly = false };
        return gone is not null && new Rebalancer(plan.With(settled), liveness).ChooseTarget(settled, without: gone) is { } target
            ? settled with { Members = [.. shard.Members.Where(member => member != gone), target.Name] }
            : null;
    }

    /// <summary>Returns the number of members to which a group grows.</summary>
    public static int SizeOf(RegionPlan plan, RegionGroup group, int coordinators) =>
        group.Number == 0 ? Math.Max(plan.Replicas, coordinators) : plan.Replicas;

    /// <summary>
    /// Finds a dismissed member of a group that has more members than it needs, such as group 0 when five nodes bootstrapped it. Returns
    /// null if there is none, or if the remaining members would lack a live majority.
    /// </summary>
    public static (RegionGroup Group, string Member)? FindSurplusMember(RegionPlan plan, Func<RegionNode, NodeLiveness> liveness) => (
        from @group in plan.Groups
        where !@group.IsMoving && @group.Members.Count > Math.Max(plan.Replicas, MinFaultTolerantMembers)
            && HasLiveMajority(plan, @group, liveness)
        from member in @group.Members
        where plan.Find(member) is { IsLeaving: true }
            && HasLiveMajority(plan, @group with { Members = [.. @group.Members.Where(other => other != member)] }, liveness)
        select ((RegionGroup, string)?)(@group, member)).FirstOrDefault();

    /// <summary>Returns true if a majority of a group's members is live.</summary>
    public static bool HasLiveMajority(RegionPlan plan, RegionGroup group, Func<RegionNode, NodeLiveness> liveness) =>
        group.Members.Count(member => plan.Find(member) is { } node && IsLive(liveness(node))) > group.Members.Count / 2;

    /// <summary>
    /// Returns true if a group keeps a live majority at every step of adding one member and removing another. The new member does not count
    /// until it has caught up; after that, all members count.
    /// </summary>
    public static bool KeepsMajority(int members, int live, bool removesLiveMember)
    {
        var before = live > members / 2;
        var between = live + 1 > (members + 1) / 2;
        return before && between && (removesLiveMember ? live : live + 1) > members / 2;
    }

    private IEnumerable<RegionNode> Members(RegionGroup group) =>
        group.Members.Where(name => name != group.Leaving).Append(group.Joining)
            .Select(name => name is null ? null : _nodes.GetValueOrDefault(name)).OfType<RegionNode>();

    private Move? Replace() => (
        from leaver in new[] { NodeLiveness.Gone, NodeLiveness.Leaving }
        from @group in _plan.Groups
        where !@group.IsMoving
        from member in @group.Members
        where LivenessOf(member) == leaver
        select TryReplace(@group, member)).FirstOrDefault(static move => move is not null);

    private Move? TryReplace(RegionGroup group, string member) =>
        ChooseTarget(group, without: member) is { } target && IsSafe(group, member) ? new Move(group.Number, target.Name, member) : null;

    private Move? Grow(int coordinators) => (
        from @group in _plan.Groups
        where !@group.IsMoving && @group.Members.Count < SizeOf(_plan, @group, coordinators) && IsSafe(@group, removed: null)
        let target = ChooseTarget(@group, without: null)
        where target is not null
        orderby MayRefuse(target, @group)
        select new Move(@group.Number, target.Name, null)).FirstOrDefault();

    /// <summary>Finds a move for a group that has two members in one zone and none in another.</summary>
    private Move? SeparateZones()
    {
        foreach (var group in _plan.Groups.Where(group => !group.IsMoving && AreAllAvailable(group)))
        {
            var members = Members(group).ToList();
            var crowded = members.Where(member => members.Exists(other => other != member && Zones.AreSame(other, member))).MaxBy(
                member => _load[member.Name]);
            if (crowded is null)
                continue;
            var target = ChooseTarget(group, without: crowded.Name);
            if (target is not null
                && Zones.CountZoneDuplicates([.. members.Where(member => member != crowded), target]) < Zones.CountZoneDuplicates(members))
                return new Move(group.Number, target.Name, crowded.Name);
        }

        return null;
    }

    /// <summary>
    /// Finds a move from the node with the most replicas to the node with the fewest, if that reduces the difference. The coordinator group
    /// is never moved for this.
    /// </summary>
    private Move? BalanceLoad() => (
        from source in _candidates.OrderByDescending(node => _load[node.Name])
        from target in _candidates.OrderBy(node => _load[node.Name])
        where _load[source.Name] - _load[target.Name] > 1
        from @group in _plan.Groups
        where @group.Number > 0 && !@group.IsMoving && @group.Members.Contains(source.Name) && @group.CanMoveTo(target.Name)
            && AreAllAvailable(@group)
        let members = Members(@group).ToList()
        where Zones.CountZoneDuplicates([.. members.Where(member => member != source), target]) <= Zones.CountZoneDuplicates(members)
        select new Move(@group.Number, target.Name, source.Name)).FirstOrDefault();

    /// <summary>Chooses the new member: the least loaded node, preferably in a zone that has no other member.</summary>
    private RegionNode? ChooseTarget(RegionGroup group, string? without)
    {
        var stay = Members(group).Where(member => member.Name != without).ToList();
        return _candidates
            .Where(node => group.CanMoveTo(node.Name))
            .MinBy(node => (stay.Exists(member => Zones.AreSame(member, node)), MayRefuse(node, group), _load[node.Name]));
    }

    /// <summary>A node that keeps one superseded replica probably has more, and each refusal takes seconds. So it is tried last.</summary>
    private bool MayRefuse(RegionNode node, RegionGroup group) =>
        _keepers.Contains(node.Name) && group.MembersSinceRecovery.Count > 0 && !group.MembersSinceRecovery.Contains(node.Name);

    private bool IsSafe(RegionGroup group, string? removed) =>
        KeepsMajority(
            group.Members.Count,
            group.Members.Count(member => IsLive(LivenessOf(member))),
            removed is not null && IsLive(LivenessOf(removed)));

    private bool AreAllAvailable(RegionGroup group) => group.Members.All(member => LivenessOf(member) == NodeLiveness.Available);

    private NodeLiveness LivenessOf(string member) => _liveness.GetValueOrDefault(member, NodeLiveness.Gone);

    public static bool IsLive(NodeLiveness liveness) => liveness is NodeLiveness.Available or NodeLiveness.Leaving;
}
