namespace Akka.Smr.Model.Health;

/// <summary>
/// The only definition of a group's health. The tool, the dashboard, the health checks and the metrics show its result. A member counts
/// only if it answers, has no fault, follows the leader, and the leader confirms that. Missing evidence always lowers the verdict.
/// </summary>
internal static class HealthRules
{
    private const string CannotWrite = "The group can't write.";

    private static readonly HealthProblem NoLeader = new(null, ProblemKind.NoLeader, "has no leader");

    private static readonly HealthProblem NoLease = new(
        null, ProblemKind.Warning, "lacks its site's lease",
        "Neither the third site nor the standby has renewed this site's lease, so the standby may have been promoted. Check smr site "
        + "status at both sites.");

    /// <summary>Judges a group. The result depends on nothing but the observation.</summary>
    public static GroupVerdict Judge(GroupObservation seen) =>
        seen.Statuses is [{ Validators: { } validators } own, ..] ? JudgeValidator(seen, own.Node, validators)
        : seen.Site is not (SiteRole.None or SiteRole.Primary) && seen.Members.Count > 0 ? JudgeAtOtherSite(seen)
        : ExcuseNewShard(seen, seen.Members.Count == 0 ? JudgeWithoutMembers(seen) : JudgeMembers(seen));

    /// <summary>The target of a split starts like any new group. Its source keeps the data meanwhile, so only a fault counts.</summary>
    private static GroupVerdict ExcuseNewShard(GroupObservation seen, GroupVerdict verdict)
    {
        if (seen.Placement is not { IsNew: true } placement || (placement.MayServe && verdict.Level == HealthLevel.Unavailable))
            return verdict;
        List<HealthProblem> faults = [.. verdict.Problems.Where(static problem =>
            problem is { Kind: ProblemKind.Fault or ProblemKind.Storage, State: not nameof(ReplicaFault.NotAMember) })];
        var summary = $"The shard is being prepared for a split. {TextOf(faults)}".Trim();
        return new GroupVerdict(LevelOf(faults), Math.Max(0, verdict.MayFail), verdict.Leader, summary, "", faults);
    }

    /// <summary>Validators have no leader, and a node sees only its own replica. The others' faults are among its warnings.</summary>
    private static GroupVerdict JudgeValidator(GroupObservation seen, string node, ExternalHealth validators)
    {
        const string Advice = "\"smr validators status\" shows all validators.";
        List<HealthProblem> problems = MemberProblems.OfCopy(new GroupMember(node, "", MemberKinds.Voter), seen) is { } own
            ? [own with { Member = seen.Members is [var all] ? all.Name : node }]
            : [];
        return validators.Problem is { } problem
            ? new GroupVerdict(HealthLevel.Unavailable, -1, null, "This validator cannot serve requests.", $"{problem} {Advice}", problems)
            : new GroupVerdict(LevelOf(problems), validators.MayFail, null, "This validator votes.", Advice, problems);
    }

    private static GroupVerdict JudgeWithoutMembers(GroupObservation seen)
    {
        var silent = seen.Listed.Where(node => seen.StatusOf(node) is null).Select(static node => new HealthProblem(
            node.Name, ProblemKind.Silent, "does not answer",
            $"No answer from {node.Address}. A new group waits for all listed members. Check that the node runs, that its host name "
            + "resolves, and that its port is reachable. Its release must have the group. If it has left, remove it from the list."));
        List<HealthProblem> problems =
        [
            .. seen.Statuses.DistinctBy(static status => status.Node)
                .Where(static status => (status.Fault ?? status.RestoreProgress) is not null)
                .Select(MemberProblems.OfReplica).OfType<HealthProblem>(),
            .. silent,
        ];
        var advice = problems.Count == 0
            ? "The group is bootstrapping, or this node is waiting to be added to it."
            : string.Join(' ', problems.Select(static one => one.Detail is null ? one.Text : $"{one.Member}: {one.Detail}"));
        return new GroupVerdict(HealthLevel.Unavailable, -1, null, "No members are known yet.", advice, [.. problems, NoLeader]);
    }

