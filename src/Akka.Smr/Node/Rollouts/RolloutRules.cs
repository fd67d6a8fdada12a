using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Membership;

namespace Akka.Smr.Node.Rollouts;

/// <summary>The stage of a group or region in a rolling update.</summary>
internal enum RolloutStage
{
    /// <summary>Nothing shows that an update keeps it from serving. If it does not serve, it has failed.</summary>
    Deployed,

    /// <summary>It is not bootstrapped yet.</summary>
    New,

    /// <summary>It has data, but cannot elect a leader, and a voter runs a release without it. It is being removed, or added again.</summary>
    Partial,
}

/// <summary>
/// Tells a group or region that a rolling update adds or removes from one that has failed. It is a pure function of the nodes' answers.
/// Silence is never evidence, and neither is the empty storage of a node that belongs to no group.
/// </summary>
/// <param name="nodes">The answers of this node and of others, by address.</param>
internal sealed class RolloutRules(IReadOnlyDictionary<string, NodeInventory> nodes)
{
    /// <summary>Earlier answers of nodes that are silent now. Only their member lists count.</summary>
    public IEnumerable<NodeInventory> Earlier { get; init; } = [];

    /// <summary>See <see cref="MembersWithoutPlugin"/>. The update that adds Akka.Smr may have stopped or restarted them since.</summary>
    public IReadOnlyCollection<string> WithoutPlugin { get; init; } = [];

    /// <summary>Returns the members' addresses of each group that this node needs of a region.</summary>
    public Func<RestoreTarget, IEnumerable<IReadOnlyList<string>>> PlannedMembersOf { get; init; } = static _ => [];

    /// <summary>Returns the groups and regions that any node has started, and that are not deployed.</summary>
    public HashSet<RestoreTarget> FindUndeployed() =>
    [
        .. nodes.Values.Concat(Earlier).SelectMany(static node => node.ListStarted()).Distinct()
            .Where(part => StageOf(part) != RolloutStage.Deployed),
    ];

    public RolloutStage StageOf(RestoreTarget part)
    {
        if (nodes.Values.Any(node => node.StateOf(part) >= PartState.Outside))
            return StageOfExisting(part);
        var lists = nodes.Values.Concat(Earlier).SelectMany(node => node.Find(part)?.Members ?? []);
        return lists.Any(listed => IsMajority(listed, member => ConfirmsNew(part, AnswerOf(member))) || IsFirst(part, listed))
            ? RolloutStage.New
            : StageOfExisting(part);
    }

    /// <summary>
    /// Returns true for a node that a group was bootstrapped without, and that was added to another group or exceeds
    /// <c>bootstrap-expect</c>. It serves as a proxy. A node that the group or its list names has lost its storage instead.
    /// </summary>
    /// <param name="part">The group.</param>
    /// <param name="address">The node.</param>
    /// <param name="hasServed">True if the result has been true since the node started.</param>
    public bool ServesAsProxy(RestoreTarget part, string address, bool hasServed = false) =>
        !part.IsRegion && nodes[address].Find(part) is { State: PartState.Outside } report
        && (hasServed || nodes[address].HasAdmittedMember || (report.MemberRole is not null && HasAllVoters(part)))
        && nodes.Values.Any(node => node.Find(part) is { HasLeader: true })
        && !ReportsWithData(part).Append(report).SelectMany(static other => other.Members).Any(members => members.Contains(address));

    /// <summary>
    /// Returns true if no list, plan or running replica names the members, and a node that may be one runs a release without the group.
    /// That node may never have had the group, so this is no reason to leave it out of a backup.
    /// </summary>
    public bool MayAwaitUnlistedMembers(RestoreTarget part)
    {
        var roles = nodes.Values.Where(node => node.ListStarted().Contains(part) && node.StateOf(part) != PartState.Proxy)
            .Select(node => node.Find(part)?.MemberRole).ToList();
        return !roles.Contains(null) && PlannedMembersOf(part).All(static members => members.Count == 0)
            && nodes.Values.Any(node => node.StateOf(part) == PartState.Absent
                && roles.Exists(role => role is "" || node.Roles?.Contains(role) == true));
    }

    /// <summary>Returns true if all voters of a group answer with their data, so that no node can be a member that has lost it.</summary>
    private bool HasAllVoters(RestoreTarget part) => ReportsWithData(part).Where(static report => report.HasLeader)
        .SelectMany(static report => report.Members)
        .Any(voters => voters.Count > 0 && voters.All(voter => AnswerOf(voter)?.StateOf(part) == PartState.Data));

    private RolloutStage StageOfExisting(RestoreTarget part) =>
        ReportsWithData(part).Any(report => LacksElectors(part, report)) || LacksPlannedGroup(part)
            ? RolloutStage.Partial
            : RolloutStage.Deployed;

    /// <summary>
    /// Returns true if a planned group of a region has no replica left that could report its voters, and at least half of its members run
    /// a release without the region. The other groups may all have their majorities.
    /// </summary>
    private bool LacksPlannedGroup(RestoreTarget part) => PlannedMembersOf(part).Any(members =>
        members.Count > 0 && !IsMajority(members, member => AnswerOf(member)?.StateOf(part) != PartState.Absent)
        && members.All(member => AnswerOf(member)?.StateOf(part) != PartState.Data));

    private static bool ConfirmsNew(RestoreTarget part, NodeInventory? node) =>
        node?.StateOf(part) is { } state && (state == PartState.Absent || (state == PartState.Empty && node.HasAdmittedMember));

    /// <summary>No node has belonged to a group before an application's first one, so a member without Akka.Smr is the evidence.</summary>
    private bool IsFirst(RestoreTarget part, IReadOnlyList<string> listed) => listed.Any(WithoutPlugin.Contains)
        && IsMajority(listed, member => WithoutPlugin.Contains(member) || AnswerOf(member)?.StateOf(part) <= PartState.Empty);

    private IEnumerable<PartReport> ReportsWithData(RestoreTarget part) =>
        nodes.Values.Select(node => node.Find(part)).OfType<PartReport>().Where(static report => report.State == PartState.Data);

    private bool LacksElectors(RestoreTarget part, PartReport report) => report.Members
        .Any(voters => voters.Any(voter => AnswerOf(voter)?.StateOf(part) == PartState.Absent)
            && voters.Count(voter => IsElector(part, AnswerOf(voter))) < QuorumSizes.ToElect(voters.Count, report.CommitQuorum));

    /// <summary>A witness without a leader does not count. Its log may be ahead, so that it votes only for the absent member.</summary>
    private static bool IsElector(RestoreTarget part, NodeInventory? node) =>
        node?.StateOf(part) == PartState.Data && node.Find(part) is not { IsWitness: true, HasLeader: false };

    private NodeInventory? AnswerOf(string member) => nodes.GetValueOrDefault(member);

    private static bool IsMajority(IReadOnlyList<string> members, Func<string, bool> counts) =>
        members.Count(counts) >= QuorumSizes.Majority(members.Count);
}
