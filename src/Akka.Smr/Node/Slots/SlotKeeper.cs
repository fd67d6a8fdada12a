using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Node.Slots.Earlier;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Randomness;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Storage.Slots;
using Akka.Smr.Storage.Slots.Failover;
using Akka.Smr.Storage.Slots.Writing;
using Akka.Smr.Storage.Snapshots;

namespace Akka.Smr.Node.Slots;

/// <summary>
/// Claims a slot of one group or region for this node, and keeps it. It reads the slots regularly, executes the choices of
/// <see cref="SlotRules"/>, and reports what it sees. A node without a slot is a spare.
/// </summary>
internal sealed class SlotKeeper : TimerActor
{
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SlotExpiry _expiry = new();
    private readonly FailedHolderRule _failures = new();
    private readonly Queue<GroupSettings> _uncheckedTables;
    private readonly SlotStorage _storage;
    private readonly GroupSettings _settings;
    private readonly Func<SlotGrant, Props> _createHolder;
    private readonly SnapshotStoreClient _store;
    private readonly RandomSource _random;
    private readonly SlotNodes _nodes;
    private readonly NodeZones _zones;
    private readonly SlotSpread _spread;
    private readonly OtherClusters _others;
    private readonly SlotReporter _reporter;
    private readonly FailoverWatch _failover;
    private readonly NextWrite _next;
    private readonly string _subject;
    private Claimant _node;
    private IReadOnlyList<SlotView> _slots;
    private SlotTenure? _tenure;
    private TimeSpan _surveyedAt;
    private bool _isSurveying;
    private bool _hasEnded;
    private string? _problem;

    public SlotKeeper(SlotStorage storage, int size, IActorRef proxy, Func<SlotGrant, Props> createHolder)
    {
        var cluster = Cluster.Cluster.Get(Context.System);
        var slots = storage.Slots;
        _storage = storage;
        _settings = slots;
        _nodes = new SlotNodes(cluster, slots.Role);
        _zones = new NodeZones(Context, slots, _nodes);
        _spread = new SlotSpread(Context, slots, _nodes, _zones);
        _others = new OtherClusters(_nodes);
        _reporter = new SlotReporter(Context.System, slots, _nodes, proxy);
        _createHolder = createHolder;
        _uncheckedTables = new([slots, storage.Records]);
        _subject = storage.Subject;
        _slots = [.. Enumerable.Range(1, size).Select(static slot => new SlotView(slot, null))];
        _failover = new FailoverWatch(Context, storage, _nodes, _slots);
        _next = new NextWrite(Context.System, storage, _nodes, _zones, _failover);
        _store = new SnapshotStoreClient(Context, slots);
        _random = RandomSource.For(Context.System, $"slots-{slots.Name}");
        _node = new Claimant(slots.Owner, cluster.SelfAddress.ToString(), _random.NextLong(), slots.NodeName)
        {
            IsNamed = slots.NodeName != MemberList.NameOf(cluster.SelfAddress),
        };
    }

    /// <summary>
    /// True if this node may take a slot. A node without a name must be in the cluster, so that no stray process with the connection string
    /// takes one.
    /// </summary>
    private bool MayClaim => (_node.IsNamed || _nodes.IsUp) && _nodes.HasRole && _failures.MayClaim(Now) && _spread.MayClaim
        && CoordinatedShutdown.Get(Context.System).ShutdownReason is null;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>Validates the storage, and starts the keeper. Throws if the storage is unsuitable.</summary>
    /// <param name="system">The node.</param>
    /// <param name="settings">The completed settings of the group, or of a region's coordinator group.</param>
    /// <param name="size">The number of slots.</param>
    /// <param name="proxy">That group's proxy.</param>
    /// <param name="guardian">The node's guardian.</param>
    /// <param name="createHolder">See <see cref="SlotTenure.Holder"/>.</param>
    public static void Start(
        ExtendedActorSystem system, GroupSettings settings, int size, IActorRef proxy, IActorRef guardian,
        Func<SlotGrant, Props> createHolder)
    {
        var storage = SlotStorage.Declare(system, settings);
        FollowReports.Of(system).Report(settings.Owner, new FollowStatus(FollowMode.Slots, size));
        FollowReports.Of(system).ReportZone(settings.Owner, settings.Zone);
        var props = Props.Create(() => new SlotKeeper(storage, size, proxy, createHolder));
        var keeper = system.SystemActorOf(props.OnDispatcherOf(settings), $"smr-slots-{settings.Name}");
        guardian.Tell(new RunAfterStop(keeper, new ReleaseSlot()), ActorRefs.NoSender);
    }