    /// <summary>A standby's replicas have no leader, and each can serve reads. A site in any other role serves nothing.</summary>
    private static GroupVerdict JudgeAtOtherSite(GroupObservation seen)
    {
        List<HealthProblem> problems = [.. seen.Members.Select(member => MemberProblems.OfCopy(member, seen)).OfType<HealthProblem>()];
        var margin = seen.Members.ElectionMargin(sizes: null, member => seen.StatusOf(member)?.AppliesEntries() == true);
        if (seen.Site != SiteRole.Standby)
        {
            return new GroupVerdict(
                HealthLevel.Unavailable, Math.Min(margin, -1), seen.Leader?.Node, "This site takes no commands.", "", problems);
        }

        return seen.Members.Any(member => seen.StatusOf(member)?.AppliesEntries() == true)
            ? new GroupVerdict(LevelOf(problems), margin, null, $"Follows the primary. {TextOf(problems)}".Trim(), "", problems)
            : new GroupVerdict(HealthLevel.Unavailable, margin, null, "No replica follows the primary.", "", problems);
    }

    private static GroupVerdict JudgeMembers(GroupObservation seen)
    {
        var rules = new MemberProblems(seen);
        var members = rules.Members;
        List<HealthProblem> problems = [.. rules.List()];
        if (rules.Leader is not { } leader)
            return Unavailable(seen, rules, [.. problems, NoLeader]);

        // A leader that does not answer may be gone, so the others must be able to replace it.
        var storing = seen.Leader is null
            ? members.ElectionMargin(seen.Newest, rules.Stores)
            : members.CommitMargin(seen.Leader, rules.Stores);
        if (seen.Leader?.AppliesEntries() == false || storing < 0)
            return Unavailable(seen, rules, problems);
        if (seen.Newest is { LacksSiteLease: true })
            return new GroupVerdict(HealthLevel.Unavailable, -1, leader, CannotWrite, NoLease.Detail!, [.. problems, NoLease]);
        if (seen.Leader?.Storage?.Disk == SmrDiskCondition.Full
            || members.CommitMargin(seen.Newest, one => rules.Stores(one) && rules.HasSpace(one)) < 0)
            return new GroupVerdict(HealthLevel.Unavailable, -1, leader, CannotWrite, $"{TextOf(problems)} Reads still work.", problems);

        if (seen.Placement is { } placement && problems.Count == 0
            && members.Count(member => member.Votes() && rules.IsComplete(member)) < placement.TargetSize)
            problems.Add(new HealthProblem(null, ProblemKind.TooFewReplicas, "has too few replicas"));
        else if (FindMissingCopies(seen, rules, hasOtherProblems: problems.Count > 0) is { } missing)
            problems.Add(missing);
        var mayFail = IsToleranceKnown(seen, members) ? Math.Max(0, members.ElectionMargin(seen.Newest, rules.IsReliable)) : 0;
        var rest = problems.Count > 0 ? TextOf(problems)
            : members.Count > 1 && !rules.HasPlannedChange ? "All members are up to date." : "";
        var advice = mayFail switch
        {
            0 when members.Count(MemberKinds.Votes) == 1 => "The group has only one voter and stops if it fails.",
            0 when IsCheckingLinks(seen) => "The followers are still checking whether they can reach each other.",
            0 when seen.Leader is { ElectionQuorum: > 0 and var electors } && members.CommitMargin(seen.Leader, rules.IsReliable) > 0 =>
                $"A failure of {leader} would stop its writes, because an election needs {electors} voters.",
            0 => "One more failure would stop its writes.",
            _ => $"{(mayFail == 1 ? "One more member" : $"{mayFail} more members")} may fail without stopping writes.",
        };
        return new GroupVerdict(LevelOf(problems), mayFail, leader, $"{leader} leads. {rest}".Trim(), advice, problems);
    }

    /// <summary>A group that follows the cluster shrinks when its nodes leave, and its remaining members may all be well.</summary>
    private static HealthProblem? FindMissingCopies(GroupObservation seen, MemberProblems rules, bool hasOtherProblems)
    {
        if (seen.Leader?.Following is not { IsOfRegion: false, Size: var size } following)
            return null;
        var copies = rules.Members.Count(member => member.Votes() && (hasOtherProblems || rules.IsComplete(member)));
        var remedy = following.Move
            ?? (following.Spares.Count > 0 ? "A spare is about to take a copy." : "Start another node, which takes a copy.");
        return copies < size ? new HealthProblem(null, ProblemKind.TooFewReplicas, $"is down to {copies} of {size} copies", remedy) : null;
    }

