namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>The reasons for which no decision is possible yet.</summary>
internal enum FailoverWait
{
    None,

    /// <summary>Too few slots are complete, and some have not reported.</summary>
    Reports,

    /// <summary>A running node knows that the database lacks writes.</summary>
    KnownLoss,

    /// <summary>Nodes of the cluster may still run members on the former primary.</summary>
    Nodes,
}

/// <summary>The result of <see cref="FailoverRules.Decide"/>.</summary>
/// <param name="Next">The record to store; null for no change.</param>
/// <param name="Wait">What the decision waits for.</param>
/// <param name="Awaited">The addresses of the nodes that it waits for.</param>
internal sealed record FailoverStep(FailoverRecord? Next, FailoverWait Wait = FailoverWait.None, IReadOnlyList<string>? Awaited = null);

/// <summary>
/// The pure rules that decide which members run after the database's failover. A member keeps its storage id only if its storage has all
/// that it has ever acknowledged, or if all members go back to one earlier state that no running node knows to be short.
/// </summary>
internal static class FailoverRules
{
    /// <summary>The time for which a decision waits for a spare to take a vacant slot.</summary>
    public static readonly TimeSpan VacancyWait = TimeSpan.FromSeconds(10);

    /// <summary>Returns the number of slots that include a majority of every group, wherever its replicas are.</summary>
    public static int NeededOf(int slots, int replicas) => slots - ((Math.Min(slots, replicas) - 1) / 2);

    /// <summary>Returns true if a holder is to report. A complete slot stays so for a successor, because its member has not run.</summary>
    public static bool IsReportDue(FailoverView view, int slot, SlotClaim claim) =>
        view.IsProtected && view.TermsOf(slot) is null
        && (view.ReportOf(slot) is not { } stored || (stored.Kind != ReportKind.Complete && stored.Claim != claim.Number));

    /// <summary>Returns a holder's report unless writes are missing. Its claim must be in the view, and may have had no terms.</summary>
    public static ReportKind KindOf(FailoverView view, int slot, SlotTerms? terms) =>
        terms is { } own && view.StoredTermsOf(slot).Continue(own) ? ReportKind.Complete : ReportKind.Unknown;

    /// <summary>Returns true if a holder's replicas continue after the decision. Any other holder claims its slot again.</summary>
    /// <param name="view">The view.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="claim">The holder's claim.</param>
    /// <param name="terms">The terms under which they have run; null if the claim has had none.</param>
    public static bool MayContinue(FailoverView view, int slot, SlotClaim claim, SlotTerms? terms) =>
        terms is { } earlier && view.TermsOf(slot)?.Continue(earlier) == true
        && view.ReportOf(slot) is { Kind: ReportKind.Complete } report && report.Claim == claim.Number;

    /// <summary>Returns a holder's report, with the facts of the replaced report that still hold.</summary>
    /// <param name="view">The view, which shows the holder's claim.</param>
    /// <param name="slot">The slot.</param>
    /// <param name="kind">The finding.</param>
    /// <param name="isRewritten">True if the holder repeats writes.</param>
    /// <param name="seen">See <see cref="SlotReport.Seen"/>.</param>
    public static SlotReport ReportOf(FailoverView view, int slot, ReportKind kind, bool isRewritten, IReadOnlyList<long> seen)
    {
        var (record, claim) = (view.Record!, view.Slots[slot - 1].Claim!);
        var undecided = UndecidedReportOf(view, slot);
        var replaced = view.ReportOf(slot)?.Seen ?? [];
        return new SlotReport(view.Timeline, record.Decisions, kind, claim.Number, claim.Address)
        {
            IsRewritten = isRewritten || undecided is { IsRewritten: true },
            CompleteOn = kind == ReportKind.Complete ? view.Timeline : undecided?.CompleteOn ?? 0,
            Seen = [.. view.Slots.Select((_, at) => Math.Max(seen.ElementAtOrDefault(at), replaced.ElementAtOrDefault(at)))],
        };
    }

    /// <summary>Returns true if a slot is left to a holder that is still in the cluster, because it may have the lost writes.</summary>
    public static bool AwaitsHolder(FailoverView view, int slot) =>
        view.IsProtected && view.TermsOf(slot) is null && (!view.IsDecided || view.Record!.MayNeedRecovery);

    /// <summary>Returns the record that says that a slot's replicas have leaders; null if the stored one does.</summary>
    public static FailoverRecord? WithLeaders(FailoverView view, int slot) =>
        view is { IsDecided: true, Record: { } record } && record.Leaderless.Contains(slot)
            ? record with { Version = record.Version + 1, Leaderless = [.. record.Leaderless.Where(other => other != slot)] }
            : null;

