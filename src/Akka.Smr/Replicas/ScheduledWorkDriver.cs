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
/// Sees to what is on the state machine's agenda, while this replica leads: says when time has come for a timer, has calls made, and tells what is
/// to be told. All replicas have the agenda, and only the leader acts on it, from the moment on that its machine has applied everything from before.
/// </summary>
internal sealed class ScheduledWorkDriver(IReplicaIncarnation life, IActorRef machine)
{
    private readonly ReplicaContext _host = life.Host;
    private ReadOnlyMemory<long> _due;

    // Entries in the log that let time pass, and have not been applied yet. Should they be lost, others follow after a while; one too many lets
    // nothing go off early.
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

    /// <summary>The leader is ready: what is on the agenda is its business now.</summary>
    public void TakeOver() => machine.Tell(DescribeAgenda.Instance, _host.Me);

    /// <summary>Another member leads, or nobody.</summary>
    public void LetGo()
    {
        if (!_isKept)
            return;
        (_isKept, _underWay, _due) = (false, 0, default);
        _host.Timers.Cancel(ReplicaSignals.TimerDue.Instance);
        Answer(new AdministrationDone(false, true, "Leadership was lost: ask again.", null));
        if (_hasCalls)
            _host.Calls?.Tell(StopEffects.Instance, _host.Me);
        _hasCalls = false;
    }

    /// <summary>An operator lets go on what rests since the group was restored. Where nothing does, that is said, too.</summary>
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

    /// <summary>The machine says what has changed.</summary>
    public void Hear(ScheduledWorkChanged news)
    {
        // What was asked for before the whole agenda is said stands in that.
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

    /// <summary>It may be time for a timer.</summary>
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

        // The next look: for the first one that is not due, and for those that may have been lost.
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
                    "Group {0}: the state machine asks for things to be done outside (Effects.Run), and no actor is named that does them: start the group with one, see Smr.Start. Until then they wait.",
                    _host.Settings.Name);
            }

            return;
        }

        if (_hasCalls)
        {
            calls.Tell(new CallsChanged(news.Opened, news.Closed), _host.Me);
            return;
        }

        // The first ones of this leadership; what is open was said with the whole agenda, or there was nothing.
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

    // Schedulers take no wait of more than some weeks, and clocks may be looked at in between.
    private static TimeSpan Longest(long ticks) => ticks < TimeSpan.TicksPerDay ? new TimeSpan(ticks) : TimeSpan.FromDays(1);
}
