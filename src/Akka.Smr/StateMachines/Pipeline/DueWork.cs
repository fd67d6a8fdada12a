using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.StateMachines.Pipeline;

/// <summary>Turns due timers into commands, and keeps the timers and effects whose commands the leader cannot run.</summary>
internal sealed class DueWork(PipelineContext context)
{
    // Bounds the work of one search for due timers, which skips these.
    private const int MaxFiringTimers = 256;

    // Schedulers do not accept delays of more than a few weeks, and checking early is harmless.
    private static readonly TimeSpan MaxSleep = TimeSpan.FromDays(1);

    // The keys of the timers whose commands are in the pipeline.
    private readonly HashSet<string> _firing = new(StringComparer.Ordinal);

    // The timers and effects whose commands this code cannot run. They stay pending, and the next leader tries again.
    private readonly Dictionary<WorkId, PendingTimer?> _blocked = [];

    private TimeSpan _timersPausedUntil;

    /// <summary>The time of the next search for due timers.</summary>
    public TimeSpan NextTimerAt { get; private set; } = TimeSpan.MaxValue;

    public void PauseTimers() => _timersPausedUntil = context.Clock + context.Settings.Raft.HeartbeatInterval;

    /// <summary>Lets a timer fire again, because its command has left the pipeline.</summary>
    public void OnResolved(PendingTimer timer) => _firing.Remove(timer.Key);

    public void AddDueTimers(Queue<PendingCommand> arrivals, int parkedTimers)
    {
        var work = context.Entries.ScheduledWork;
        NextTimerAt = TimeSpan.MaxValue;
        if (context.Clock < _timersPausedUntil)
        {
            NextTimerAt = _timersPausedUntil;
            return;
        }

        if (_blocked.Count > 0)
            ForgetEndedWork();
        if (!work.HasPendingWork || work.IsSuspended)
            return;
        var now = context.ClusterTimeTicks;
        foreach (var timer in work.Timers)
        {
            if (timer.DueTicks > now)
                NextTimerAt = context.Clock + new TimeSpan(Math.Min(timer.DueTicks - now, MaxSleep.Ticks));
            if (timer.DueTicks > now || _firing.Count - parkedTimers >= MaxFiringTimers)
                return;
            if (_blocked.ContainsKey(timer.Id) || !_firing.Add(timer.Key))
                continue;
            var number = context.NextNumber();
            var proposal = new Proposal(-number, EntryKind.TimeDue, default);
            arrivals.Enqueue(new PendingCommand(number, proposal, context.Clock) { Timer = timer });
        }
    }

    /// <summary>Reports a command that this code cannot run, if it belongs to a timer or an effect.</summary>
    public void Block(PendingCommand command, string reason)
    {
        if ((command.Timer?.Id ?? command.Trigger.Effect) is not { } id || !_blocked.TryAdd(id, command.Timer) || _blocked.Count > 1)
            return;
        var what = command.Timer is { } timer ? $"The timer \"{Identifiers.OnOneLine(timer.Key)}\"" : $"The result of effect {id}";
        var report = $"{what} cannot be run: {reason.TrimEnd('.')}. It stays pending until a version that can run it is deployed.";
        context.Log.Error("Group {0}: {1}", context.Settings.Name, report);
        context.Replica.Tell(new ScheduledWorkBlocked(report), context.Self);
    }

    /// <summary>Removes blocked work that was cancelled or moved, and limits how often a long list of it is searched.</summary>
    private void ForgetEndedWork()
    {
        foreach (var (id, timer) in _blocked)
        {
            if (timer is null ? !context.Entries.ScheduledWork.IsPending(id) : !context.Entries.ScheduledWork.IsPending(timer))
                _blocked.Remove(id);
        }

        if (_blocked.Count == 0)
            context.Replica.Tell(new ScheduledWorkBlocked(Reason: null), context.Self);
        if (_blocked.Count > MaxFiringTimers)
            PauseTimers();
    }
}
