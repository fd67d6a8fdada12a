using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Clients.Recovery;

/// <summary>
/// Drives one call that inspects or recovers a group. It holds no state that the replicas lack, so it may stop at any step, and several may
/// run at once.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item>It fences all survivors for a new epoch. Their logs no longer change, and they refuse successors with a lower epoch.</item>
/// <item>The survivor with the best log builds the successor's snapshot, and moves to the successor with one journal record.</item>
/// <item>The other members move when the founder asks for their votes, and receive its snapshot. That needs no caller.</item>
/// </list>
/// Callers with the same survivors and members share an epoch, because they choose the same founder. Otherwise the later epoch wins.
/// </remarks>
internal sealed class GroupRecovery(SmrClient client, IProgress<string>? progress, CancellationToken cancellationToken)
{
    // The number of times that a caller starts over because another caller has overtaken it.
    private const int MaxRounds = 8;

    private readonly RecoveryRequest _inspect = new(client.Group, RecoveryStep.Inspect);

    /// <summary>For a promotion, the position up to which the successor keeps the log; null to keep all of it.</summary>
    public CutPosition? Cut { get; init; }

    /// <inheritdoc cref="SiteDecision.ReplacedEpoch" />
    public long? ReplacedEpoch { get; init; }

    public async Task<SurvivorSet> Inspect(IReadOnlyList<string> addresses, bool discovers) => new(
        client.Group, await Survey(_inspect, addresses, IsKnown, discovers: discovers).ConfigureAwait(false), Cut, ReplacedEpoch);

    public async Task<RecoveryReport> Recover(RecoveryPlan plan, RecoveryOptions options)
    {
        string[] addresses = [.. plan.Survivors.Select(static survivor => survivor.Address)];
        for (var round = 1; round <= MaxRounds; round++)
        {
            var survivors = await Inspect(addresses, discovers: false).ConfigureAwait(false);
            var epoch = survivors.Epoch;
            if (epoch <= plan.Epoch || survivors.IsInterrupted)
            {
                Check(plan, survivors);
                var fence = FenceFor(survivors, options, isOvertaken: round > 1);
                if (await FenceSurvivors(survivors, fence).ConfigureAwait(false) is not { } fenced
                    || !await Found(fenced, fence, options).ConfigureAwait(false))
                    continue;
                epoch = fence.Successor.Epoch;
            }

            if (await AwaitMajority(epoch, addresses).ConfigureAwait(false) is { } report)
                return report;
        }

        throw Unavailable("other recoveries keep interrupting this one. Wait until they have finished, and inspect the survivors again.");
    }

    private static bool IsKnown(SurvivorReport report) => report.Stage != SurvivorStage.Starting;

    private static bool IsPast(SurvivorReport report, RecoveryRequest fence) =>
        report.Group.Epoch >= fence.Successor.Epoch || report.RecoveryFence.Epoch > fence.Successor.Epoch
        || (report.RecoveryFence.Epoch == fence.Successor.Epoch && report.RecoveryFence.Round != fence.Round);

    /// <summary>Checks that the survivors still hold at least what the operator has seen.</summary>
    private void Check(RecoveryPlan plan, SurvivorSet survivors)
    {
        var silent = plan.Survivors.FirstOrDefault(expected => expected.State != SurvivorState.Unusable
            && !survivors.All.Any(report => SurvivorSet.AddressOf(report) == expected.Address && SurvivorSet.IsUsable(report)));
        if (silent is not null)
            throw Silent(silent.Name);
        if (survivors.Obstacle is { } obstacle)
            throw Unavailable(obstacle);
        if (!survivors.NeedsRecovery)
        {
            throw new SmrRejectedException(
                SmrRejection.InvalidChange,
                $"The group \"{client.Group}\" needs no recovery: a majority of its members is running. Replace a lost member with "
                + "AddMember and RemoveMember.");
        }

        var last = survivors.Source!.Last;
        if ((survivors.Epoch, last.Term.Value, last.Index.Value).CompareTo((plan.Epoch, plan.LastTerm, plan.LastIndex)) < 0)
            throw Unavailable($"the best log now ends at index {last.Index}, and not at {plan.LastIndex}. Inspect the survivors again.");
    }

