using Akka.Smr.Runtime.Platforms;

namespace Akka.Smr.Model.Health;

/// <summary>The part of <see cref="HealthRules"/> that judges single members, by their own statuses and by that of their leader.</summary>
internal sealed class MemberProblems
{
    // The smallest group that tolerates a failure.
    private const int TolerantSize = 3;

    private readonly GroupObservation _seen;
    private readonly GroupStatus? _leader;

    // The status that names the leader: its own, or else that of a follower.
    private readonly GroupStatus? _newest;

    public MemberProblems(GroupObservation seen)
    {
        (_seen, _leader) = (seen, seen.Leader);
        _newest = _leader ?? seen.Statuses
            .Where(status => status.Leader is not null && status.Replicates() && seen.Statuses.All(other => other.Node != status.Leader))
            .MaxBy(static status => status.Term);
        Leader = _leader?.Node ?? _newest?.Leader;
        Members = _leader is { Members.Count: > 0 } ? _leader.Members : seen.Members;
    }

    /// <summary>The leader's name; null if none is known. It may be a member that does not answer the observer.</summary>
    public string? Leader { get; }

    /// <summary>The current configuration.</summary>
    public IReadOnlyList<GroupMember> Members { get; }

    /// <summary>True if a member has a problem that does not count, because it is part of a planned change.</summary>
    public bool HasPlannedChange => All().Any(IsPlanned);

    /// <summary>Returns the fault of a replica, or the reason why it has not started; null if it is in service.</summary>
    public static HealthProblem? OfReplica(GroupStatus status) => status switch
    {
        { FaultKind: not ReplicaFault.None } => new(status.Node, ProblemKind.Fault, status.FaultKind.ToString(), status.Fault),
        { Fault: not null } => new(status.Node, ProblemKind.Fault, "out of service", status.Fault),
        { RestoreProgress: { } step } => new(status.Node, ProblemKind.Starting, $"is restoring ({step})"),
        { IsHealthy: false, Role: RoleNames.Stopped } => new(status.Node, ProblemKind.Silent, "has stopped"),
        { IsHealthy: false } => new(status.Node, ProblemKind.Starting, "is starting"),
        _ => null,
    };

    /// <summary>Returns the problem of a replica at a site that is not the primary; null if it has none.</summary>
    public static HealthProblem? OfCopy(GroupMember member, GroupObservation seen) =>
        seen.StatusOf(member) is { } status ? OfReplica(status) ?? OfRepair(status) ?? InService(status) : Silent(member);

    /// <summary>Lists the most urgent problem of each member, by name.</summary>
    public IEnumerable<HealthProblem> List() => All().Where(problem => !IsPlanned(problem)).Select(ExplainRestart);

    /// <summary>Returns true if the member counts towards a commit now.</summary>
    public bool Stores(GroupMember member) =>
        _seen.StatusOf(member) is { } status && status.Replicates() && OfReplication(member, status) is null;

    /// <summary>Returns true if the member also counts after the leader has failed.</summary>
    public bool IsReliable(GroupMember member) =>
        Works(member) && HasSpace(member) && _seen.StatusOf(member)?.Storage?.Repair is null && OfLinks(member) is null;

    /// <summary>Returns false if the leader rejects commands that need this member.</summary>
    public bool HasSpace(GroupMember member) => _seen.StatusOf(member)?.Storage?.Disk != SmrDiskCondition.Full;

    /// <summary>Returns true if the member works and has all events.</summary>
    public bool IsComplete(GroupMember member) => Works(member) && _seen.StatusOf(member) is { MissingEvents: 0 };

    private static HealthProblem Silent(GroupMember member) => new(member.Name, ProblemKind.Silent, "does not answer");

    private static HealthProblem? OfRepair(GroupStatus status) =>
        status.Storage?.Repair is { } repair ? new(status.Node, ProblemKind.Repairing, "is repairing its storage", repair) : null;