    /// <param name="view">The view, which has a record. It shows the slots that this node has found expired.</param>
    /// <param name="needed">See <see cref="NeededOf"/>.</param>
    /// <param name="self">The deciding node.</param>
    /// <param name="nodes">The addresses of the cluster's nodes that could hold a slot; null if this node cannot tell.</param>
    public static FailoverStep Decide(FailoverView view, int needed, Arrival self, IReadOnlySet<string>? nodes)
    {
        var record = view.Record!;
        var step = self.Erased is { } erased && !record.Arrivals.Contains(self) ? new FailoverStep(Announce(view, self, erased))
            : view.IsDecided ? new FailoverStep(AdmitLateSlots(view))
            : !view.IsProtected ? new FailoverStep(Restart(view, slot => !record.StandingOf(slot).IsPending))
            : DecideFirst(view, needed, self, nodes);
        return step.Next is { } next ? step with { Next = next with { Version = record.Version + 1 } } : step;
    }

    private static FailoverStep DecideFirst(FailoverView view, int needed, Arrival self, IReadOnlySet<string>? nodes)
    {
        var record = view.Record!;
        var used = view.Slots.Where(static slot => slot.Claim is not null).ToList();
        var reports = ReportsIn(view);
        var complete = used.Count(slot => IsComplete(view, slot.Slot));
        var haveAllReported = reports.Count == used.Count;
        var isRewritten = reports.Exists(static report => report.IsRewritten);
        var arrivals = ArrivalsIn(view);
        var isShort = reports.Exists(static report => report.Kind == ReportKind.Short)
            || arrivals.Exists(one => one.Erased is not null && nodes?.Contains(one.Address) != false);

        // The shards that have their majority need not wait if going back to the database's state is no longer an option.
        var isMajority = complete >= needed || (complete > view.Slots.Count / 2 && (isRewritten || isShort));
        if (isMajority || (complete == used.Count && !isShort) || (haveAllReported && isRewritten && complete > 0))
            return new FailoverStep(KeepComplete(view) with { Leaderless = LeaderlessIf(complete) });
        if (!haveAllReported && (isShort || !MayOmitVacantSlots(view, used, needed)))
        {
            var silent = used.Where(slot => view.ReportOf(slot.Slot) is null).Select(static slot => slot.Claim!.Address);
            return new FailoverStep(null, isShort ? FailoverWait.KnownLoss : FailoverWait.Reports, [.. silent]);
        }

        // A restarted process replaces the arrival of its predecessor, and with it the knowledge of a loss.
        var isListed = arrivals.Find(one => one.Address == self.Address) is { } own
            ? own == self
            : reports.Exists(report => report.Address == self.Address);
        var arrival = isListed ? null : With(view, self);
        if (isShort)
            return new FailoverStep(arrival, FailoverWait.KnownLoss);
        string[] arrived = [self.Address, .. reports.Select(static one => one.Address), .. arrivals.Select(static one => one.Address)];
        List<string> awaited = [.. (nodes ?? Enumerable.Empty<string>()).Except(arrived).Order(StringComparer.Ordinal)];
        if (nodes is null || awaited.Count > 0)
            return new FailoverStep(arrival, FailoverWait.Nodes, awaited);

        // Slots that were complete on one timeline fit each other, but no slot that was left as the standby had it.
        var latest = reports.Max(static report => report.CompleteOn);
        var restarted = Restart(view, slot => isRewritten
            ? view.ReportOf(slot)?.CompleteOn == latest
            : !record.StandingOf(slot).IsPending || IsComplete(view, slot));
        var kept = used.Count(slot => restarted.StandingOf(slot.Slot).Losses == record.StandingOf(slot.Slot).Losses);
        return new FailoverStep(restarted with { UnprovenOn = view.Timeline, Leaderless = LeaderlessIf(kept) });

        List<int> LeaderlessIf(int keptSlots) => keptSlots < Math.Min(needed, used.Count) ? used.ConvertAll(static slot => slot.Slot) : [];
    }

    /// <summary>Returns true if enough slots can restart from the database as the standby had it, and no node holds the others.</summary>
    private static bool MayOmitVacantSlots(FailoverView view, List<SlotView> used, int needed)
    {
        var usable = used.Count(slot => view.ReportOf(slot.Slot) is not null && !view.Record!.StandingOf(slot.Slot).IsPending);
        return usable >= needed
            && !used.Exists(slot => UndecidedReportOf(view, slot.Slot) is { IsRewritten: true })
            && used.TrueForAll(slot => view.ReportOf(slot.Slot) is not null || (slot.IsVacant && slot.UnchangedFor >= VacancyWait));
    }

