using Akka.Smr.Model;

namespace Akka.Smr.Replicas.Moves;

/// <summary>
/// Decides how the members of a group follow the cluster. These are pure functions of what the leader knows. Each step is one change of the
/// Raft configuration, so outdated knowledge can cost a copy or availability, but no committed entry.
/// </summary>
internal static class MembershipRules
{
    /// <summary>Returns the next step; null to wait.</summary>
    /// <param name="nodes">The members and the spares, from the oldest node to the newest.</param>
    /// <param name="size">The number of voters that the group is to have.</param>
    /// <param name="isChanging">True while a change is uncommitted.</param>
    public static MoveStep? Decide(IReadOnlyList<MoveNode> nodes, int size, bool isChanging)
    {
        var voters = With(nodes, MoveRole.Voter);
        if (isChanging || !HasLiveMajority(voters))
            return null;
        var learners = With(nodes, MoveRole.Learner);
        var lacksVoters = voters.Count(static voter => voter.IsKept) < size;
        if (learners.Find(learner => !learner.IsAvailable || !lacksVoters) is { } useless)
            return new MoveStep(MoveKind.Remove, useless);

        // A configuration with the maximum of voters must make room first.
        var caughtUp = learners.Find(static learner => learner.HasCaughtUp);
        var isFull = voters.Count >= Raft.Membership.Configuration.MaxVoters;
        var spare = ChooseSpare(nodes, voters);
        var surplus = voters.Count > size || (isFull && caughtUp is not null) ? ChooseSurplus(voters) : null;
        if ((surplus ?? FindSuperseded(nodes, voters)) is { } removed)
            return new MoveStep(MoveKind.Remove, removed);
        if (RemoveLeaver(voters, hasReplacement: learners.Count > 0 || spare is not null) is { } shrink)
            return shrink;
        if (caughtUp is not null && !isFull)
            return new MoveStep(MoveKind.Promote, caughtUp);
        return lacksVoters && learners.Count == 0 && spare is not null ? new MoveStep(MoveKind.AddLearner, spare) : null;
    }

    /// <summary>Returns true if a leaving voter can expect its removal. It cannot if the whole cluster stops.</summary>
    public static bool CanReplaceLeavers(IReadOnlyList<MoveNode> nodes) =>
        HasLiveMajority(With(nodes, MoveRole.Voter)) && nodes.Any(static node => node.IsAvailable);

    private static List<MoveNode> With(IReadOnlyList<MoveNode> nodes, MoveRole role) => [.. nodes.Where(node => node.Role == role)];

    private static bool HasLiveMajority(List<MoveNode> voters) => voters.Count(static voter => voter.IsLive) > voters.Count / 2;

    private static bool KeepsLiveMajority(List<MoveNode> voters, MoveNode removed) =>
        HasLiveMajority(voters.FindAll(voter => !ReferenceEquals(voter, removed)));

    private static int KeptIn(string zone, List<MoveNode> voters) => voters.Count(voter => voter.IsKept && voter.Zone == zone);

    /// <summary>Prefers the zone with the fewest voters, and then the newest node, which a rollout stops last.</summary>
    private static MoveNode? ChooseSpare(IReadOnlyList<MoveNode> nodes, List<MoveNode> voters) => With(nodes, MoveRole.Spare)
        .Where(spare => spare.IsAvailable && !voters.Exists(voter => voter.Name == spare.Name))
        .OrderByDescending(spare => KeptIn(spare.Zone, voters)).LastOrDefault();

    /// <summary>If the first choice must stay for its events, no better voter is removed in its place.</summary>
    private static MoveNode? ChooseSurplus(List<MoveNode> voters)
    {
        var worst = voters.OrderBy(static voter => voter.Contact == Contact.Lost).ThenBy(static voter => voter.IsLeaving)
            .ThenBy(static voter => !voter.IsLive).ThenBy(voter => KeptIn(voter.Zone, voters)).ThenBy(static voter => !voter.IsLeader)
            .Last();
        return worst.CanRemove && KeepsLiveMajority(voters, worst) ? worst : null;
    }

    /// <summary>Finds a silent voter whose name a node with other storage has taken. A configuration has each name once.</summary>
    private static MoveNode? FindSuperseded(IReadOnlyList<MoveNode> nodes, List<MoveNode> voters) => voters.Find(voter =>
        voter is { IsLive: false, CanRemove: true }
        && nodes.Any(spare => spare is { Role: MoveRole.Spare, IsAvailable: true } && spare.Name == voter.Name));

    /// <summary>
    /// Removes a leaving voter without a replacement. That copies nothing, and keeps the majority from stopping with the node. At the
    /// last moment, keeping the voter would not save its events.
    /// </summary>
    private static MoveStep? RemoveLeaver(List<MoveNode> voters, bool hasReplacement)
    {
        var due = hasReplacement ? DepartureStage.Urgent : DepartureStage.Waiting;
        var leaver = voters.Where(voter => voter.Departure >= due).OrderBy(static voter => voter.Departure)
            .ThenBy(static voter => !voter.IsLeader).LastOrDefault();
        if (leaver is null || !voters.Exists(static voter => voter.IsAvailable))
            return null;
        var silent = KeepsLiveMajority(voters, leaver) ? null : voters.Find(static voter => !voter.IsLive);
        var keepsEvents = (silent ?? leaver).CanRemove;
        return keepsEvents || leaver.Departure == DepartureStage.Urgent
            ? new MoveStep(MoveKind.Remove, leaver) { AlsoRemoved = silent }
            : null;
    }
}
