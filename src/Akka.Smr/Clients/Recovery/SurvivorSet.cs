using Akka.Smr.Model.Health;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Names;
using Members = Akka.Smr.Raft.Membership.Configuration;

namespace Akka.Smr.Clients.Recovery;

/// <summary>Draws the conclusions from the reports of a group's reachable replicas. It is a pure function of the reports.</summary>
internal sealed class SurvivorSet
{
    private readonly string _group;
    private readonly long? _replacedEpoch;

    // The last configuration that the source knows; empty if there is none.
    private readonly Member[] _members;

    /// <param name="group">The group's name.</param>
    /// <param name="reports">The reports.</param>
    /// <param name="cut">For a promotion, the position that the source must be able to provide.</param>
    /// <param name="replacedEpoch">For a promotion, the epoch up to which even a working group needs a successor.</param>
    public SurvivorSet(string group, IReadOnlyList<SurvivorReport> reports, CutPosition? cut = null, long? replacedEpoch = null)
    {
        (_group, All, _replacedEpoch) = (group, reports, replacedEpoch);

        // Among equal logs the choice is arbitrary, but every caller must make the same one.
        Source = reports.Where(report => report is { HasData: true, Self.IsWitness: false } && (cut is null || CanPromote(report, cut)))
            .MaxBy(static report => (Rank(report), report.Self.Id.Value, report.Self.Identity.Storage.Value));
        _members = Source?.Configuration?.Members.ToArray() ?? [];
        Participants = [.. reports.Where(report => IsUsable(report) && !IsLeftBehind(report))];
    }

    public IReadOnlyList<SurvivorReport> All { get; }

    /// <summary>The full member with the best log, which has every committed entry that any survivor has (§3.6.1); null if none.</summary>
    public SurvivorReport? Source { get; }

    /// <summary>The replicas that a recovery fences, and that may become members of the successor.</summary>
    public IReadOnlyList<SurvivorReport> Participants { get; }

    public long Epoch => Source?.Group.Epoch ?? 0;

    /// <summary>True if a replica has stopped for a successor that no survivor holds.</summary>
    public bool IsInterrupted => Participants.Any(report => report.RecoveryFence.Epoch > Epoch || report.Group.Epoch > Epoch);

    public bool NeedsRecovery => Source is null || IsInterrupted || Epoch <= _replacedEpoch || !(CanElect || IsLed);

    /// <summary>The reason why the group cannot be recovered; null if it can.</summary>
    public string? Obstacle
    {
        get
        {
            if (All.FirstOrDefault(static report => report is { Stage: SurvivorStage.Starting, Fault: null }) is { } starting)
                return $"{NameOf(starting)} is still reading its storage, and may have the best log. Inspect the survivors again.";
            if (Source is not { } source)
            {
                return $"No replica with data of the group \"{_group}\" has answered. Start a surviving member, or name its address if it "
                    + "has moved. If none has survived, restore a backup.";
            }

            if (All.FirstOrDefault(report => report.Group != default && report.Group.Id != source.Group.Id) is { } other)
            {
                return $"{NameOf(source)} belongs to the group {source.Group}, and {NameOf(other)} to the unrelated group {other.Group}. "
                    + "Stop the nodes of the group that is not to be recovered.";
            }

            if (Participants.Where(static report => report.IsOutdated).Select(NameOf).ToList() is [_, ..] outdated)
                return FeatureLevels.DescribeOutdated(string.Join(", ", outdated));
            if (Participants.Select(report => RefusalOf(report, source)).FirstOrDefault(static one => one is not null) is { } refusal)
                return refusal;
            return All.CountBy(NameOf).FirstOrDefault(static name => name.Value > 1).Key is { } twice
                ? $"Two replicas are called {twice}. Stop one of them, or give it another akka.smr.node-name."
                : NeedsRecovery ? SurvivorHistories.FindConflict(_group, Participants) : null;
        }
    }

    /// <summary>
    /// The voters that a successor has by default: the source, and the survivors that have the name of a voter. Witnesses come last, and
    /// only as long as they are fewer than a quorum.
    /// </summary>
    public IReadOnlyList<string> ProposedMembers
    {
        get
        {
            var voters = Participants.Where(report => report == Source || _members.Any(old => old.Id == report.Self.Id && old.IsVoter))
                .OrderByDescending(report => report == Source).ThenByDescending(static report => report.HasData).ToList();
            var full = voters.FindAll(static report => !report.Self.IsWitness);
            var chosen = full.Concat(voters.Except(full).Take(full.Count)).Take(Members.MaxVoters);
            return [.. chosen.Select(NameOf).Order(StringComparer.Ordinal)];
        }
    }

