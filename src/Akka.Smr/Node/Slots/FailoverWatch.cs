using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// The part of a <see cref="SlotKeeper"/> that follows the database's timeline, and applies the <see cref="FailoverRules"/>.
/// </summary>
/// <param name="context">The keeper's context.</param>
/// <param name="storage">The storage.</param>
/// <param name="nodes">The cluster.</param>
/// <param name="slots">The slots before the first survey.</param>
internal sealed class FailoverWatch(IActorContext context, SlotStorage storage, SlotNodes nodes, IReadOnlyList<SlotView> slots)
{
    /// <summary>The time between surveys while <see cref="IsUrgent"/>.</summary>
    public static readonly TimeSpan UrgentInterval = TimeSpan.FromMilliseconds(20);

    // Holders that run have reported by then, so a longer wait is worth a message.
    private static readonly TimeSpan UsualWait = TimeSpan.FromSeconds(3);

    // A leader that has lost its majority steps down much sooner.
    private static readonly TimeSpan LeaderWait = TimeSpan.FromSeconds(10);

    private readonly int _needed = FailoverRules.NeededOf(slots.Count, storage.Slots.BootstrapExpect);

    // The nodes that have answered that they have no keeper of these slots.
    private readonly HashSet<string> _bystanders = [];

    // The last message of each node that has lost a slot; see WitnessRules.NoticeOf.
    private readonly Dictionary<string, string> _notices = [];
    private long[] _seenEarlier = [];
    private ErasedClaim? _erased;
    private TimeSpan _changedAt;
    private TimeSpan? _hasLeadersSince;
    private string? _wait;

    /// <summary>The last view. Before the first survey, it has timeline zero and no record.</summary>
    public FailoverView View { get; private set; } = new(default, null, slots);

    /// <summary>For each slot, the highest number of a claim that this node has seen on any timeline.</summary>
    public long[] Seen { get; private set; } = new long[slots.Count];

    public bool IsUrgent => !View.IsDecided && Now - _changedAt < UsualWait;

    /// <summary>The reason why no member runs; null for none.</summary>
    public string? Problem => IsUrgent ? null : _wait;

    private TimeSpan Now => context.System.Scheduler.MonotonicClock;

    /// <summary>Returns true if the timeline has changed.</summary>
    public bool Observe(FailoverView view)
    {
        var hasChanged = view.Timeline != View.Timeline;
        if (hasChanged)
        {
            _seenEarlier = Seen;
            _changedAt = Now;
            _bystanders.Clear();
        }

        if (view is { IsDecided: true, Record: { Decisions: > 0 } record } && View.Record is { } old && record.Decisions != old.Decisions)
            LogDecision(view, record);
        View = view;
        long[] seen = [.. view.Slots.Select((slot, at) => Math.Max(Seen[at], slot.Claim?.Number ?? 0))];
        if (!seen.SequenceEqual(Seen))
            Seen = seen;
        foreach (var slot in WitnessRules.AwaitingNotice(view, nodes.SelfAddress))
            KeeperAt(slot.Claim!.Address).Tell(WitnessRules.NoticeOf(view, slot.Slot), context.Self);
        return hasChanged;
    }

    public void OnNotice(IActorRef keeper, string notice) =>
        _notices[keeper.Path.Address.HasGlobalScope ? keeper.Path.Address.ToString() : nodes.SelfAddress] = notice;

    /// <summary>Returns true if this node may run the member of its slot for the first time.</summary>
    public bool MayStart(int slot)
    {
        var notice = WitnessRules.NoticeOf(View, slot);
        return WitnessRules.MayStart(View, slot, nodes.Known?.Where(node => _notices.GetValueOrDefault(node) != notice).ToHashSet());
    }

    /// <summary>Keeps a slot from expiring while its holder may still report.</summary>
    public SlotView Protect(SlotView slot)
    {
        var isKept = slot is { IsExpired: true, Claim.Address: var holder } && holder != nodes.SelfAddress
            && FailoverRules.AwaitsHolder(View, slot.Slot) && nodes.Known?.Contains(holder) != false;
        return isKept ? slot with { IsExpired = false } : slot;
    }

