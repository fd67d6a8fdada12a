using Akka.Actor;
using Akka.Event;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.StateMachines.Watchdog;

/// <summary>
/// The watchdog's record of one state machine actor. It measures how long the current handler has run, replaces the handler's thread, and
/// reports to the actor's parent. Except for <see cref="Activate"/>, only the watchdog calls it.
/// </summary>
internal sealed class WatchedMachine(
    HandlerWatchdog watchdog, HandlerWatch watch, IActorRef machine, IActorRef parent, Type machineType, GroupSettings settings)
{
    /// <summary>The time after which a handler's thread is replaced, so that other groups wait no longer than this.</summary>
    public static readonly TimeSpan ReplaceThreadAfter = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);

    // 1 while this record is in the watchdog's list.
    private int _isActive;
    private int? _step;
    private TimeSpan _duration;
    private TimeSpan? _reportedAt;

    /// <summary>Called by the actor when it starts a message. Makes the watchdog sample the actor until it is idle.</summary>
    public void Activate()
    {
        if (Interlocked.Exchange(ref _isActive, 1) == 0)
            watchdog.Add(this);
    }

    /// <summary>Samples the actor. Returns false if it is idle, so that the watchdog must remove this record from its list.</summary>
    /// <param name="elapsed">The time since the last call.</param>
    public bool Check(TimeSpan elapsed)
    {
        var sample = watch.TakeSample();
        if (sample is { } running && running.Step == _step)
        {
            _duration += elapsed;
            OnStillRunning(running);
            return true;
        }

        if (_reportedAt is not null && StuckActors.IsChildOf(parent, machine))
            parent.Tell(HandlerReturned.Instance, machine);
        (_step, _duration, _reportedAt) = (sample?.Step, TimeSpan.Zero, null);
        if (watch.IsRunning)
            return true;

        // The actor may start a message right now. Exactly one of the two threads then sets the flag again.
        Interlocked.Exchange(ref _isActive, 0);
        return watch.IsRunning && Interlocked.Exchange(ref _isActive, 1) == 0;
    }

    private void OnStillRunning(in HandlerWatch.Sample sample)
    {
        // During shutdown the limit does not apply, because the other state machines need a thread in order to stop.
        var lacksThread = _duration >= ReplaceThreadAfter && sample.Worker?.TryReplace(ignoresLimit: watchdog.IsShuttingDown) == false;
        if (_duration < ReplaceThreadAfter || !StuckActors.IsChildOf(parent, machine))
            return;
        if (StuckActors.IsWaitingForChildren(parent) && _duration >= ReportInterval)
        {
            watchdog.Log.Warning(
                "Group {0}: {1}. Its state machine is stopping, and is abandoned.", settings.Name, Report(sample).Describe());
            StuckActors.Abandon(parent, machine);
            return;
        }

        var threshold = sample.Kind == HandlerKind.Start ? settings.StuckHandlerTimeout : settings.StuckHandlerReportAfter;
        if (sample.Kind == HandlerKind.Keys || _duration < (_reportedAt + ReportInterval ?? threshold))
            return;
        if (lacksThread && _reportedAt is null)
            watchdog.Log.Error(
                "Group {0}: the thread of a stuck handler cannot be replaced, because the dispatcher {1} has reached its "
                + "max-replacement-threads. Other groups may stop. Fix the stuck handlers and restart this node.",
                settings.Name, sample.Worker!.PoolId);
        _reportedAt = _duration;
        parent.Tell(Report(sample), machine);
    }

    private HandlerStuck Report(in HandlerWatch.Sample sample) =>
        new(((sample.Message as ICommandEnvelope)?.Message ?? sample.Message)?.GetType() ?? machineType, _duration, sample.Token)
        {
            Kind = sample.Kind,
            HasMessage = sample.Message is not null,
        };
}