    /// <summary>Returns false if even one failure might stop writes, however many voters are reliable.</summary>
    private static bool IsToleranceKnown(GroupObservation seen, IReadOnlyList<GroupMember> members)
    {
        // Only the leader knows whose acknowledgements arrive.
        if (seen.Leader is not { } leader || IsCheckingLinks(seen))
            return false;

        // Version 1.1.0 does not report in which half of a change a witness votes.
        if (leader.IntendedMembers.Count > 0 && members.Any(static member => member.IsWitness() && member.WitnessVote is null))
            return false;

        // Such a voter can win the next election, and then applies no command.
        return !members.Any(member => member.Votes() && seen.StatusOf(member) switch
        {
            { FaultKind: ReplicaFault.HandlerStuck } stuck => stuck.IsReplaying || !stuck.AppliesEntries(),
            var other => other is { IsReplaying: true, FaultKind: ReplicaFault.None },
        });
    }

    /// <summary>A broken link leaves both its followers without an answer. One alone may just be waiting for a node that is down.</summary>
    private static bool IsCheckingLinks(GroupObservation seen) => seen.Statuses.Count(static status => status.IsCheckingLinks) > 1;

    private static GroupVerdict Unavailable(GroupObservation seen, MemberProblems rules, List<HealthProblem> problems)
    {
        var voters = rules.Members.Where(MemberKinds.Votes).ToList();
        var (running, size) = seen.Leader?.AppliesEntries() == true
            ? (rules.Members.CommitMargin(seen.Newest, IsRunning), seen.Newest?.CommitQuorum)
            : (rules.Members.ElectionMargin(seen.Newest, IsRunning), seen.Newest?.ElectionQuorum);
        var needed = size > 0 ? $"{size} voters" : "a majority";
        var missing = voters.Where(member => !IsRunning(member)).ToList();
        var (summary, advice) =
            running < 0 ? (CannotWrite, $"It needs {needed}, but only {voters.Count - missing.Count} of {voters.Count} voters can vote. "
                + $"{Remedy()} Local reads still work.")
            : seen.Leader?.AppliesEntries() == false || !voters.Exists(member => seen.StatusOf(member)?.AppliesEntries() == true)
                ? (CannotWrite, "A majority is running, but no member with a working state machine leads. See their faults.")
            : rules.Leader is null && missing.Count > 0 && LogEndOf(witnesses: true) > LogEndOf(witnesses: false)
                ? (CannotWrite, $"A witness has a longer log than all running members with data. {Remedy()}")
            : rules.Leader is null ? ("There is no leader at the moment.", "An election takes a second or two. Commands wait for it.")
            : (CannotWrite, $"Too few members store the entries of {rules.Leader}. {TextOf(problems)}");
        return new GroupVerdict(HealthLevel.Unavailable, Math.Min(running, -1), rules.Leader, summary, advice, problems);

        // A restart does not repair most faults, and it makes a member forget that its storage has lost writes.
        string Remedy()
        {
            var faulty = missing.FindAll(member => seen.StatusOf(member) is { } status
                && LivenessRules.KindOf(status.FaultKind) is { } kind && !LivenessRules.EndsByRestart(kind));
            var restart = string.Join(" or ", missing.Except(faulty).Select(static member => member.Name));
            var repair = string.Join(" or ", faulty.Select(static member => member.Name));
            return faulty.Count == 0 ? $"Restart {restart}."
                : restart.Length == 0 ? $"Repair {repair}, as the fault says."
                : $"Restart {restart}, or repair {repair}, as the fault says.";
        }

        bool IsRunning(GroupMember member) => seen.StatusOf(member) is { } status && (status.Replicates() || status.IsLeader());

        long? LogEndOf(bool witnesses) =>
            voters.Where(member => member.IsWitness() == witnesses && IsRunning(member)).Max(member => seen.StatusOf(member)?.LastLogIndex);
    }

    private static HealthLevel LevelOf(List<HealthProblem> problems) => problems.Count == 0 ? HealthLevel.Healthy : HealthLevel.Degraded;

    private static string TextOf(List<HealthProblem> problems) => string.Join(' ', problems.Select(static problem => problem.Text));
}