    protected override void PreStart() => Survey();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _store.OnAnswered(answer);
                break;
            case ReleaseSlot:
                Release(Sender);
                break;
            case var _ when _hasEnded:
                break;
            case Signal.SurveyDue:
                SurveyIfDue();
                break;
            case SurveyNeeded or SlotSpread.Released:
                Survey();
                break;
            case InventoriesKnown known:
                _zones.OnReplies(known);
                break;
            case SlotHandOver.Prepared prepared when prepared.Holder.Equals(_tenure?.Holder):
                HandOver(_tenure, prepared.Spare);
                break;
            case ActorIdentity identity:
                _failover.OnIdentity(identity);
                break;
            case string notice:
                _failover.OnNotice(Sender, notice);
                break;
            case UniqueKeyCheck.Completed table:
                OnTableChecked(table);
                break;
            case SlotSurvey.Completed survey:
                OnSurveyed(survey);
                break;
            case Signal.RenewalDue:
                Renew();
                break;
            case ClaimChecked when Sender.Equals(_tenure?.Fence):
                OnChecked(_tenure);
                break;
            case ClaimLost lost when Sender.Equals(_tenure?.Fence) && _tenure.MayOwn(lost.Highest):
                Survey();
                break;
            case ClaimLost lost when Sender.Equals(_tenure?.Fence):
                OnLost(_tenure, lost.Highest);
                Survey();
                break;
            case WriterEnded ended when Sender.Equals(_tenure?.Writer):
                OnWriterEnded(_tenure, ended.HasLostWrites);
                break;
            case ClaimChecked or ClaimLost or WriterEnded or SlotHandOver.Prepared:
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Survey()
    {
        if (_isSurveying || _hasEnded)
            return;
        _isSurveying = true;
        _surveyedAt = Now;
        Context.ActorOnSameDispatcher(_uncheckedTables.TryPeek(out var table) ? UniqueKeyCheck.Props(table) : _next.CreateSurvey());
    }

    private void OnTableChecked(UniqueKeyCheck.Completed table)
    {
        _isSurveying = false;
        if (table.IsKeyMissing)
        {
            End($"The table of {table.Journal} has accepted two events with the same persistence id and sequence number, so two nodes "
                + $"could run one member. Delete the rows of {table.Id}, add a unique key on those two columns, and restart the node.");
        }
        else if (table.Failure is { } failure)
        {
            OnUnreadable(failure);
        }
        else
        {
            _uncheckedTables.Dequeue();
            Survey();
        }
    }