    // A voter can win if a quorum of the voters that take part have no better log. A witness with the best log can prevent that.
    private bool CanElect => Source is { } source && _members.Any(member => member is { IsVoter: true, IsWitness: false }
        && Find(member) is { HasData: true, VoteFloor.Index.Value: 0 } candidate && candidate.Group == source.Group
        && IsElectionQuorum(voter => Find(voter) is { Stage: not SurvivorStage.Stopped } report && !Outranks(report, candidate)));

    // A leader with a commit quorum works without an election quorum, and can remove the lost voters.
    private bool IsLed => Participants.Any(leader => leader is { IsLeader: true, Configuration: { HasCommitQuorum: true } configuration }
        && leader.Group == Source?.Group && leader.Last.Term == Source.Last.Term
        && configuration.CanCommit(voter => Find(voter) is { Stage: SurvivorStage.Running }));

    private bool MayLoseCommands => Source is not { } source || _members.Length == 0
        || source.Configuration!.MayHaveCommitted(voter => Find(voter) is not { HasData: true } report || Outranks(report, source));

    public static string NameOf(SurvivorReport report) => MemberNames.NameOf(report.Self);

    public static string AddressOf(SurvivorReport report) => MemberNames.AddressOf(report.Self);

    public static bool IsUsable(SurvivorReport report) => report.Stage is not (SurvivorStage.Starting or SurvivorStage.Unusable);

    public static GroupMember Describe(Member member) => new(
        MemberNames.NameOf(member), MemberNames.AddressOf(member),
        member.IsWitness ? MemberKinds.Witness : member.IsVoter ? MemberKinds.Voter : MemberKinds.Learner)
    {
        Priority = member.Priority,
    };

    /// <summary>Returns true if the members that satisfy the test can elect a leader in the source's configuration.</summary>
    public bool IsElectionQuorum(Func<Member, bool> counts) => Source?.Configuration?.CanElect(counts) == true;

    /// <summary>Returns the report of a member's storage; null if it does not take part.</summary>
    public SurvivorReport? Find(Member member) => Participants.FirstOrDefault(report => report.Self.Identity == member.Identity);

    /// <summary>Creates the successor's configuration. Throws <see cref="SmrRejectedException"/> for unsuitable voters.</summary>
    /// <param name="chosen">The names of the voters; empty for the proposed ones, together with the surviving learners.</param>
    public Members ConfigurationOf(IReadOnlyList<string> chosen)
    {
        var names = chosen.Count > 0 ? chosen : ProposedMembers;
        if (names.FirstOrDefault(name => Participants.All(report => NameOf(report) != name)) is { } unknown)
        {
            throw Invalid(
                $"{unknown} is not a usable survivor. Choose from {string.Join(", ", Participants.Select(NameOf))}, or start {unknown} "
                + "with empty storage and inspect again with its address.");
        }

        if (!names.Contains(NameOf(Source!)))
            throw Invalid($"they must include {NameOf(Source!)}, which has the best log. You can remove it after the recovery.");
        var voters = Participants.Where(report => names.Contains(NameOf(report)))
            .Select(report => EntryOf(report, MemberRole.Voter)).ToList();
        if (voters.Count > Members.MaxVoters || voters.Count(static voter => voter.IsWitness) > voters.Count / 2)
            throw Invalid($"a group has at most {Members.MaxVoters} voters, and its witnesses must be fewer than a quorum.");
        var learners = Participants
            .Where(report => chosen.Count == 0 && !names.Contains(NameOf(report))
                && _members.Any(old => old.Id == report.Self.Id && !old.IsVoter && !old.IsWitness))
            .Select(report => EntryOf(report, MemberRole.Learner));
        var keepsQuorum = !voters.Exists(static voter => voter.IsWitness);
        return Members.Create(voters.Concat(learners), Source!.Configuration?.Lease, sessions: Source.Configuration?.Sessions)
            .WithCommitQuorum(keepsQuorum ? Source.Configuration?.CommitQuorum ?? 0 : 0);

        static SmrRejectedException Invalid(string why) => new(SmrRejection.InvalidChange, $"The successor's members are invalid: {why}");
    }

    public RecoveryPlan ToPlan() => new()
    {
        Group = _group,
        Epoch = Epoch,
        NeedsRecovery = NeedsRecovery,
        Obstacle = Obstacle,
        Source = Source is null ? null : NameOf(Source),
        LastIndex = Source?.Last.Index.Value ?? 0,
        LastTerm = Source?.Last.Term.Value ?? 0,
        LastEntryAt = LastEntryAt,
        MayLoseCommands = NeedsRecovery && MayLoseCommands,
        Survivors = [.. All.Select(Describe)],
        RecoveredIndex = Gap.After,
        RecoveredTerm = Gap.AfterTerm,
        LastMembers = [.. _members.Select(Describe)],
        Missing = [.. _members.Where(member => Find(member) is not { HasData: true }).Select(Describe)],
        Members = ProposedMembers,
        Warnings = NeedsRecovery && Source is { } source ? [.. WarningsOf(source)] : [],
    };

