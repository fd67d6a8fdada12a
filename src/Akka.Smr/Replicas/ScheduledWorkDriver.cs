using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Replicas.Effects;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Replicas;

/// <summary>
/// Drives the state machine's scheduled work while this replica is the leader. It proposes an entry when a timer is due, starts effects and
/// sends pending messages. All replicas hold the scheduled work, but only the leader acts on it, and only after its state machine has
/// applied all earlier entries.
/// </summary>
internal sealed class ScheduledWorkDriver(IReplicaIncarnation life, IActorRef machine)
{
    private readonly ReplicaContext _host = life.Host;
    private ReadOnlyMemory<long> _due;

    // The number of timer entries that are proposed but not applied yet. Lost ones are proposed again after a delay. A surplus entry never
    // fires a timer early.
    private int _underWay;
    private TimeSpan _proposedAt;
    private readonly List<IActorRef> _askers = [];
    private bool _isKept;
    private bool _hasCalls;

    // In cluster time. The log may hold a later time than _persistedTicks: it is read only when a checkpoint seems due.
    private long _leaderSinceTicks;
    private long _persistedTicks;

    private TimeSpan Patience => 4 * _host.Settings.Raft.HeartbeatInterval;

    private long NextCheckpoint =>
        TimeCheckpoints.Next(_persistedTicks, _due.Span[0], _leaderSinceTicks, _host.Settings.TimerCheckpointInterval);

    /// <summary>Takes over the scheduled work once the leader is ready.</summary>
    public void TakeOver() => machine.Tell(DescribeAgenda.Instance, _host.Me);

    /// <summary>Stops driving the scheduled work when leadership is lost.</summary>
    public void LetGo()
    {
        if (!_isKept)
            return;
        (_isKept, _underWay, _due) = (false, 0, default);
        _host.Timers.Cancel(ReplicaSignals.TimerDue.Instance);
        Answer(new AdministrationDone(false, true, "Leadership was lost. Repeat the request.", null));
        if (_hasCalls)
            _host.Calls?.Tell(StopEffects.Instance, _host.Me);
        _hasCalls = false;
    }

    /// <summary>
    /// Handles an operator's request to resume the work that a restore suspended. It also succeeds if nothing is suspended.
    /// </summary>
    public void Release(IActorRef asker)
    {
        _askers.Add(asker);
        life.Step(Input.Proposed(new[] { new Proposal(life.NextNumber(), EntryKind.RestorePart, RestorePart.ReleaseAgenda) }));
    }

    private void Answer(AdministrationDone answer)
    {
        foreach (var asker in _askers)
            asker.Tell(answer, _host.Me);
        _askers.Clear();
    }

    /// <summary>Handles an update from the state machine.</summary>
    public void Hear(ScheduledWorkChanged news)
    {
        // Ignore changes before the first full update, which includes them.
        if (life.Role != RoleKind.Leader || !(_isKept || news.IsWhole))
            return;
        if (!_isKept)
            (_leaderSinceTicks, _persistedTicks) = (life.Core.ClusterTimeAt(_host.Now).Ticks, 0);
        _isKept = true;
        if (news is { IsWhole: true, IsResting: false })
            Answer(new AdministrationDone(true, false, "", null));
        _due = news.Due;
        _underWay = Math.Max(0, _underWay - news.Elapsed);
        foreach (var told in news.Told)
            Tell(told);
        HaveCallsMade(news);
        LookAtClock();
    }

    /// <summary>Checks whether a timer is due.</summary>
    public void TimerDue()
    {
        if (_host.Clock >= _proposedAt + Patience)
            _underWay = 0;
        LookAtClock();
    }

    private void LookAtClock()
    {
        if (!_isKept || _due.IsEmpty)
            return;
        var now = life.Core.ClusterTimeAt(_host.Now).Ticks;
        var due = 0;
        while (due < _due.Length && _due.Span[due] <= now)
            due++;

        // Schedule the next check: for the first timer that is not due yet, and for proposals that may have been lost.
        var wait = due < _due.Length ? Longest(_due.Span[due] - now) : Patience;
        if (due > 0 && Patience < wait)
            wait = Patience;
        var needsCheckpoint = due == 0 && TakeCheckpoint(now);
        if (due == 0 && NextCheckpoint - now < wait.Ticks)
            wait = new TimeSpan(NextCheckpoint - now);
        var signal = ReplicaSignals.TimerDue.Instance;
        _host.Timers.StartSingleTimer(signal, signal, wait);

        // An entry for which no timer is due changes nothing but the cluster time.
        if (needsCheckpoint)
            LetPass(1);
        else if (due > _underWay)
            LetPass(due - _underWay);
    }

    /// <summary>Returns whether the cluster time must be written now, and if so counts it as written.</summary>
    private bool TakeCheckpoint(long now)
    {
        if (now < NextCheckpoint)
            return false;
        var last = life.Core.LastEntry.Index;
        if (last > life.Core.SnapshotId.Index)
            _persistedTicks = Math.Max(_persistedTicks, life.Core.Read(last, last, 1).Span[0].ClusterTimeTicks);
        if (now < NextCheckpoint)
            return false;
        _persistedTicks = now;
        return true;
    }

    private void LetPass(int timers)
    {
        var kind = life.Core.CommonVersion >= EntryCodec.CheckedVersion ? EntryKind.TimeDue.Checked : EntryKind.TimeDue;
        var proposals = new Proposal[timers];
        for (var i = 0; i < timers; i++)
            proposals[i] = new Proposal(life.NextNumber(), kind, ReadOnlyMemory<byte>.Empty);
        var before = life.Core.LastEntry;
        life.Step(Input.Proposed(proposals));
        if (life.Core.LastEntry == before)
            return;
        _underWay += timers;
        _proposedAt = _host.Clock;
    }

    private void HaveCallsMade(ScheduledWorkChanged news)
    {
        if (news.Opened.Count == 0 && news.Closed.Count == 0)
            return;
        if (_host.Calls is not { } calls)
        {
            if (news.Opened.Count > 0)
            {
                _host.Log.Error(
                    "Group {0}: the state machine has requested effects (Effects.Run), but no actor is configured to execute them. Start the group with an effect actor; see Smr.Start. The effects stay pending until then.",
                    _host.Settings.Name);
            }

            return;
        }

        if (_hasCalls)
        {
            calls.Tell(new CallsChanged(news.Opened, news.Closed), _host.Me);
            return;
        }

        // The first effects of this leadership. Any earlier pending effects would have come with the full update.
        _hasCalls = true;
        calls.Tell(new StartEffects(IdempotencyKeys.PrefixOf(life.Core.Group), news.Opened), _host.Me);
    }

    private void Tell(PendingTell told)
    {
        if (told.Target is { } target)
            target.Tell(told.Message, ActorRefs.NoSender);
        else
            _host.Context.System.ActorSelection(told.Path!).Tell(told.Message, ActorRefs.NoSender);
    }

    // Schedulers do not accept delays of more than a few weeks, and checking early is harmless.
    private static TimeSpan Longest(long ticks) => ticks < TimeSpan.TicksPerDay ? new TimeSpan(ticks) : TimeSpan.FromDays(1);
}