    private void OnSurveyed(SlotSurvey.Completed survey)
    {
        FollowReports.Of(Context.System).ReportDatabase(_settings.Owner, isAway: survey.Failure is not null || !survey.View.IsDecided);
        var hasWritten = _next.IsPlanned;
        _isSurveying = false;
        _next.Clear();
        if (survey.Failure is { } failure)
        {
            OnUnreadable(failure);
            return;
        }

        // A claim fails if any slot has been claimed since the survey before it.
        var view = survey.View;
        var isUnchanged = view.Timeline == _failover.View.Timeline && view.Record?.Version == _failover.View.Record?.Version
            && view.Slots.Select(static slot => slot.Claim).SequenceEqual(_slots.Select(static slot => slot.Claim));
        var hasWriteFailed = hasWritten && isUnchanged;
        Observe(view);
        if (_hasEnded)
            return;
        var choice = _tenure is null && MayClaim ? SlotRules.Choose(_node, _slots, survey.Owners, _random.Next(_slots.Count)) : default;
        choice = ClusterRules.Restrict(choice, _slots, _nodes.IsUp);
        if (_others.MustYield && _tenure is { } outranked)
            YieldToOtherCluster(outranked);
        if (choice.IsStored)
            Hold(choice);
        if (!hasWriteFailed)
            _next.Plan(_slots, _tenure, choice);
        var obstacle = _others.Problem ?? _failover.Problem ?? choice.Obstacle
            ?? (_tenure is null ? HoldersWithoutWriter.DescribeWait(_slots) : _tenure.Problem);
        Publish(hasWriteFailed ? $"This node cannot write its claim of a slot: {survey.WriteFailure}" : obstacle);
        _spread.Observe(_slots, _problem is null && view.IsDecided && !_node.IsNamed ? _tenure?.Holder : null);
        if (_next.IsPlanned)
            Survey();
        else
            SurveyLater();
    }

    private void Observe(FailoverView view)
    {
        var seen = _failover.Seen;
        if (_failover.Observe(view))
            _expiry.Reset();
        var slots = view.Slots.Select(slot => _failover.Protect(_expiry.Observe(slot, Now)));
        _slots = _others.Observe(slots.Select(slot => HoldersWithoutWriter.Protect(slot, _nodes)), Now);
        _next.Observe(_slots);
        if (_tenure is not { } tenure)
            return;
        tenure.OnSurveyed(_next.Basis);

        // No check passes or fails meanwhile, and the number of a claim that was lost may repeat.
        if (tenure.IsHeldOn(view.Timeline) && _slots[tenure.Slot - 1].Claim is var newest && newest != tenure.Claim)
            OnLost(tenure, newest?.Number ?? 0, isAfterFailover: view.IsProtected);
        else if (seen != _failover.Seen && view.Server.HasStandby)
            tenure.Renew();
    }

    private void OnUnreadable(string failure)
    {
        _expiry.Reset();
        Publish(
            $"This node cannot use the slots in the database: {failure.TrimEnd('.')}. It keeps trying. If this lasts, check the database "
            + "and the connection string.");
        SurveyLater();
    }

    private void SurveyLater() =>
        Timers.StartSingleTimer(Signal.SurveyDue, _failover.IsUrgent ? FailoverWatch.UrgentInterval : SpareRules.MinInterval);

    /// <summary>The interval depends on the cluster, which may have changed since the last survey.</summary>
    private void SurveyIfDue()
    {
        _zones.Refresh();
        var isSettled = _problem is null && _tenure is not { IsWitnessed: false } && _nodes.AreSettled(_slots);
        var interval = SpareRules.SurveyInterval(_slots.Count, _zones.CountEarlierSpares(_slots), isSettled);
        if (_failover.IsUrgent || Now - _surveyedAt >= interval)
            Survey();
        else
            SurveyLater();
    }

    private void Hold(SlotChoice choice)
    {
        _tenure = new SlotTenure(Context, _storage, _store, _failover, choice, _next.Basis, _createHolder, _others.DescribeOwn);
        _log.Info("{0}: this node has claimed slot {1}, and runs the member {2}.", _subject, choice.Slot, _tenure.Claim.Member);
        _tenure.OnSurveyed(_next.Basis);
        Renew();
    }

    private void Renew()
    {
        if (_tenure is not { } tenure)
            return;
        if (tenure is { IsOverdue: true, Holder: not null })
        {
            _log.Warning(
                "{0}: this node has not been able to read its slot for {1} s, and stops the member {2} until the database answers.",
                _subject, SlotExpiry.SuspendAfter.TotalSeconds, tenure.Claim.Member);
        }

        tenure.Renew();
        Timers.StartSingleTimer(Signal.RenewalDue, SlotExpiry.RenewalInterval);
    }