    private RestoreIndexGap Gap => All.Where(report => report.Group.Epoch == Epoch).Select(static report => report.Gap)
        .DefaultIfEmpty().MaxBy(static gap => gap.UpTo);

    private DateTimeOffset? LastEntryAt => Source is { LastUtcTicks: > 0 } source
        ? new DateTimeOffset(Math.Min(source.LastUtcTicks, DateTime.MaxValue.Ticks), TimeSpan.Zero)
        : null;

    // Such a node would stop at the successor's state, and could leave it without a quorum.
    private static string? RefusalOf(SurvivorReport report, SurvivorReport source) =>
        FeatureLevels.RefusalOf(NameOf(report), report.SupportedLevel, source.LoggedLevel);

    // The second case is a successor that an earlier call has founded from the cut.
    private static bool CanPromote(SurvivorReport report, CutPosition cut) => report.Group == cut.Group
        ? report.CommitIndex <= cut.Index && cut.Index <= report.Last.Index.Value
        : report.Group.Succeeds(cut.Group) && report.Configuration?.Find(report.Self.Identity) is not null;

    private static (long Epoch, long Term, long Index) Rank(SurvivorReport report) =>
        (report.Group.Epoch, report.Last.Term.Value, report.Last.Index.Value);

    // A member that is being repaired has acknowledged entries up to its vote floor.
    private static bool Outranks(SurvivorReport voter, SurvivorReport other) =>
        Rank(voter).CompareTo(Rank(other)) > 0 || Rank(voter with { Last = voter.VoteFloor }).CompareTo(Rank(other)) > 0;

    // Such a replica may hold commands and events that the later epoch lacks.
    private bool IsLeftBehind(SurvivorReport report) =>
        report.HasData && report.Group.Epoch < Epoch && _members.All(member => member.Identity != report.Self.Identity);

    private Member EntryOf(SurvivorReport report, MemberRole role) => report.Self with
    {
        Role = role,
        Priority = Array.Find(_members, old => old.Id == report.Self.Id)?.Priority ?? report.Self.Priority,
    };

    private Survivor Describe(SurvivorReport report) => new()
    {
        Name = NameOf(report),
        Address = AddressOf(report),
        State = !IsUsable(report) ? SurvivorState.Unusable
            : !report.HasData ? SurvivorState.Empty
            : IsLeftBehind(report) || report.RecoveryFence.IsSuperseded ? SurvivorState.Superseded
            : report.RecoveryFence.IsSet ? SurvivorState.Fenced
            : SurvivorState.Running,
        IsWitness = report.Self.IsWitness,
        Epoch = report.Group.Epoch,
        LastTerm = report.Last.Term.Value,
        LastIndex = report.Last.Index.Value,
        CommitIndex = report.CommitIndex,
        MissingEvents = report.MissingEvents,
        Fault = report.Fault,
    };

    private IEnumerable<string> WarningsOf(SurvivorReport source)
    {
        var name = NameOf(source);
        if (MayLoseCommands)
        {
            var time = LastEntryAt is { } at ? $", logged at {at:u}," : "";
            yield return $"Commands after index {source.Last.Index}{time} and commands of a term after {source.Last.Term} are lost, if "
                + $"there are any. The missing members may have acknowledged them without {name}.";
        }

        if (MayLoseCommands && source.Configuration is { HasCommitQuorum: true })
            yield return "The group has a commit quorum, so even a minority may still be taking commands. Stop the missing members first.";

        if (source.Last.Index.Value > source.CommitIndex)
        {
            yield return $"The entries from index {source.CommitIndex + 1} to {source.Last.Index} are kept, although {name} does not know "
                + "whether they were committed. Commands whose outcome was unknown may take effect."
                + (MayLoseCommands
                    ? $" If {name} was cut off while the missing members kept working, they used the same event numbers and idempotency "
                        + "keys for other commands. Then rebuild the read models, and check the pending effects before you resume them."
                    : "");
        }

        if (source.MissingEvents > 0)
        {
            yield return $"{name} lacks {source.MissingEvents} published events. They are lost unless another survivor has them. If they "
                + "stay missing after the recovery, call SmrClient.DiscardLostEvents.";
        }

        var superseded = Participants.FirstOrDefault(report => report.RecoveryFence.IsSuperseded && report.RecoveryFence.Epoch > Epoch);
        if (superseded is not null)
        {
            yield return $"{NameOf(superseded)} has met a successor with the epoch {superseded.RecoveryFence.Epoch}, and none of "
                + "its members has answered with data. A recovery replaces that successor, and loses all of its commands.";
        }
    }
}