    /// <summary>Returns a new claim in the form that has a writer.</summary>
    public SlotClaim WithWriter(SlotClaim claim, int slot) =>
        claim with { HasWriter = true, Predecessors = WitnessRules.PredecessorsOf(View.Slots[slot - 1], claim.Address, nodes.Known) };

    /// <summary>Handles the end of a tenure whose claim the database has lost.</summary>
    public void OnErased(SlotTenure tenure)
    {
        if (tenure.HasRun)
            _erased = new ErasedClaim(tenure.Slot, tenure.Claim.Number);
        context.GetLogger().Warning(
            "{0}: the database's failover has lost this node's claim of slot {1}. This node is a spare now.", storage.Subject, tenure.Slot);
    }

    public void OnIdentity(ActorIdentity identity)
    {
        if (identity is { Subject: null, MessageId: string address })
            _bystanders.Add(address);
    }

    /// <summary>Returns the record that this node is to store; null for none.</summary>
    /// <param name="observed">The slots of the view, with their expiry.</param>
    /// <param name="tenure">Null for a spare, which may belong to another cluster, and so cannot tell which nodes to wait for.</param>
    /// <param name="needsRecord">True if this node has a writer, or is about to claim one.</param>
    public FailoverRecord? Decide(IReadOnlyList<SlotView> observed, SlotTenure? tenure, bool needsRecord)
    {
        _wait = null;
        if (View.Record is null)
            return needsRecord ? new FailoverRecord(View.Timeline) : null;
        var self = new Arrival(View.Timeline, nodes.SelfAddress, _erased);
        var awaited = tenure is not null && nodes.IsUp ? nodes.WithRole().Except(_bystanders).ToHashSet() : null;
        var step = FailoverRules.Decide(View with { Slots = observed }, _needed, self, awaited);
        if (View.IsDecided && View.Record.Arrivals.Contains(self))
            _erased = null;
        _wait = FailoverTexts.OfWait(View, step);
        foreach (var address in step is { Wait: FailoverWait.Nodes, Awaited: { } silent } && !IsUrgent ? silent : [])
            KeeperAt(address).Tell(new Identify(address), context.Self);
        return step.Next ?? ReportLeaders(tenure);
    }

    /// <summary>Returns the request with which the writer of this node's slot reports on the current timeline.</summary>
    public ReportOnTimeline ReportOf(int slot, ReportKind kind)
    {
        var view = View;
        var seen = _seenEarlier;
        var id = FailoverRecords.ReportIdOf(storage.Slots, slot);
        var time = context.System.Scheduler.Now.UtcTicks;
        var rows = PostgreSqlStorage.Of(context.System).SerializerOf(storage.Records.SnapshotPluginId);
        return new ReportOnTimeline(view.Timeline, kind, id, RowOf, IsRestore: view.Server.RestoreTarget is not null);

        SnapshotRow RowOf(ReportKind found, RepeatedWrites repeated)
        {
            var report = FailoverRules.ReportOf(view, slot, found, isRewritten: repeated.Count > 0, seen) with { Repeated = repeated };
            return new SnapshotRow(id, 1, time, rows.Write(StorageEnvelope.Write(FailoverRecords.Of(report))));
        }
    }

    private FailoverRecord? ReportLeaders(SlotTenure? tenure)
    {
        var record = tenure is { Holder: not null } ? FailoverRules.WithLeaders(View, tenure.Slot) : null;
        var hasLeaders = record is not null && LocalReplicas.Of(context.System).HaveLeaders(storage.Slots.Name);
        _hasLeadersSince = hasLeaders ? _hasLeadersSince ?? Now : null;
        return Now - _hasLeadersSince >= LeaderWait ? record : null;
    }

    private ActorSelection KeeperAt(string address) =>
        context.ActorSelection(context.Self.Path.ToStringWithAddress(Address.Parse(address)));

    private void LogDecision(FailoverView view, FailoverRecord record)
    {
        var isInDoubt = record.MayNeedRecovery || record.UnprovenOn == record.Timeline;
        if (isInDoubt || view.Repeated.Count > 0)
            context.GetLogger().Warning("{0}: {1}", storage.Subject, FailoverTexts.OfRecord(view));
        else
            context.GetLogger().Info("{0}: the database has failed over to {1}.", storage.Subject, Timelines.Show(record.Timeline));
    }
}