    private void OnChecked(SlotTenure tenure)
    {
        var hasFailed = tenure.Holder is not null && LocalReplicas.Of(Context.System).HaveFailed(_settings.Name);
        if (!_failures.Observe(hasFailed, hasFailed ? _nodes.Spares(_slots) : [], Now))
        {
            if (tenure.OnChecked(_expiry.SeenWriters))
                Publish(problem: null);
            return;
        }

        _log.Warning(
            "{0}: the member {1} has failed on this node, which leaves slot {2} to a spare.", _subject, tenure.Claim.Member, tenure.Slot);
        if (LocalReplicas.Of(Context.System).HasFailedMachine(_settings.Name))
            FailedReplicas.Of(Context.System).OnSlotAbandoned(_settings);
        GiveUp(tenure);
    }

    private void HandOver(SlotTenure tenure, string spare)
    {
        _log.Info("{0}: this node leaves slot {1} to {2}, whose zone has fewer slots.", _subject, tenure.Slot, spare);
        GiveUp(tenure, _spread.Offer(spare));
    }

    private void YieldToOtherCluster(SlotTenure tenure)
    {
        _log.Warning("{0}: two Akka clusters hold slots, and this node leaves slot {1} to the other one.", _subject, tenure.Slot);
        GiveUp(tenure);
    }

    private void GiveUp(SlotTenure tenure, Action? onReleased = null)
    {
        _tenure = null;
        tenure.Release(tenure.Stop + onReleased);

        // If the release fails, this node must not hold that claim again: a claim has only one writer.
        _node = _node with { Process = _random.NextLong() };
    }

    private void OnWriterEnded(SlotTenure tenure, bool hasLostWrites)
    {
        if (hasLostWrites)
        {
            _log.Warning(
                "{0}: the database has lost writes of the member {1}, as after a failover. Its replicas restart, and check their records.",
                _subject, tenure.Claim.Member);
        }

        tenure.OnWriterEnded();
        Survey();
    }

    private void OnLost(SlotTenure tenure, long highest, bool isAfterFailover = false)
    {
        tenure.Stop();
        _tenure = null;
        if (highest <= tenure.Claim.Number && isAfterFailover)
        {
            _failover.OnErased(tenure);
            _node = _node with { Process = _random.NextLong() };
            return;
        }

        if (highest <= tenure.Claim.Number)
        {
            End($"The database has lost this node's claim of slot {tenure.Slot}. {AcknowledgedRecord.Explanation}");
            return;
        }

        _node = _node with { HasLostSlot = true };
        _log.Warning(
            "{0}: another node has taken over slot {1} and the member {2}, because it saw no renewal for {3} s. This node is a spare now.",
            _subject, tenure.Slot, tenure.Claim.Member, SlotExpiry.Timeout.TotalSeconds);
    }

    /// <summary>Takes no slot until the process is restarted.</summary>
    private void End(string reason)
    {
        _hasEnded = true;
        _problem = reason;
        _log.Error("{0}: {1}", _subject, reason);
        Publish(reason);
    }

    private void Release(IActorRef requester)
    {
        _hasEnded = true;
        if (_tenure is null)
            requester.Tell(Done.Instance);
        else
            _tenure.Release(() => requester.Tell(Done.Instance));
    }

    private void Publish(string? problem)
    {
        if (problem is not null && _problem is null)
            _log.Warning("{0}: {1}", _subject, problem);
        _problem = problem;
        _reporter.Report(_slots, problem, FailoverTexts.OfRecord(_failover.View), _tenure?.Holder);
    }

    private sealed record ReleaseSlot : ILocalMessage;

    private enum Signal
    {
        SurveyDue,
        RenewalDue,
    }
}