    private static HealthProblem? InService(GroupStatus status) =>
        status.MissingEvents > 0 ? new(status.Node, ProblemKind.FetchingEvents, $"is fetching {status.MissingEvents} events")
        : status.Storage?.Corruption is { } corruption ? new(status.Node, ProblemKind.Storage, "has corrupt data", corruption)
        : status.Storage is { DiskWarning: { } text, Disk: var disk }
            ? new(status.Node, ProblemKind.Storage, ReplicaConditions.StateOf(disk), text)
        : status.Storage?.MemoryWarning is { } shortage ? new(status.Node, ProblemKind.Storage, "is low on memory", shortage)
        : status.Warning() is { } warning ? new(status.Node, ProblemKind.Warning, "has a warning", warning)
        : null;

    private static HealthProblem? OfStateMachine(GroupStatus status) => status.IsReplaying
        ? new(
            status.Node, ProblemKind.Replaying, "is replaying its log",
            "Its state machine has not caught up with its log. If it became the leader, commands would wait for that.")
        : null;

    private IEnumerable<HealthProblem> All() => Members.UnionBy(_seen.Placement is null ? [] : _seen.Members, static member => member.Name)
        .OrderBy(static member => member.Name, StringComparer.Ordinal).Select(Of).OfType<HealthProblem>();

    private HealthProblem? Of(GroupMember member) => _seen.StatusOf(member) is { } status
        ? OfReplica(status) ?? OfRepair(status) ?? OfReplication(member, status) ?? OfStateMachine(status) ?? OfLinks(member)
            ?? InService(status) ?? OfPlatform(member, status) ?? OfCulture(member, status) ?? OfChange(member)
        : OfVacancy(member) ?? Silent(member);

    private HealthProblem? OfVacancy(GroupMember member) =>
        _newest?.Following?.Slots.FirstOrDefault(slot => slot.Member == member.Name) is { Holder: null } vacant
            ? new HealthProblem(
                member.Name, ProblemKind.Silent, "has no node",
                $"Slot {vacant.Number} is vacant, and the member's data stays in the database. Start another node, which claims it.")
            : null;

    private bool Works(GroupMember member) => Stores(member) && _seen.StatusOf(member) is { } status
        && (status.IsHealthy ? OfReplica(status) is null : status.AppliesEntries());

    /// <summary>
    /// Of two followers that cannot reach each other, the one whose name sorts last does not count, so all that count can elect a leader.
    /// A probe needs both directions, so both report a broken link. A report from one alone is about a node that has just returned.
    /// </summary>
    private HealthProblem? OfLinks(GroupMember member)
    {
        if (member.Name == Leader || !member.Votes() || _seen.StatusOf(member) is not { UnreachableMembers: [_, ..] unreachable })
            return null;
        var others = string.Join(", ", Members.Where(other =>
                unreachable.Contains(other.Name) && other.Name != Leader && string.CompareOrdinal(other.Name, member.Name) < 0
                && Works(other) && _seen.StatusOf(other)?.UnreachableMembers.Contains(member.Name) == true)
            .Select(static other => other.Name));
        return others.Length == 0 ? null : new HealthProblem(
            member.Name, ProblemKind.BrokenLink, $"cannot reach {others}",
            $"It follows the leader, but cannot reach {others}, which it needs for an election if the leader fails. Check the network and "
            + "the name resolution between these nodes, in both directions.");
    }

    /// <summary>Both sides give evidence. A quiesced leader may not have noticed an unreachable member.</summary>
    private HealthProblem? OfReplication(GroupMember member, GroupStatus status)
    {
        if (_newest is null || member.Name == Leader)
            return null;
        if (status.Leader != Leader || status.Term != _newest.Term || _leader?.UnreachableMembers.Contains(member.Name) == true)
        {
            return new HealthProblem(
                member.Name, ProblemKind.CutOff, "is cut off from the leader",
                $"It runs, but does not acknowledge the entries of the leader, {Leader}. Unless it has just started, check the network "
                + "and the name resolution between the two nodes, in both directions.");
        }

        // A witness gets entries only when a commit needs it.
        return _leader is not null && !member.IsWitness()
            && (_leader.LaggingMembers.Contains(member.Name) || status.LastLogIndex < _leader.FirstLogIndex - 1)
            ? new HealthProblem(
                member.Name, ProblemKind.CatchingUp, "is catching up",
                $"It is still receiving older entries or a snapshot from the leader, {Leader}, and helps to commit nothing until then.")
            : null;
    }

