using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Node;

/// <summary>To the guardian: a group has started on this node.</summary>
internal sealed record GroupStarted(GroupSettings Settings, IActorRef? Replica, IActorRef Proxy) : ILocalMessage, IDeadLetterSuppression
{
    /// <summary>The actor that executes the group's effects; null if there is none.</summary>
    public IActorRef? EffectExecutor { get; init; }
}

/// <summary>
/// To the guardian: the node is leaving, so its proxies must reject new requests and its replicas must transfer leadership. The reply is
/// <see cref="Done"/>, within the configured timeout.
/// </summary>
internal sealed record TransferLeaderships : ILocalMessage
{
    public static TransferLeaderships Instance { get; } = new();
}

/// <summary>
/// To the guardian: the actor system is terminating, so stop the groups' actors. The reply is <see cref="Done"/>, once all have stopped.
/// </summary>
internal sealed record StopGroups : ILocalMessage
{
    public static StopGroups Instance { get; } = new();
}

/// <summary>Tracks the groups of its node and shuts them down when the node leaves.</summary>
internal sealed class SmrGuardian(SmrSettings settings) : TimerActor
{
    /// <summary>After this time, a file-based journal has created its file.</summary>
    private static readonly TimeSpan StorageCheckDelay = TimeSpan.FromSeconds(10);

    /// <summary>A configured group or region that has not started after this time gets a warning.</summary>
    public static readonly TimeSpan StartExpectedWithin = TimeSpan.FromMinutes(1);

    private readonly SortedDictionary<string, string> _notStarted = SettingsWarnings.ExpectedGroups(Context.System.Settings.Config);
    private readonly HashSet<(string Journal, string SnapshotStore)> _checkedStorage = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<string, GroupStarted> _groups = new(StringComparer.Ordinal);
    private readonly HashSet<IActorRef> _handingOver = [];
    private readonly HashSet<IActorRef> _stopping = [];
    private readonly List<IActorRef> _waiting = [];
    private readonly bool _isInCluster = BootstrapValidator.IsInCluster((ExtendedActorSystem)Context.System);
    private IActorRef? _joinFallback;
    private IActorRef _healthSurvey = ActorRefs.Nobody;
    private bool _isLeaving;

    public static Props Props(SmrSettings settings) => Actor.Props.Create(() => new SmrGuardian(settings));

