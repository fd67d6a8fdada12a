using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Node.Stopping;

/// <summary>
/// To the guardian: the node is leaving, so its replicas must transfer leadership. Outside an Akka.Cluster, its proxies close too. The
/// reply is <see cref="Done"/>, within the configured timeout.
/// </summary>
internal sealed record TransferLeaderships : ILocalMessage
{
    public static TransferLeaderships Instance { get; } = new();
}

/// <summary>
/// To the guardian: the proxies must reject new requests, and complete the pending ones. The reply is <see cref="Done"/>, within the
/// configured timeout.
/// </summary>
internal sealed record CloseProxies : ILocalMessage
{
    public static CloseProxies Instance { get; } = new();
}

/// <summary>To the guardian: run a <see cref="ClusterActorWait"/> if the node was downed. The reply is <see cref="Done"/>.</summary>
internal sealed record AwaitClusterActors : ILocalMessage
{
    public static AwaitClusterActors Instance { get; } = new();
}

/// <summary>To the guardian: run a <see cref="StoppingNodeWait"/> if the node has replicas. The reply is <see cref="Done"/>.</summary>
internal sealed record AwaitStoppingNodes(TimeSpan Limit) : ILocalMessage;

/// <summary>To the guardian: on <see cref="StopGroups"/>, first send this request and wait for <see cref="Done"/>.</summary>
internal sealed record RunBeforeStop(IActorRef Actor, object Request) : ILocalMessage;

/// <summary>To the guardian: on <see cref="StopGroups"/>, send this request last, and wait for <see cref="Done"/>.</summary>
internal sealed record RunAfterStop(IActorRef Actor, object Request) : ILocalMessage;

/// <summary>
/// To the guardian: the actor system is terminating, so stop the groups' actors. The reply is <see cref="Done"/>, once all have stopped.
/// </summary>
internal sealed record StopGroups : ILocalMessage
{
    public static StopGroups Instance { get; } = new();
}

/// <summary>The part of the <see cref="SmrGuardian"/> that executes the <see cref="ShutdownTasks"/>.</summary>
internal sealed class NodeShutdown(IUntypedActorContext context, ActorTimers timers, SmrSettings settings)
{
    private readonly bool _isInCluster = BootstrapValidator.IsInCluster((ExtendedActorSystem)context.System);
    private readonly SortedDictionary<string, GroupStarted> _groups = new(StringComparer.Ordinal);
    private readonly HashSet<IActorRef> _handingOver = [];
    private readonly List<IActorRef> _handOverRequesters = [];
    private readonly List<RunBeforeStop> _finalSteps = [];
    private readonly List<RunAfterStop> _stepsAfterStop = [];
    private readonly HashSet<IActorRef> _stopping = [];
    private IReadOnlyList<Address> _otherNodes = [];
    private IActorRef? _stopRequester;
    private int _runningSteps;
    private bool _isLeaving;
    private bool _areProxiesClosing;

    /// <inheritdoc cref="NodeInventory.IsStopping" />
    public bool IsStopping =>
        _isInCluster && CoordinatedShutdown.Get(context.System).ShutdownReason is not null
        && (!_areProxiesClosing || _handingOver.Count > 0);

    private IEnumerable<IActorRef> Replicas => _groups.Values.Select(static group => group.Replica).OfType<IActorRef>();

    public void Add(GroupStarted started)
    {
        _groups[started.Settings.Name] = started;
        if (_areProxiesClosing)
            started.Proxy.Tell(PrepareToLeave.Instance);
        if (_isLeaving)
            started.Replica?.Tell(PrepareToLeave.Instance);
    }