    private static FailoverRecord KeepComplete(FailoverView view) => Decided(view, (slot, standing) =>
        IsComplete(view, slot) ? standing.Kept
        : view.ReportOf(slot) is not null || IsSuperseded(view, slot, view.Slots[slot - 1].Claim!.Number) ? standing.Lost
        : standing.Pending);

    private static FailoverRecord Restart(FailoverView view, Func<int, bool> isKept)
    {
        var record = Decided(view, (slot, standing) =>
            !isKept(slot) ? standing.Lost
            : view.IsProtected && view.ReportOf(slot) is null ? standing.Pending with { IsOmitted = true }
            : standing.Kept);
        return record with { Restarts = record.Restarts + 1 };
    }

    private static FailoverRecord Decided(FailoverView view, Func<int, SlotStanding, SlotStanding> judge)
    {
        var record = view.Record!;
        return record with
        {
            Timeline = view.Timeline,
            Decisions = record.Decisions + 1,
            Leaderless = [],
            Slots = Judge(view, judge),
            Arrivals = ArrivalsIn(view).FindAll(static one => one.Erased is not null),
        };
    }

    private static FailoverRecord? AdmitLateSlots(FailoverView view)
    {
        var slots = Judge(view, (slot, standing) =>
            !standing.IsPending || (view.IsProtected && view.ReportOf(slot) is null) ? standing
            : standing.IsOmitted ? (view.ReportOf(slot) is { IsRewritten: true } ? standing.Lost : standing.Kept)
            : IsComplete(view, slot) ? standing.Kept
            : standing.Lost);
        var hasChanged = slots.Index().Any(one => one.Item != view.Record!.StandingOf(one.Index + 1));
        return hasChanged ? view.Record! with { Slots = slots } : null;
    }

    /// <summary>A decision that did not know of the erased claim may have let its predecessor run.</summary>
    private static FailoverRecord Announce(FailoverView view, Arrival self, ErasedClaim erased)
    {
        var isWrong = view.TermsOf(erased.Slot) is not null && IsComplete(view, erased.Slot)
            && view.ReportOf(erased.Slot)!.Claim < erased.Number;
        return With(view, self) with { Slots = Judge(view, (slot, standing) => isWrong && slot == erased.Slot ? standing.Lost : standing) };
    }

    /// <summary>An unused slot has no member, and a slot that this node's size lacks keeps its state.</summary>
    private static List<SlotStanding> Judge(FailoverView view, Func<int, SlotStanding, SlotStanding> judge) =>
    [
        .. from slot in view.Slots
           let standing = view.Record!.StandingOf(slot.Slot)
           select slot.Claim is null ? standing : judge(slot.Slot, standing),
        .. view.Record!.Slots.Skip(view.Slots.Count).Select(one => view.IsDecided ? one : one.Pending),
    ];

    private static FailoverRecord With(FailoverView view, Arrival self) =>
        view.Record! with { Arrivals = [.. ArrivalsIn(view).Where(one => one.Address != self.Address), self] };

    /// <summary>Returns a slot's report on any timeline since the last decision; null for none.</summary>
    private static SlotReport? UndecidedReportOf(FailoverView view, int slot) =>
        view.Slots[slot - 1].Report is { } stored && stored.Decisions == view.Record!.Decisions && stored.Timeline != view.Record.Timeline
            ? stored
            : null;

    private static bool IsComplete(FailoverView view, int slot) =>
        view.ReportOf(slot) is { Kind: ReportKind.Complete } report && !IsSuperseded(view, slot, report.Claim);

    /// <summary>Returns true if a claim had a successor, which may have voted for the member.</summary>
    private static bool IsSuperseded(FailoverView view, int slot, long claim) =>
        ReportsIn(view).Exists(report => report.Seen.ElementAtOrDefault(slot - 1) > claim)
        || ArrivalsIn(view).Exists(one => one.Erased is { } erased && erased.Slot == slot && erased.Number > claim);

    private static List<SlotReport> ReportsIn(FailoverView view) =>
        [.. view.Slots.Where(static slot => slot.Claim is not null).Select(slot => view.ReportOf(slot.Slot)).OfType<SlotReport>()];

    private static List<Arrival> ArrivalsIn(FailoverView view) => [.. view.Record!.Arrivals.Where(one => one.Timeline == view.Timeline)];
}