    private RecoveryRequest FenceFor(SurvivorSet survivors, RecoveryOptions options, bool isOvertaken)
    {
        var members = survivors.ConfigurationOf(options.Members).Members.ToArray().Select(static member => (member.Identity, member.Role));
        var participants = survivors.Participants.Select(static report => report.Self.Identity);
        var description = $"{string.Join(' ', participants)};{string.Join(' ', members)}";
        var round = SnapshotDigest.Of(Encoding.UTF8.GetBytes(description)) | 1;
        var highest = survivors.All.Max(static report => Math.Max(report.Group.Epoch, report.RecoveryFence.Epoch));

        // An earlier rejoin must not count as the operator's consent to discard what this recovery loses.
        var known = Math.Max(ReplacedEpoch ?? 0, SiteContext.Of(client.System).View.Record.HighestDiscardEpoch());
        var above = Math.Max(known, survivors.All.Max(static report => report.DiscardEpoch));
        var isShared = highest > Math.Max(survivors.Epoch, above) && survivors.All.All(report => report.Group.Epoch < highest
            && (report.RecoveryFence.Epoch < highest || report.RecoveryFence.Round == round));
        if (isOvertaken && !isShared && survivors.All.All(report => report.Group.Epoch < highest))
            throw Unavailable("another recovery with other survivors or members has taken over. Inspect the survivors again.");
        var epoch = isShared ? highest : GroupEpochs.AfterRecovery(highest, client.System.Scheduler.Now, above, round);
        return _inspect with { Step = RecoveryStep.Fence, Successor = survivors.Source!.Group with { Epoch = epoch }, Round = round };
    }

    /// <summary>Fences the survivors and returns their final logs; null if another caller has overtaken this one.</summary>
    private async Task<SurvivorSet?> FenceSurvivors(SurvivorSet survivors, RecoveryRequest fence)
    {
        progress?.Report($"{client.Group}: stopping {string.Join(", ", survivors.Participants.Select(SurvivorSet.NameOf))}.");
        await FenceCorrupt(survivors, fence).ConfigureAwait(false);
        string[] addresses = [.. survivors.Participants.Select(SurvivorSet.AddressOf)];
        while (true)
        {
            var reports = await Survey(fence, addresses, report => IsFenced(report) || IsPast(report, fence)).ConfigureAwait(false);
            if (reports.Exists(report => IsPast(report, fence)))
                return null;
            foreach (var before in survivors.Participants)
            {
                // A long journal may take longer to read than one survey.
                var report = reports.Find(report => SurvivorSet.AddressOf(report) == SurvivorSet.AddressOf(before));
                if (report is null || (IsKnown(report) && report.Self.Identity != before.Self.Identity))
                    throw Silent(SurvivorSet.NameOf(before), report?.Fault);
                if (!IsFenced(report) && report.Fault is { } fault && fault != before.Fault)
                    throw Silent(SurvivorSet.NameOf(before), fault);
            }

            if (reports.TrueForAll(IsFenced))
                return new SurvivorSet(client.Group, reports, Cut);
        }

        // A replica with empty storage stores its fence if it finds the old group.
        bool IsFenced(SurvivorReport report) =>
            report.Stage == SurvivorStage.Bootstrapping || (IsKnown(report) && report.RecoveryFence.Epoch == fence.Successor.Epoch);
    }

    /// <summary>A corrupt replica could otherwise be repaired by a returning member, and form a majority of the old group.</summary>
    private async Task FenceCorrupt(SurvivorSet survivors, RecoveryRequest fence)
    {
        string[] addresses = [.. survivors.All.Where(static one => one.Stage == SurvivorStage.Unusable).Select(SurvivorSet.AddressOf)];
        if (addresses.Length == 0 || Cut is not null)
            return;
        var reports = await Survey(fence, addresses, IsKnown).ConfigureAwait(false);
        if (reports.Find(static report => !IsKnown(report)) is { } unfenced)
            throw Unavailable($"the corrupt storage of {SurvivorSet.NameOf(unfenced)} cannot record the recovery. Stop that node.");
    }

    /// <summary>Has the best survivor found the successor. Returns false if another caller has overtaken this one.</summary>
    private async Task<bool> Found(SurvivorSet fenced, RecoveryRequest fence, RecoveryOptions options)
    {
        var source = fenced.Source ?? throw Unavailable(fenced.Obstacle!);
        var configuration = fenced.ConfigurationOf(options.Members);
        var request = fence with
        {
            Step = RecoveryStep.Found,
            Configuration = configuration,
            Revision = options.Revision,
            UpTo = source.Group == Cut?.Group ? Cut.Last : null,
            KeepsMissingEvents = fenced.Participants.Any(
                report => report != source && report is { HasData: true, Self.IsWitness: false }
                    && configuration.Find(report.Self.Identity) is not null),
            Attempt = (ulong)client.System.Scheduler.Now.UtcTicks,
        };
        var last = source.Group == Cut?.Group ? Cut.Last : source.Last;
        progress?.Report($"{client.Group}: founding the successor from the log of {SurvivorSet.NameOf(source)}, up to {last}.");
        while (true)
        {
            var reports = await Survey(
                request, [SurvivorSet.AddressOf(source)], report => IsPast(report, fence) || report.Stage == SurvivorStage.FoundingFailed)
                .ConfigureAwait(false);
            switch (reports)
            {
                case [var report] when IsPast(report, fence):
                    return report.Group == fence.Successor;
                case [{ Stage: SurvivorStage.FoundingFailed } report]:
                    throw Unavailable(
                        $"{SurvivorSet.NameOf(source)} could not apply its log. {report.Fault} Remove the cause and recover again, or stop "
                        + "that node and inspect again to use the next best log.");
                case [{ Stage: SurvivorStage.Founding } or { Stage: SurvivorStage.Starting, Fault: null }]:
                    break;
                default:
                    throw Silent(SurvivorSet.NameOf(source), reports.FirstOrDefault()?.Fault);
            }
        }
    }