    /// <summary>Members that lack the same data compute the same results.</summary>
    private HealthProblem? OfPlatform(GroupMember member, GroupStatus status)
    {
        if (member.IsWitness() || status.MissingPlatformData is not { } missing)
            return null;
        foreach (var other in _seen.Members.Where(static other => !other.IsWitness()))
        {
            if ((missing & ~_seen.StatusOf(other)?.MissingPlatformData) is { } lacked and not PlatformData.None)
            {
                return new HealthProblem(
                    member.Name, ProblemKind.Warning, $"lacks {NodePlatform.NameOf(lacked)}, unlike {other.Name}", status.PlatformWarning);
            }
        }

        return null;
    }

    /// <summary>A witness runs no handlers, and versions before 1.2.0 report no culture.</summary>
    private HealthProblem? OfCulture(GroupMember member, GroupStatus status) =>
        !member.IsWitness() && status.Culture.Length > 0 && _leader is { Culture: { Length: > 0 } culture } && culture != status.Culture
            ? new HealthProblem(
                member.Name, ProblemKind.Warning, "has another culture than the leader",
                $"Its handlers run under the culture {status.Culture}, and those of {Leader} under {culture}. A handler that formats, "
                + "parses or sorts text without naming a culture gives different results there. Give all nodes the same culture, with "
                + "the LANG variable or CultureInfo.DefaultThreadCurrentCulture.")
            : null;

    private HealthProblem? OfChange(GroupMember member)
    {
        if (_seen.Placement is not null || _leader is not { IntendedMembers: [_, ..] intended })
            return null;
        var kind = intended.FirstOrDefault(other => other.Name == member.Name)?.Kind ?? "removed";
        return kind == member.Kind ? null : new HealthProblem(member.Name, ProblemKind.Changing, $"becomes {kind}");
    }

    private HealthProblem ExplainRestart(HealthProblem problem) => !_seen.Stopped.Contains(problem.Member) ? problem : problem.Kind switch
    {
        ProblemKind.Silent => problem with { State = "was stopped in order", IsExpected = true },
        ProblemKind.CutOff => problem with { State = "is rejoining", Detail = null, IsExpected = true },
        _ => problem,
    };

    private bool IsPlanned(HealthProblem problem) => IsPartOfMove(problem) || IsPartOfChange(problem);

    /// <summary>A new member is incomplete at first. A change of members is no problem unless it leaves too few voters.</summary>
    private bool IsPartOfChange(HealthProblem problem)
    {
        var member = Members.FirstOrDefault(one => one.Name == problem.Member);
        if (member is null || _leader is not { IntendedMembers: [_, ..] intended })
            return false;
        var keepsCopies = intended.Count(MemberKinds.Votes) >= Math.Min(TolerantSize, Members.Count(MemberKinds.Votes));
        var isJoining = member.IsLearner() && intended.Any(one => one.Name == member.Name && one.Votes());
        var awaitsFirstEntries = problem is { State: nameof(ReplicaFault.NotAMember) }
            || (problem.Kind == ProblemKind.CutOff && !_leader.UnreachableMembers.Contains(member.Name));
        return isJoining
            ? problem.IsProgress || awaitsFirstEntries
            : keepsCopies && problem.Kind == ProblemKind.Changing;
    }

    /// <summary>A replica that moves is absent or incomplete for a while. The group's size shows whether the others suffice.</summary>
    private bool IsPartOfMove(HealthProblem problem) => IsMoving(problem.Member)
        && problem is { Kind: not (ProblemKind.Fault or ProblemKind.Warning or ProblemKind.Storage) }
            or { State: nameof(ReplicaFault.NotAMember) };

    private bool IsMoving(string? name) => _seen.Placement is { } placement
        ? name == placement.Joining || name == placement.Leaving
        : _leader?.Following is { Mode: FollowMode.Moves, IsOfRegion: false } && Members.Any(member => member.Name == name
            && (member.IsLearner() || _seen.StatusOf(member) is { Following.IsLeaving: true } || OfChange(member) is not null));
}
