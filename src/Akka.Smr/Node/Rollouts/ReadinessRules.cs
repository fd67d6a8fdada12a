using Akka.Smr.Model.Health;
using Akka.Smr.Runtime;

namespace Akka.Smr.Node.Rollouts;

/// <summary>The kinds of <see cref="ReadinessVerdict"/>.</summary>
[ExtensionApi]
internal enum ReadinessStep
{
    /// <summary>The node is not ready.</summary>
    Wait,

    /// <summary>The group needs further nodes, which an orchestrator may start only once this one is ready.</summary>
    Excused,

    /// <summary>An old node may stop. The ordinary readiness checks apply from now on.</summary>
    Passed,
}

/// <summary>The result of <see cref="ReadinessRules.Decide"/>.</summary>
/// <param name="Step">The decision.</param>
/// <param name="Reason">Names what is awaited; null if the node has passed.</param>
[ExtensionApi]
internal sealed record ReadinessVerdict(ReadinessStep Step, string? Reason = null)
{
    public static ReadinessVerdict Passed { get; } = new(ReadinessStep.Passed);
}

/// <summary>
/// Decides when a new node of a group or region that follows the cluster first becomes ready. An orchestrator then stops an old node, so
/// every group must have all its voters. The node waits only for what the running nodes can achieve. It is a pure function.
/// </summary>
internal static class ReadinessRules
{
    /// <summary>
    /// The time after which a node stops waiting for a repair that it cannot help with. A release that repairs the group could otherwise
    /// never be deployed. It is half of the time that Kubernetes gives a rollout for each step by default.
    /// </summary>
    public static readonly TimeSpan MaxIdleWait = TimeSpan.FromMinutes(5);

    // The smallest group that keeps its majority without one voter.
    private const int TolerantSize = 3;

    // By default, Kubernetes takes a pod for ready until three probes have failed, which are 10 s apart.
    private const int ProbesUntilUnready = 3;

    public static ReadinessVerdict Decide(ReadinessFacts facts)
    {
        if (FindDelay(facts) is { } delay)
            return new(ReadinessStep.Wait, delay);

        // This node replaces no outdated member, so a rollout that has skipped a release must stop none.
        var outdated = facts.Groups.SelectMany(static group => group.Statuses).Where(FeatureLevels.IsOutdated)
            .Select(static status => status.Node).Distinct().Order(StringComparer.Ordinal).ToList();
        if (outdated.Count > 0)
            return new(ReadinessStep.Wait, FeatureLevels.DescribeOutdated(string.Join(", ", outdated)));
        var leaderless = facts.Groups.Where(static group => !group.Statuses.Any(RoleNames.IsLeader)).ToList();
        if (leaderless.Count > 0 || facts.AwaitsPlan)
            return DecideWithoutLeader(facts, leaderless);

        // The orchestrator has already acted on this node's readiness.
        if (facts.WasExcused)
            return ReadinessVerdict.Passed;

        // The failed node may have this node's release. The orchestrator stops a good node for each new one that it takes for ready.
        if (ShowsFailure(facts) && facts.FailureSeenFor < ProbesUntilUnready * facts.ReadyAfter)
            return new(ReadinessStep.Wait, "A replica has failed on another node. This new node waits until a rollout has noticed that.");
        var failed = facts.Groups.SelectMany(FailedVotersOf).ToHashSet(StringComparer.Ordinal);
        return facts.Groups.Select(group => FindShortage(facts, group, failed)).OfType<string>().FirstOrDefault() is { } shortage
            ? new(ReadinessStep.Wait, $"{shortage} This new node is not ready until that ends, so that a rollout stops no further node.")
            : ReadinessVerdict.Passed;
    }

    /// <summary>Returns true if another node is not ready because a replica has diverged or stopped there.</summary>
    public static bool ShowsFailure(ReadinessFacts facts) => facts.HasFailedNode || facts.Groups.SelectMany(FailedVotersOf).Any();

    /// <summary>Returns true if a holder may release its slot by choice: no rollout shows, and all voters are current.</summary>
    public static bool MayLoseVoter(ReadinessFacts facts) =>
        facts is { AreNodesSteady: true, HasFailedNode: false, AwaitsPlan: false } && facts.Groups.All(MayLoseVoter);

    /// <summary>Returns the reason to wait that needs no survey. The previous node may not have begun to leave yet.</summary>
    public static string? FindDelay(ReadinessFacts facts) =>
        facts.UpFor is null ? $"This node is not up in the Akka cluster yet, which {facts.Name} follows."
        : facts.UpFor < facts.ReadyAfter
            ? FormattableString.Invariant(
                $"{facts.Name} waits until this new node has been up in the cluster for ready-after, {facts.ReadyAfter.TotalSeconds} s.")
        : null;