    /// <summary>
    /// Waits until a majority has the successor's snapshot, and tells the other survivors that they are superseded. Returns null if another
    /// caller has overtaken this one.
    /// </summary>
    private async Task<RecoveryReport?> AwaitMajority(long epoch, IReadOnlyList<string> addresses)
    {
        progress?.Report($"{client.Group}: waiting for a majority of the successor's members.");
        while (true)
        {
            var reports = await Survey(_inspect, addresses, HasCommitted, needsOnlyOne: true).ConfigureAwait(false);
            if (reports.Find(HasCommitted) is { Configuration: { } configuration } member)
            {
                var members = configuration.Members.ToArray();
                var supersede = _inspect with { Step = RecoveryStep.Supersede, Successor = member.Group, Configuration = configuration };
                var others = addresses.Except(members.Select(MemberNames.AddressOf));
                await Survey(supersede, [.. others], static _ => true).ConfigureAwait(false);
                return new RecoveryReport
                {
                    Group = client.Group,
                    Epoch = member.Group.Epoch,
                    RecoveredIndex = member.Gap.After,
                    RecoveredTerm = member.Gap.AfterTerm,
                    FirstIndex = member.Gap.UpTo + 1,
                    Members = [.. members.Select(SurvivorSet.Describe).OrderBy(static member => member.Name, StringComparer.Ordinal)],
                };
            }

            // A large snapshot may take any time, so only a member that is down or has a fault ends the wait.
            var survivors = new SurvivorSet(client.Group, reports);
            if (reports.Exists(report => report.RecoveryFence.Epoch > Math.Max(epoch, survivors.Epoch)))
                return null;
            if (!reports.Exists(static report => report is { Stage: SurvivorStage.Starting, Fault: null })
                && !(survivors.Epoch >= epoch
                    && survivors.IsElectionQuorum(voter => survivors.Find(voter) is { Stage: not SurvivorStage.Stopped })))
            {
                var fault = reports.Find(static report => report.Fault is not null) is { } faulty
                    ? $" {SurvivorSet.NameOf(faulty)}: {faulty.Fault}"
                    : "";
                throw Unavailable(
                    "the successor was founded, but a majority of its members is not running. Start them, or inspect the survivors and "
                    + $"recover again.{fault}");
            }
        }

        bool HasCommitted(SurvivorReport report) => report is { Stage: SurvivorStage.Running, Gap.UpTo: > 0 }
            && report.Group.Epoch >= epoch && report.CommitIndex > report.Gap.UpTo + 1;
    }

    /// <inheritdoc cref="SurveyRequest" />
    public async Task<List<SurvivorReport>> Survey(
        RecoveryRequest request, IReadOnlyList<string> addresses, Predicate<SurvivorReport> isSettled, bool discovers = false,
        bool needsOnlyOne = false)
    {
        var caller = client.Calls.NewCaller<List<SurvivorReport>>(cancellationToken);
        var survey = new SurveyRequest(request, addresses, isSettled, caller) { Discovers = discovers, NeedsOnlyOne = needsOnlyOne };
        client.Proxy.Tell(survey, ActorRefs.NoSender);
        var result = await caller.Result.ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return result.IsDone ? result.Value! : throw new SmrRejectedException(SmrRejection.NodeLeaving, result.Detail ?? "");
    }

    private SmrRejectedException Silent(string name, string? fault = null) => Unavailable(
        $"the survivor {name} no longer answers with the storage that was inspected. Start it and recover again, or inspect the survivors "
        + $"again to go on without it. {fault}".TrimEnd());

    private SmrRejectedException Unavailable(string why) =>
        new(SmrRejection.Unavailable, $"The group \"{client.Group}\" cannot be recovered now: {why}");
}