    /// <summary>Handles a message of the shutdown. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case TransferLeaderships:
                _isLeaving = true;
                HandOver(ofProxies: !_isInCluster, ofReplicas: true);
                return true;
            case CloseProxies:
                ArchiveContext.Of(context.System).OnProxiesClosed();
                HandOver(ofProxies: true, ofReplicas: false);
                return true;
            case ReadyToLeave:
                _handingOver.Remove(context.Sender);
                ConfirmIfHandedOver();
                return true;
            case Signal.HandOverTimedOut:
                AbandonHandOver();
                return true;
            case AwaitClusterActors:
                OnExiting(Cluster.Cluster.Get(context.System));
                return true;
            case AwaitStoppingNodes wait when _otherNodes.Count > 0 && Replicas.Any():
                context.ActorOnSameDispatcher(StoppingNodeWait.Props(_otherNodes, wait.Limit, context.Sender));
                return true;
            case TakeFinalSnapshots when settings.StopSnapshotTimeout > TimeSpan.Zero && _groups.Count > 0:
                var limit = ShutdownTasks.SnapshotLimit((ExtendedActorSystem)context.System, settings);
                context.ActorOnSameDispatcher(FinalSnapshots.Props([.. Replicas], limit, context.Sender));
                return true;
            case AwaitStoppingNodes or TakeFinalSnapshots:
                context.Sender.Tell(Done.Instance);
                return true;
            case RunBeforeStop step:
                _finalSteps.Add(step);
                return true;
            case RunAfterStop step:
                _stepsAfterStop.Add(step);
                return true;
            case StopGroups:
                _stopRequester = context.Sender;
                _runningSteps = _finalSteps.Count;
                _finalSteps.ForEach(one => one.Actor.Tell(one.Request, context.Self));
                StopAfterFinalSteps();
                return true;
            case Done:
                _runningSteps--;
                StopAfterFinalSteps();
                return true;
            case Terminated stopped:
                _stopping.Remove(stopped.ActorRef);
                ConfirmIfStopped();
                return true;
            default:
                return false;
        }
    }

    private void HandOver(bool ofProxies, bool ofReplicas)
    {
        _handOverRequesters.Add(context.Sender);
        _areProxiesClosing |= ofProxies;
        foreach (var group in _groups.Values)
        {
            // Proxies first, so that no new requests arrive while leadership is transferred.
            if (ofProxies)
                HandOverBy(group.Proxy);
            if (ofReplicas && group.Replica is { } replica)
                HandOverBy(replica);
        }

        timers.StartSingleTimer(Signal.HandOverTimedOut, settings.HandOverTimeout);
        ConfirmIfHandedOver();
    }

    private void HandOverBy(IActorRef actor)
    {
        if (_handingOver.Add(actor))
            actor.Tell(PrepareToLeave.Instance);
    }

    private void AbandonHandOver()
    {
        context.GetLogger().Warning(
            "{0} replicas and proxies have not handed over leadership or completed their pending requests within {1} ms. "
            + "The node leaves anyway.", _handingOver.Count, settings.HandOverTimeout.TotalMilliseconds);
        _handingOver.Clear();
        ConfirmIfHandedOver();
    }

    private void ConfirmIfHandedOver()
    {
        if (_handingOver.Count > 0)
            return;
        foreach (var requester in _handOverRequesters)
            requester.Tell(Done.Instance);
        _handOverRequesters.Clear();
        timers.Cancel(Signal.HandOverTimedOut);
    }

    /// <summary>Records the other nodes, because the cluster's state is empty after this phase.</summary>
    private void OnExiting(Cluster.Cluster cluster)
    {
        if (cluster.IsTerminated || cluster.SelfMember.Status == MemberStatus.Down)
        {
            context.ActorOnSameDispatcher(ClusterActorWait.Props(settings.HandOverTimeout, context.Sender));
            return;
        }

        var state = cluster.State;
        _otherNodes = [.. state.Members.Except(state.Unreachable).Select(static member => member.Address).Except([cluster.SelfAddress])];
        context.Sender.Tell(Done.Instance);
    }

    private void StopAfterFinalSteps()
    {
        if (_runningSteps > 0)
            return;

        // Proxies first, so that they can complete pending requests while the replica still runs.
        foreach (var group in _groups.Values)
        {
            StopOne(group.Proxy);
            if (group.Replica is { } replica)
                StopOne(replica);

            // Do not wait for running effects. The next leader retries them.
            if (group.EffectExecutor is { } effectExecutor)
                context.System.Stop(effectExecutor);
        }

        _groups.Clear();
        ConfirmIfStopped();
    }

    private void StopOne(IActorRef actor)
    {
        if (!_stopping.Add(actor))
            return;
        context.Watch(actor);
        context.System.Stop(actor);
    }

    private void ConfirmIfStopped()
    {
        if (_stopping.Count > 0)
            return;
        _runningSteps = _stepsAfterStop.Count;
        _stepsAfterStop.ForEach(one => one.Actor.Tell(one.Request, context.Self));
        _stepsAfterStop.Clear();
        if (_runningSteps == 0)
            _stopRequester?.Tell(Done.Instance);
    }

    private enum Signal
    {
        HandOverTimedOut,
    }
}
