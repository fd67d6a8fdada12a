using Akka.Actor;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Clustering;
using Akka.Smr.Node.Rollouts;
using Akka.Smr.Node.Stopping;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.Storage.Sqlite;

namespace Akka.Smr.Node;

/// <summary>To the guardian: a group has started on this node.</summary>
internal sealed record GroupStarted(GroupSettings Settings, IActorRef? Replica, IActorRef Proxy) : ILocalMessage, IDeadLetterSuppression
{
    /// <summary>The actor that executes the group's effects; null if there is none.</summary>
    public IActorRef? EffectExecutor { get; init; }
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
    private readonly bool _isInCluster = BootstrapValidator.IsInCluster((ExtendedActorSystem)Context.System);
    private IActorRef? _clusterObserver;
    private IActorRef? _joinFallback;
    private IActorRef? _joinWatch;
    private IActorRef _healthSurvey = ActorRefs.Nobody;
    private bool _hasCheckedDowning;

    private NodeShutdown Shutdown => field ??= new(Context, Timers, settings);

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
            case SurveyReplicas survey:
                Context.ActorOnSameDispatcher(ReplicaSurvey.Props(survey));
                break;
            case GetInventory request:
                Sender.Tell(ClusterInventory.Describe(Smr.Get(Context.System), request) with { IsStopping = Shutdown.IsStopping });
                break;
            case Signal.StartOverdue:
                foreach (var section in _notStarted.Values)
                    _log.Warning("{0}", SettingsWarnings.NeverStarted(section, StartExpectedWithin));
                break;
            case var _ when Shutdown.Receive(message):
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void Add(GroupStarted started)
    {
        Shutdown.Add(started);
        if (_notStarted.Remove(started.Settings.Name) && _notStarted.Count == 0)
            Timers.Cancel(Signal.StartOverdue);
        if (started.Replica is not null)
        {
            Timers.StartSingleTimer(started.Settings.Name, new CheckStorage(started.Settings), StorageCheckDelay);
            _healthSurvey.Tell(started);
        }

        if (!_isInCluster)
            return;
        _clusterObserver ??= Context.ActorOnSameDispatcher(ClusterObserver.Props());
        _joinWatch ??= Context.ActorOnSameDispatcher(JoinWatch.Props(expectsCluster: !settings.IsFormClusterAfterExplicit));
        if (started.Settings.FollowCluster)
            Smr.Get(Context.System).Outages.RequireCluster();
        if (!started.Settings.IsShard)
            _clusterObserver.Tell(started);
        if (started.Settings.BootstrapExpect > 0)
            Context.ActorOnSameDispatcher(ClusterWatch.Props(started));
        if (started.Replica is null)
            return;
        var checksDowning = !_hasCheckedDowning && !started.Settings.FollowCluster;
        if (checksDowning && DowningCheck.Warning(Context.System.Settings.Config) is { } warning)
            Context.ActorOnSameDispatcher(DowningWatch.Props(warning));
        _hasCheckedDowning |= checksDowning;
        if (settings.FormClusterAfter == TimeSpan.Zero)
            return;
        _joinFallback ??= Context.ActorOnSameDispatcher(ClusterJoinFallback.Props(settings));
        _joinFallback.Tell(started);
    }

    /// <summary>A group's files exist by now and can be checked.</summary>
    internal sealed record CheckStorage(GroupSettings Settings) : ILocalMessage;

    private enum Signal
    {
        StartOverdue,
    }
}
