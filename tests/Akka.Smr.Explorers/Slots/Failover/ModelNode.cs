using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Explorers.Slots.Failover;

/// <summary>A node's keeper. It acts on its last survey, however old that is, and any slot may seem expired to it.</summary>
internal sealed class ModelNode(int number, FailoverView view, FailoverMistake mistake)
{
    private readonly Dictionary<string, string> _notices = [];
    private long[] _seen = [.. view.Slots.Select(static slot => slot.Claim!.Number)];
    private long[] _seenEarlier = [];
    private long _process = number;
    private bool _mustClaimAgain;

    public string Address { get; } = $"node-{number}";

    public bool IsAlive { get; set; } = true;

    public bool IsPaused { get; set; }

    /// <summary>True if its keeper makes no progress, while its replicas still answer.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>The server that its calls reach.</summary>
    public required ModelServer Server { get; set; }

    public FailoverView View { get; private set; } = view;

    public ModelHolder? Holder { get; set; }

    public bool IsWitnessed { get; set; }

    public bool HasReliedOnNotice { get; private set; }

    public bool HasRun { get; set; }

    public ErasedClaim? Erased { get; private set; }

    public ModelNode Restart() => new(number, Server.View, mistake) { Server = Server, _process = _process + 10 };

    public void Survey(IReadOnlySet<string> cluster, List<ModelNode> nodes)
    {
        var found = Server.View;
        if (found.Server.IsBefore(View.Server))
            return;
        if (found.Timeline != View.Timeline && mistake != FailoverMistake.ReportsOmitSeenClaims)
            _seenEarlier = _seen;
        View = found;
        _seen = [.. found.Slots.Select((slot, at) => Math.Max(_seen[at], slot.Claim!.Number))];
        foreach (var slot in WitnessRules.AwaitingNotice(found, Address))
            nodes.Find(node => node.Address == slot.Claim!.Address)!._notices[Address] = WitnessRules.NoticeOf(found, slot.Slot);
        if (Holder is not { } holder)
            return;
        if (found.Slots[holder.Slot - 1].Claim is { } newest && newest != holder.Claim)
        {
            if (HasRun && newest.Number <= holder.Claim.Number)
                Erased = new ErasedClaim(holder.Slot, holder.Claim.Number);
            Holder = null;
            _process += 10;
            return;
        }

        FollowTimeline(holder);
        if (IsWitnessed || holder.IsHeld)
            return;
        var notice = WitnessRules.NoticeOf(found, holder.Slot);
        var unaware = cluster.Where(node => _notices.GetValueOrDefault(node) != notice).ToHashSet();
        IsWitnessed = mistake == FailoverMistake.SuccessorNeedsNoWitness || WitnessRules.MayStart(found, holder.Slot, unaware);
        HasReliedOnNotice |= IsWitnessed && !WitnessRules.MayStart(found, holder.Slot, cluster);
    }

    public void Renew(bool releases = false)
    {
        if (Holder is not { } holder || Server[holder.Slot] is not { } rows || rows.View.Claim != holder.Claim)
            return;
        Server.Store(rows with { View = rows.View with { Witness = new WitnessNote(_seen, IsWitnessed), IsReleased = releases } });
    }

    /// <summary>Returns true if it has stored a record.</summary>
    public bool Decide(int needed, IReadOnlySet<string> cluster)
    {
        var self = new Arrival(View.Timeline, Address, mistake == FailoverMistake.ErasedHolderStaysSilent ? null : Erased);
        var awaited = Holder is null ? null : mistake == FailoverMistake.DecisionAwaitsNoSpare ? new HashSet<string>() : cluster;
        if (View.IsDecided && View.Record!.Arrivals.Contains(self))
            Erased = null;
        var isCurrent = Server.Timeline == View.Timeline && Server.Record.Version == View.Record!.Version;
        var expiry = View.Slots.Select(
            slot => slot with { IsExpired = !cluster.Contains(slot.Claim!.Address), UnchangedFor = FailoverRules.VacancyWait });
        if (FailoverRules.Decide(View with { Slots = [.. expiry] }, needed, self, awaited).Next is not { } next || !isCurrent)
            return false;
        Server.Store(next);
        return true;
    }

    /// <summary>Claims its own slot again if that is due. Returns true if it has taken another one.</summary>
    public bool Claim(int slot, IReadOnlySet<string> cluster, bool mayDisplace)
    {
        if (Server.Timeline != View.Timeline || !Server.View.Slots.Select(ClaimOf).SequenceEqual(View.Slots.Select(ClaimOf)))
            return false;
        if (Holder is { } holder)
        {
            if (_mustClaimAgain)
                Store(holder.Slot, holder.Claim with { Number = holder.Claim.Number + 1 });
            return false;
        }

        var earlier = View.Slots[slot - 1];
        var isHeld = !earlier.IsReleased && earlier.Claim!.Address != Address && cluster.Contains(earlier.Claim.Address);
        var isAwaited = FailoverRules.AwaitsHolder(View, slot);
        if (isHeld && (isAwaited ? mistake != FailoverMistake.SpareDisplacesRunningHolder : !mayDisplace))
            return false;
        var predecessors = WitnessRules.PredecessorsOf(earlier, Address, cluster);
        var claim = new SlotClaim(earlier.Claim!.Number + 1, earlier.Claim.Member, Address, _process);
        Store(slot, claim with { HasWriter = true, Predecessors = predecessors });
        IsWitnessed = false;
        HasRun = false;
        return true;

        static SlotClaim? ClaimOf(SlotView slot) => slot.Claim;
    }

    private void Store(int slot, SlotClaim claim)
    {
        var rows = Server[slot];
        var claimed = new SlotView(slot, claim) { Report = rows.View.Report };
        Server.Store(rows with { View = claimed, Position = claim.Number * StoredClaim.Positions });
        Holder = new ModelHolder(slot, claim, View, mistake);
        _mustClaimAgain = false;
    }

    private void FollowTimeline(ModelHolder holder)
    {
        var terms = View.TermsOf(holder.Slot);
        if (terms is not null && terms == holder.Terms && !holder.IsHeld)
            return;
        holder.IsHeld = true;
        var skipsDecision = mistake == FailoverMistake.MembersRunWithoutDecision;
        if (terms is null && skipsDecision && View.ReportOf(holder.Slot)?.Claim == holder.Claim.Number)
            terms = View.StoredTermsOf(holder.Slot) with { Timeline = View.Timeline };
        if (terms is not { } decided)
        {
            if (_mustClaimAgain || holder.ReportedOn == View.Timeline || !FailoverRules.IsReportDue(View, holder.Slot, holder.Claim))
                return;
            var kind = FailoverRules.KindOf(View, holder.Slot, holder.Terms);
            holder.Report(View, mistake == FailoverMistake.SuccessorReportsComplete ? ReportKind.Complete : kind, _seenEarlier);
        }
        else if (FailoverRules.MayContinue(View, holder.Slot, holder.Claim, holder.Terms) || skipsDecision)
        {
            holder.Resume(decided);
        }
        else
        {
            _mustClaimAgain = true;
        }
    }
}
