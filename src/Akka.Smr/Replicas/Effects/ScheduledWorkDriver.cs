using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Sites;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Replicas.Upgrades;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas.Effects;

/// <summary>
/// Drives the state machine's scheduled work while this replica is the leader. It proposes an entry when a timer is due, starts effects and
/// sends pending messages. All replicas hold the scheduled work, but only the leader acts on it, and only after its state machine has
/// applied all earlier entries.
/// </summary>
internal sealed class ScheduledWorkDriver(
    IReplicaIncarnation incarnation, IActorRef machine, DecisionSwitch decisions, VersionNegotiator versions) : ReplicaComponent
{
    private readonly ReplicaContext _host = incarnation.Host;
    private ReadOnlyMemory<long> _due;

    // The number of timer entries that are proposed but not applied yet. Lost ones are proposed again after a delay. A surplus entry never
    // fires a timer early.
    private int _inflightTimerEntries;
    private TimeSpan _proposedAt;
    private readonly List<IActorRef> _requesters = [];
    private readonly SiteLease? _lease = SiteContext.Of(incarnation.Host.Context.System).LeaseFor(incarnation.Host.Settings.Owner);

    // The messages that wait for the site's lease. They are sent at most once, so those beyond max-pending-requests are dropped.
    private readonly Queue<PendingTell> _heldTells = new();
    private bool _isActive;
    private bool _isLeaderReady;
    private bool _hasStartedEffects;

    // In cluster time. The log may hold a later time than _persistedTicks: it is read only when a checkpoint seems due.
    private long _leaderSinceTicks;
    private long _persistedTicks;

    /// <summary>See <see cref="ScheduledWorkChanged.Due"/>; null unless this replica drives the scheduled work.</summary>
    public ReadOnlyMemory<long>? Due => _isActive ? _due : (ReadOnlyMemory<long>?)null;

    private TimeSpan ProposalTimeout => 4 * _host.Settings.Raft.HeartbeatInterval;

    private long NextCheckpoint =>
        TimeCheckpoints.Next(_persistedTicks, _due.Span[0], _leaderSinceTicks, _host.Settings.TimerCheckpointInterval);

    private ReplicaTimer DueTimer => field ??= new(incarnation, TimerDue);

    private ReplicaTimer LeaseTimer => field ??= new(incarnation, TimerDue);

    public override void Register(ComponentRoutes routes)
    {
        routes.OnLeader<ResumeScheduledWork>(_ => Resume(_host.Sender));
        routes.OnLeader<DiscardCall>(Discard);
        routes.From<ScheduledWorkChanged>(machine, OnUpdate);
        routes.From<EffectsOverdue>(sender => sender.Equals(_host.EffectExecutor), OnOverdue);
    }

    /// <summary>Takes over the scheduled work once the leader is ready.</summary>
    public override void OnLevelReady()
    {
        _isLeaderReady = true;
        machine.Tell(DescribeScheduledWork.Instance, _host.Me);
    }

    /// <summary>Drives the scheduled work only while the site is the primary.</summary>
    public void OnSiteRoleChanged()
    {
        if (!_host.Site.TakesCommands)
            Deactivate();
        else if (_isLeaderReady && !_isActive)
            OnLevelReady();
    }

    /// <summary>Stops driving the scheduled work when leadership is lost.</summary>
    public override void OnLeadershipLost()
    {
        _isLeaderReady = false;
        Deactivate();
    }

    public override void Stop()
    {
        OnLeadershipLost();
        _host.Health.BlockedWork = null;
    }

    /// <summary>Logs the cluster time after a simulation has advanced it, and checks the timers again.</summary>
    public void OnTimeSkipped()
    {
        ProposeTimerEntries(1);
        CheckTimers();
    }

    /// <summary>Handles an update from the state machine.</summary>
    public void OnUpdate(ScheduledWorkChanged update)
    {
        _host.Health.WorkLoss = update.Lost.Last ?? _host.Health.WorkLoss;

        // Ignore changes before the first full update, which includes them.
        if (!_isLeaderReady || !(_isActive || update.IsFull) || !_host.Site.TakesCommands)
            return;
        if (!_isActive)
            (_leaderSinceTicks, _persistedTicks) = (incarnation.Core.ClusterTimeAt(_host.Now).Ticks, 0);
        _isActive = true;
        _host.Metrics.SetAsideTimers = update.SetAside.Timers;
        _host.Metrics.SetAsideResults = update.SetAside.Results;
        _host.Metrics.PendingEffects = update.PendingEffects;
        _host.Metrics.WorkLost(update.Lost.Count);
        if (update.IsFull)
            _host.Health.IsWorkSuspended = update.IsSuspended;
        if (update is { IsFull: true, IsSuspended: false })
            Answer(new AdministrationDone(true, false, "", null));
        _due = update.Due;
        _inflightTimerEntries = Math.Max(0, _inflightTimerEntries - update.Elapsed);
        foreach (var pending in update.Tells)
        {
            if (_heldTells.Count == 0 && _lease is not { IsHeld: false })
                Tell(pending);
            else if (_heldTells.Count < _host.Settings.MaxPendingRequests)
                _heldTells.Enqueue(pending);
        }

        TellHeld();
        DispatchEffects(update);
        CheckTimers();
    }

    private void OnOverdue(EffectsOverdue overdue) => _host.Health.StalledEffects = _hasStartedEffects ? overdue.Describe() : null;

    private void Deactivate()
    {
        if (!_isActive)
            return;
        (_isActive, _inflightTimerEntries, _due) = (false, 0, default);
        _host.Health.IsWorkSuspended = false;
        _host.Metrics.SetAsideTimers = 0;
        _host.Metrics.SetAsideResults = 0;
        _host.Metrics.PendingEffects = 0;
        _host.Health.StalledEffects = null;
        _heldTells.Clear();
        DueTimer.Cancel();
        Answer(new AdministrationDone(false, true, "Leadership was lost. Repeat the request.", null));
        if (_hasStartedEffects)
            _host.EffectExecutor?.Tell(StopEffects.Instance, _host.Me);
        _hasStartedEffects = false;
    }

    /// <summary>
    /// Handles an operator's request to resume the work that a restore suspended. It also succeeds if nothing is suspended.
    /// </summary>
    private void Resume(IActorRef requester)
    {
        _requesters.Add(requester);
        incarnation.Step(Input.Proposed(new[] { new Proposal(incarnation.NextNumber(), EntryKind.RestorePart, RestorePart.ResumeMarker) }));
    }

    private void Discard(DiscardCall request)
    {
        if (_isActive && _host.EffectExecutor is { } executor)
            executor.Tell(request, _host.Sender);
        else
            _host.Sender.Tell(new AdministrationDone(false, false, "The leader runs no calls yet.", null) { IsRetryable = true }, _host.Me);
    }

    private void Answer(AdministrationDone answer)
    {
        foreach (var requester in _requesters)
            requester.Tell(answer, _host.Me);
        _requesters.Clear();
    }

    /// <summary>Checks whether a timer is due.</summary>
    private void TimerDue()
    {
        if (_host.Clock >= _proposedAt + ProposalTimeout)
            _inflightTimerEntries = 0;
        TellHeld();
        CheckTimers();
    }

    private void TellHeld()
    {
        while (_heldTells.Count > 0 && _lease!.IsHeld)
            Tell(_heldTells.Dequeue());
        if (_heldTells.Count > 0)
            LeaseTimer.Start(_host.Settings.Raft.HeartbeatInterval);
    }

    private void CheckTimers()
    {
        if (!_isActive || _due.IsEmpty)
            return;
        if (decisions.IsPending)
        {
            DueTimer.Start(_host.Settings.Raft.HeartbeatInterval);
            return;
        }

        var now = incarnation.Core.ClusterTimeAt(_host.Now).Ticks;
        var due = 0;

        // With decisions, the state machine fires the timers itself. Only the checkpoints of the time are left to do here.
        while (!decisions.IsOn && due < _due.Length && _due.Span[due] <= now)
            due++;

        // Schedule the next check: for the first timer that is not due yet, and for proposals that may have been lost.
        var wait = decisions.IsOn ? CappedDelay(long.MaxValue) : due < _due.Length ? CappedDelay(_due.Span[due] - now) : ProposalTimeout;
        if (due > 0 && ProposalTimeout < wait)
            wait = ProposalTimeout;
        var needsCheckpoint = due == 0 && TakeCheckpoint(now);
        if (due == 0 && NextCheckpoint - now < wait.Ticks)
            wait = new TimeSpan(NextCheckpoint - now);
        DueTimer.Start(wait);

        // An entry for which no timer is due changes nothing but the cluster time.
        if (needsCheckpoint)
            ProposeTimerEntries(1);
        else if (due > _inflightTimerEntries && !versions.HoldsCommands)
            ProposeTimerEntries(due - _inflightTimerEntries);
    }

    /// <summary>Returns whether the cluster time must be written now, and if so counts it as written.</summary>
    private bool TakeCheckpoint(long now)
    {
        if (now < NextCheckpoint)
            return false;
        var last = incarnation.Core.LastEntry.Index;
        if (last > incarnation.Core.SnapshotId.Index)
            _persistedTicks = Math.Max(_persistedTicks, incarnation.Core.Read(last, last, 1).Span[0].ClusterTimeTicks);
        if (now < NextCheckpoint)
            return false;
        _persistedTicks = now;
        return true;
    }

    private void ProposeTimerEntries(int timers)
    {
        var kind = CommandKinds.StrictOf(EntryKind.TimeDue, incarnation);
        var proposals = new Proposal[timers];
        for (var i = 0; i < timers; i++)
            proposals[i] = new Proposal(incarnation.NextNumber(), kind, ReadOnlyMemory<byte>.Empty);
        var before = incarnation.Core.LastEntry;
        incarnation.Step(Input.Proposed(proposals));
        if (incarnation.Core.LastEntry == before)
            return;
        _inflightTimerEntries += timers;
        _proposedAt = _host.Clock;
    }

    private void DispatchEffects(ScheduledWorkChanged update)
    {
        if (update is { Opened.Count: 0, Closed.Count: 0 } || _host.EffectExecutor is not { } executor)
            return;
        if (_hasStartedEffects)
        {
            executor.Tell(new EffectsChanged(update.Opened, update.Closed) { Withdrawn = update.Withdrawn }, _host.Me);
            return;
        }

        // The first effects of this leadership. Any earlier pending effects would have come with the full update.
        _hasStartedEffects = true;
        var prefix = IdempotencyKeys.PrefixOf(incarnation.Core.Group);

        // One update can cover both the entry that starts an effect and the entry that cancels it.
        List<PendingEffect> pending = [.. update.Opened.ExceptBy(update.Closed, static effect => effect.Id)];
        executor.Tell(new StartEffects(prefix, pending) { Forks = incarnation.Forks }, _host.Me);
    }

    private void Tell(PendingTell pending)
    {
        if (pending.Target is { } target)
            target.Tell(pending.Message, ActorRefs.NoSender);
        else
            _host.Context.System.ActorSelection(pending.Path!).Tell(pending.Message, ActorRefs.NoSender);
    }

    // Schedulers do not accept delays of more than a few weeks, and checking early is harmless.
    private static TimeSpan CappedDelay(long ticks) => ticks < TimeSpan.TicksPerDay ? new TimeSpan(ticks) : TimeSpan.FromDays(1);
}