    protected override void PreStart()
    {
        // A listener of the process's meter must not influence a simulation.
        if (Context.System.Scheduler is not ISimulatedScheduler)
            _healthSurvey = Context.ActorOnSameDispatcher(HealthSurveyActor.Props(), "health");
        if (_notStarted.Count > 0)
            Timers.StartSingleTimer(Signal.StartOverdue, StartExpectedWithin);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case GroupStarted started:
                Add(started);
                break;
            case CheckStorage check:
                // The check may wait for a busy database, so groups that share their plugins are checked once.
                if (!OperatingSystem.IsWindows() || !_checkedStorage.Add((check.Settings.JournalPluginId, check.Settings.SnapshotPluginId)))
                    break;
                foreach (var warning in SqliteLogCheck.Warnings(Context.System.Settings.Config, check.Settings))
                    _log.Warning(warning);
                break;
            case SurveyInventories survey:
                Context.ActorOnSameDispatcher(InventorySurvey.Props(survey));
                break;
            case GetInventory request:
                Sender.Tell(ClusterInventory.Describe(Smr.Get(Context.System), request));
                break;
            case Signal.StartOverdue:
                foreach (var section in _notStarted.Values)
                    _log.Warning("{0}", SettingsWarnings.NeverStarted(section, StartExpectedWithin));
                break;
            case TransferLeaderships:
                _waiting.Add(Sender);
                BeginHandOver();
                break;
            case ReadyToLeave:
                _handingOver.Remove(Sender);
                AnswerOnceDone(_handingOver);
                break;
            case Signal.HandOverTimedOut:
                EndHandOver();
                break;
            case TakeFinalSnapshots when settings.StopSnapshotTimeout == TimeSpan.Zero || _groups.Count == 0:
                Sender.Tell(Done.Instance);
                break;
            case TakeFinalSnapshots:
                var replicas = _groups.Values.Select(group => group.Replica).OfType<IActorRef>().ToArray();
                Context.ActorOnSameDispatcher(FinalSnapshots.Props(replicas, settings.StopSnapshotTimeout, Sender));
                break;
            case StopGroups:
                _waiting.Add(Sender);
                Stop();
                break;
            case Terminated stopped:
                _stopping.Remove(stopped.ActorRef);
                AnswerOnceDone(_stopping);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Add(GroupStarted started)
    {
        _groups[started.Settings.Name] = started;
        if (_notStarted.Remove(started.Settings.Name) && _notStarted.Count == 0)
            Timers.Cancel(Signal.StartOverdue);
        if (_isLeaving)
        {
            started.Proxy.Tell(PrepareToLeave.Instance);
            started.Replica?.Tell(PrepareToLeave.Instance);
        }

        if (started.Replica is not null)
        {
            Timers.StartSingleTimer(started.Settings.Name, new CheckStorage(started.Settings), StorageCheckDelay);
            _healthSurvey.Tell(started);
        }

        if (!_isInCluster)
            return;
        if (started.Settings.BootstrapExpect > 0)
            Context.ActorOnSameDispatcher(ClusterWatch.Props(started));
        if (started.Replica is null || settings.FormClusterAfter == TimeSpan.Zero)
            return;
        _joinFallback ??= Context.ActorOnSameDispatcher(ClusterJoinFallback.Props(settings));
        _joinFallback.Tell(started);
    }

    private void BeginHandOver()
    {
        _isLeaving = true;
        foreach (var group in _groups.Values)
        {
            // Proxies first, so that no new requests arrive while leadership is transferred.
            HandOverBy(group.Proxy);
            if (group.Replica is { } replica)
                HandOverBy(replica);
        }

        Timers.StartSingleTimer(Signal.HandOverTimedOut, settings.HandOverTimeout);
        AnswerOnceDone(_handingOver);
    }

    private void HandOverBy(IActorRef actor)
    {
        if (_handingOver.Add(actor))
            actor.Tell(PrepareToLeave.Instance);
    }

    private void EndHandOver()
    {
        if (_handingOver.Count == 0)
            return;
        _log.Warning(
            "{0} replicas and proxies have not handed over leadership or completed their pending requests within {1} ms. "
            + "The node leaves anyway.", _handingOver.Count, settings.HandOverTimeout.TotalMilliseconds);
        _handingOver.Clear();
        AnswerOnceDone(_handingOver);
    }

    private void Stop()
    {
        // Proxies first, so that they can complete pending requests while the replica still runs.
        foreach (var group in _groups.Values)
        {
            StopOne(group.Proxy);
            if (group.Replica is { } replica)
                StopOne(replica);

            // Do not wait for running effects. The next leader retries them.
            if (group.EffectExecutor is { } effectExecutor)
                Context.System.Stop(effectExecutor);
        }

        _groups.Clear();
        AnswerOnceDone(_stopping);
    }

    private void StopOne(IActorRef actor)
    {
        if (!_stopping.Add(actor))
            return;
        Context.Watch(actor);
        Context.System.Stop(actor);
    }

    private void AnswerOnceDone(HashSet<IActorRef> awaited)
    {
        if (awaited.Count > 0)
            return;
        foreach (var requester in _waiting)
            requester.Tell(Done.Instance);
        _waiting.Clear();
        Timers.Cancel(Signal.HandOverTimedOut);
    }

    /// <summary>A group's files exist by now and can be checked.</summary>
    internal sealed record CheckStorage(GroupSettings Settings) : ILocalMessage;

    private enum Signal
    {
        StartOverdue,
        HandOverTimedOut,
    }
}