    /// <summary>
    /// A node with an empty folder is never excused from an existing group, because the next node to stop may have the only copy.
    /// </summary>
    private static ReadinessVerdict DecideWithoutLeader(ReadinessFacts facts, List<SurveyedGroup> leaderless)
    {
        var statuses = leaderless.SelectMany(static group => group.Statuses);
        if (statuses.FirstOrDefault(static status => status.Fault is not null && !Smr.IsSpare(status)) is { } faulty)
            return new(ReadinessStep.Wait, $"{faulty.Group} has no leader. {faulty.Node} reports: {faulty.WithoutQuotations().Fault}");
        var lacksNodes = facts.Hosts < facts.Size;
        var count = lacksNodes ? $" It waits for further nodes: {facts.Hosts} of {facts.Size} are up and run it." : "";
        var state = leaderless is [var first, ..] ? $"{first.Name} has no leader." : $"This node has no plan of {facts.Name} yet.";
        if (facts is { IsNew: true, HasNodesWithoutIt: true })
            return new(ReadinessStep.Excused, $"{facts.Name} is new, and starts when the nodes with its role run a release that has it.");
        var isExcused = facts.WasExcused || (lacksNodes && (facts.IsNew || facts.HasStorage));
        return new(isExcused ? ReadinessStep.Excused : ReadinessStep.Wait, state + count);
    }

    private static bool MayLoseVoter(SurveyedGroup group)
    {
        var seen = Observe(group);
        var problems = new MemberProblems(seen);
        var isFull = seen.Leader is { IntendedMembers.Count: 0 } && problems.Members.Count >= Math.Max(TolerantSize, group.Size);
        return isFull && problems.Members.All(member => IsCurrentVoter(member, seen, problems) && problems.IsReliable(member)
            && seen.StatusOf(member) is { Following.IsLeaving: false });
    }

    private static bool IsCurrentVoter(GroupMember member, GroupObservation seen, MemberProblems problems) =>
        member.Votes() && problems.IsComplete(member) && seen.StatusOf(member) is { IsReplaying: false, IsCountingEvents: false };

    // A former holder of a slot answers under the name of its successor.
    private static GroupObservation Observe(SurveyedGroup group) =>
        new([], [.. group.Statuses.OrderByDescending(static status => status.IsHealthy)]);

    /// <summary>Returns the names of the voters that have diverged or stopped, on nodes that are not leaving yet.</summary>
    private static IEnumerable<string> FailedVotersOf(SurveyedGroup group)
    {
        var seen = Observe(group);
        return new MemberProblems(seen).Members.Where(MemberKinds.Votes).Select(seen.StatusOf).OfType<GroupStatus>()
            .Where(static status => HasFailed(status) && status.Following?.IsLeaving != true).Select(static status => status.Node);

        static bool HasFailed(GroupStatus status) => status
            is { FaultKind: ReplicaFault.Diverged or ReplicaFault.MachineFailed }
            or { Role: RoleNames.Stopped, FaultKind: not (ReplicaFault.None or ReplicaFault.NotAMember) };
    }

    private static string? FindShortage(ReadinessFacts facts, SurveyedGroup group, HashSet<string> failedNodes)
    {
        var seen = Observe(group);
        var problems = new MemberProblems(seen);
        var voters = problems.Members.Where(MemberKinds.Votes).ToList();

        // A node with a failed voter is not ready. An orchestrator keeps it until this node is ready, and then stops it before any other.
        var remaining = voters.Count(
            voter => IsCurrent(voter) && !failedNodes.Contains(voter.Name) && seen.StatusOf(voter)?.Following?.IsLeaving != true);
        if (failedNodes.Count > 0 && remaining > voters.Count / 2)
            return null;
        if (voters.Find(voter => seen.StatusOf(voter) is { Following.IsLeaving: true }) is { } leaving)
            return $"{leaving.Name} is leaving, and is still a voter of {group.Name}.";

        // While the setting is added, removed or changed, the group may not grow to this node's size.
        var answers = voters.Select(seen.StatusOf).OfType<GroupStatus>().ToList();
        var size = answers.Select(static status => status.Following?.Size).Append(facts.Size).Min()!.Value;
        var target = Math.Min(group.Size, answers.TrueForAll(static status => status.Following is not null) ? size : voters.Count);

        // The replicas of absent nodes stay in their slots, or on folders that are being restarted. Otherwise they move to the others.
        var needed = facts.HasStorage ? target - Math.Max(0, size - facts.Hosts) : Math.Min(target, facts.Hosts);
        var current = voters.Count(IsCurrent);
        if (current >= needed)
            return null;

        var isCopying = problems.Members.Any(member => !IsCurrent(member) && seen.StatusOf(member) is { FaultKind: ReplicaFault.None });
        var mayFillVacancy = answers.Count < target && !voters.Exists(voter => voter.Address == facts.Address);
        if (!isCopying && !mayFillVacancy && facts.UpFor >= facts.ReadyAfter + MaxIdleWait)
            return null;
        var causes = problems.List().Where(static problem => problem.Kind != ProblemKind.Warning).Select(static one => $" {one.Text}");
        var lacksMembers = voters.Count < target && seen.Leader?.Following is { Mode: FollowMode.Slots, IsOfRegion: false };
        var remedy = lacksMembers ? " After raising its size, add the member of each new slot with smr members add." : "";
        return $"{group.Name} has {current} of {needed} voters that are live and current.{string.Concat(causes)}{remedy}";

        bool IsCurrent(GroupMember member) => IsCurrentVoter(member, seen, problems);
    }
}
