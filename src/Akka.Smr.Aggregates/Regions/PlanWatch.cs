using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Keeps a node's copy of the plan up to date and sends the node's heartbeats. One poll is in flight at a time. The next follows quickly
/// while the plan is about to change, and otherwise after <c>beacon-interval</c>.
/// </summary>
internal sealed class PlanWatch
{
    // The poll interval while the region is bootstrapping, a move or handover is in progress, or this site is not the primary.
    private static readonly TimeSpan FastPollInterval = TimeSpan.FromMilliseconds(250);

    private readonly ActorTimers _timers;
    private readonly RegionSettings _settings;
    private readonly IActorRef _region;
    private readonly IActorRef _coordinator;
    private readonly ILoggingAdapter _log;
    private readonly RestoreSource _restore;
    private readonly string _address;
    private readonly bool _hasAggregates;
    private readonly bool _mayBeCoordinator;
    private readonly StoredBootstrapId? _bootstrapId;
    private readonly ClusterFollower? _cluster;
    private bool _isRefreshing;

    // True if the reply to the poll in flight may be outdated already.
    private bool _mustPollAgain;
    private string? _readError;

    // False at the start and after a failed heartbeat. Another node may have this name by then, so the plan is read before a heartbeat.
    private bool _knowsOwnEntry;

    // True once group 0 has accepted a heartbeat. Until then, this node may have its plan only from its own outdated replica.
    private bool _isBootstrapIdConfirmed;

    // A new region must record bootstraps, and then be switched to decisions, before it gets its shards. This node's heartbeats do not
    // bootstrap it until then.
    private bool _hasRequestedDecisions;

    public PlanWatch(
        IActorContext context, ActorTimers timers, RegionGroups groups, IActorRef coordinator, LocalReplicaManager? replicas)
    {
        var settings = groups.Settings;
        (_timers, _settings, _region, _coordinator, _hasAggregates) = (timers, settings, context.Self, coordinator, replicas is not null);
        _bootstrapId = replicas?.BootstrapId;
        _bootstrapId?.Start(context);
        Pause = new HeartbeatPause(context, settings.NodeName);
        _log = context.System.Log;
        _cluster = ClusterFollower.Start(context, groups, _hasAggregates);
        _restore = new RestoreSource(settings, Smr.Get(context.System));
        _address = ((ExtendedActorSystem)context.System).Provider.DefaultAddress.ToString();
        CopyCheck = new NodeCopyCheck((ExtendedActorSystem)context.System, context.Self, timers, groups);
        _mayBeCoordinator = _hasAggregates && Smr.Get(context.System).HasReplica(RegionGroups.NameOf(settings.Name, 0));
    }

    /// <summary>The reason why this node cannot obtain a newer plan; null if there is no known problem.</summary>
    public string? LastError => CopyCheck.Refusal ?? _readError ?? (MayRoute ? null : CopyCheck.Obstacle);

    /// <summary>False while requests must wait, because the plan may not be that of this node's region.</summary>
    public bool MayRoute => Loss is null && !(SendsHeartbeats && CopyCheck.Obstacle is not null);

    /// <summary>The check that this node is the only one of its name. A reply about it is the plan that precedes a heartbeat.</summary>
    public NodeCopyCheck CopyCheck { get; }

    public HeartbeatPause Pause { get; }

    /// <summary>The plan version since which this node is part of the region; null while its plan may be an unchanged copy.</summary>
    public long? ArrivedAt { get; private set; }

    /// <summary>The reason why the region must serve nothing; null unless group 0 was bootstrapped a second time.</summary>
    public string? Loss { get; private set; }

    /// <summary>False while this site is not the primary, or the plan does not list its nodes yet. The node then only reads.</summary>
    public bool SendsHeartbeats { get; set; } = true;

    /// <summary>True if a node that sends no heartbeats reads through the leader. Its own replica may have missed the promotion.</summary>
    public bool IsAtPrimary { get; set; }

    /// <summary>Polls for a newer plan.</summary>
    public void Poll(RegionPlan plan)
    {
        if (_bootstrapId is { IsAwaited: true })
            return;
        if (!SendsHeartbeats)
        {
            var query = new SmrQuery(PlanAfter(plan), IsAtPrimary ? ReadConsistency.Linearizable : ReadConsistency.Local);
            PlanRequest.Send(_coordinator, query, MessageKind.Query, new ActorCompletion(_region, PollDue.Instance));
            return;
        }

        // Any current or former replica can return the plan, even without a leader.
        if (!_hasAggregates || !plan.IsFounded)
            Ask(PlanAfter(plan), MessageKind.Query);
        if (!_hasAggregates)
            return;
        if (_mayBeCoordinator && !plan.IsFounded)
            _coordinator.RequestStatus(_address, new ActorCompletion(_region, Request.OwnStatus));
        else
            SendHeartbeat(plan, isCoordinator: false);
    }

    /// <summary>Returns true if the message belongs to the stored bootstrap id, the cluster or the <see cref="CopyCheck"/>.</summary>
    public bool TryHandle(object message, IActorRef sender, RegionPlan plan)
    {
        if (ClusterFollower.IsReasonToPoll(message))
        {
            PollAtOnce();
            return true;
        }

        var wasAwaited = _bootstrapId is { IsAwaited: true };
        if (_bootstrapId?.TryHandle(message) != true)
            return CopyCheck.TryHandle(message, sender);

        // A node whose disk fails still routes requests.
        if (wasAwaited)
            Poll(plan);
        return true;
    }

    /// <summary>Requests the latest plan immediately, because a shard's reply has shown that a newer one exists.</summary>
    public void Refresh(RegionPlan plan)
    {
        if (_isRefreshing)
            return;
        _isRefreshing = true;
        var query = new SmrQuery(PlanAfter(plan), ReadConsistency.Linearizable);
        PlanRequest.Send(_coordinator, query, MessageKind.Query, new ActorCompletion(_region, query));
    }

    /// <summary>Handles a reply. Returns the plan if it is newer.</summary>
    public RegionPlan? OnReply(RequestCompleted completed, RegionPlan plan)
    {
        var newer = completed.Result is { IsDone: true, Value: PlanUpdate { Plan: { } found } } && Accept(found, plan) ? found : null;
        RecordError(completed.Result);
        if (completed is { About: NodeHeartbeat, Result.Value: PlanUpdate reply } && !IsForeign(reply.Plan ?? plan, plan))
            _isBootstrapIdConfirmed = true;
        if ((newer is not null || completed.About is NodeCopyCheck) && _hasAggregates && SendsHeartbeats
            && !CopyCheck.Admits(newer ?? plan))
            newer = null;
        if (completed.About is NodeHeartbeat or NodeCopyCheck)
            _knowsOwnEntry = completed.Result.IsDone || PlanRequest.IsUnreadable(completed.Result);
        if (completed.Result.Value is PlanUpdate { Plan: { IsFounded: true } received } update)
            RecordArrival(received, update.IsFromMovedNode);
        if (SendsHeartbeats && BootstrapIdOf(newer ?? plan) is { } bootstrapId)
            _bootstrapId?.Keep(bootstrapId);
        if (newer is not null && _hasAggregates)
            _restore.Check(newer);
        var hasResumed = completed.About is NodeHeartbeat && Pause.OnReply(completed.Result.Value as PlanUpdate, plan);
        if (newer is not null)
            Pause.End();
        _cluster?.OnReply(completed, newer ?? plan);
        if (completed.About is SmrQuery)
            _isRefreshing = false;
        else if (completed.About is Request.OwnStatus)
            OnStatus(completed.Result, plan);
        else if (completed is { About: NodeHeartbeat, Result.IsDone: true } && MustRequestDecisions(newer ?? plan))
            Ask(new RecordBootstraps([]), MessageKind.Command);
        else if (completed is { About: RecordBootstraps, Result.IsDone: true })
            Ask(new EnableDecisions(OnlyIfNew: !plan.IsFounded), MessageKind.Command);
        else if (completed.About is EnableDecisions)
            OnDecisionsRequested(completed.Result, plan);
        else if (completed.About is NodeCopyCheck && _knowsOwnEntry)
            Poll(newer ?? plan);
        else if (completed.About is NodeHeartbeat or NodeCopyCheck or RecordBootstraps or PollDue || !_hasAggregates)
            SchedulePoll(newer ?? plan, hasResumed || completed is { About: NodeHeartbeat or NodeCopyCheck, Result.IsDone: false });
        return newer;
    }

    private static string? BootstrapIdOf(RegionPlan plan) => plan.IsFounded ? plan.BootstrapId ?? "" : null;

    /// <summary>
    /// Returns true if a plan replaces this node's. To keep its shards' data, a node follows no plan of another bootstrap.
    /// </summary>
    private bool Accept(RegionPlan found, RegionPlan plan)
    {
        var isForeign = IsForeign(found, plan);
        var isNewer = !isForeign && found.Version > plan.Version;
        var loss = BootstrapRecords.LossIn(found, _settings.Name)
            ?? (isForeign && found.RestoredFrom is not null ? BootstrapRecords.DescribeOutdatedNode(_settings.Name) : null);
        if (!isNewer && !(isForeign && loss is not null))
            return false;
        if (loss is not null && loss != Loss)
            _log.Error("{0}", loss);
        Loss = loss;
        return isNewer;
    }

    private bool IsForeign(RegionPlan found, RegionPlan plan) =>
        _hasAggregates && SendsHeartbeats && (_bootstrapId?.Value ?? BootstrapIdOf(plan)) is { } own && own != (found.BootstrapId ?? "");

    private void RecordArrival(RegionPlan plan, bool isFromMovedNode)
    {
        var own = _hasAggregates ? plan.Find(_settings.NodeName) : null;
        if (own?.Address == _address)
            ArrivedAt = Math.Min(ArrivedAt ?? long.MaxValue, own.ArrivedAt ?? 0);
        else if (!isFromMovedNode)
            ArrivedAt ??= plan.Version;

        // A new node that registered with a clone before its first move would count as a node of the source.
        _knowsOwnEntry &= own is not null || ArrivedAt is not null;
    }

    /// <summary>Requests any plan until the node has arrived, because a reply without one does not show what its sender has.</summary>
    private GetPlan PlanAfter(RegionPlan plan) => new(ArrivedAt is null && plan.IsFounded ? plan.Version - 1 : plan.Version);

    /// <summary>The shards switch without the plan. It records the switch for <see cref="RegionClient.GetDecisions"/>.</summary>
    private bool MustRequestDecisions(RegionPlan plan) => !plan.ReplicatesDecisions && (plan.IsFounded || !_hasRequestedDecisions);

    /// <summary>Continues a bootstrap at once.</summary>
    private void OnDecisionsRequested(in SmrResult<object?> result, RegionPlan plan)
    {
        _hasRequestedDecisions = result.IsDone;
        if (_hasRequestedDecisions && !plan.IsFounded)
            Poll(plan);
        else
            SchedulePoll(plan);
    }

    private void RecordError(in SmrResult<object?> result)
    {
        if (result.Value is PlanUpdate)
            _readError = null;
        if (!PlanRequest.IsUnreadable(result))
            return;
        var isNew = _readError is null;
        _readError = $"The plan of the region \"{_settings.Name}\" could not be read on this node; retrying. Last result: {result.Detail}";
        if (isNew)
            _log.Warning("{0}", _readError);
    }

    /// <summary>
    /// Registers the node once the coordinator group is bootstrapped, because only then can it accept heartbeats. The nodes that
    /// bootstrapped it are its members. The other nodes that started a replica as candidates are unknown to it.
    /// </summary>
    private void OnStatus(in SmrResult<object?> result, RegionPlan plan)
    {
        if (result.Value is GroupStatus status && (status.Members.Count > 0 || status.FaultKind == ReplicaFault.NotAMember))
            SendHeartbeat(plan, isCoordinator: status.Members.Any(member => member.Name == _settings.NodeName));
        else
            SchedulePoll(plan);
    }

    private void SendHeartbeat(RegionPlan plan, bool isCoordinator)
    {
        if (CopyCheck.IsBlocking)
        {
            SchedulePoll(plan);
            return;
        }

        if (!_knowsOwnEntry)
        {
            var query = new SmrQuery(PlanAfter(plan), ReadConsistency.Linearizable);
            PlanRequest.Send(_coordinator, query, MessageKind.Query, new ActorCompletion(_region, CopyCheck));
            return;
        }

        // Other nodes must not complete the node count while a coordinator member is missing: that member would be a voter that the plan
        // does not list.
        var coordinatorCount = (plan.Find(0)?.Members ?? []).Union(isCoordinator ? [_settings.NodeName] : []).Count();
        var mayBootstrap = plan.IsFounded || (coordinatorCount >= _settings.CoordinatorCount && !MustRequestDecisions(plan));
        var nodes = mayBootstrap ? _settings.BootstrapNodes : RegionParameters.NotYet;
        var parameters = new RegionParameters(nodes, _settings.Shards, _settings.Replicas)
        {
            Moves = _settings.MovesAtOnce,
            AwayAfter = _settings.AwayAfter,
            GoneAfter = _settings.ReplaceAfter,
        };
        var heartbeat = new NodeHeartbeat(_settings.NodeName, _address, _settings.Zone, parameters, plan.Version)
        {
            IsCoordinatorMember = isCoordinator,
            Backup = _restore.SeedFor(plan),
            BootstrapId = _bootstrapId?.Value ?? BootstrapIdOf(plan),
            IsBootstrapIdFromStorage = _bootstrapId?.Value is not null && !_isBootstrapIdConfirmed,
            WantsPause = Pause.IsWanted,
            WantsLargeShards = !plan.IsFounded && _settings is { State: AggregateStorage.Disk, DerivesSplitBytes: true },
        };
        heartbeat = _cluster?.Complete(heartbeat, plan) ?? heartbeat;
        var (request, kind) = Pause.IsActive && !heartbeat.IsDeparting
            ? (new SmrQuery(new GetPlan(plan.Version), ReadConsistency.Linearizable), MessageKind.Query)
            : ((object)heartbeat, MessageKind.Command);
        PlanRequest.Send(_coordinator, request, kind, new ActorCompletion(_region, heartbeat));
    }

    private void Ask(object message, MessageKind kind)
    {
        var request = kind == MessageKind.Query ? new SmrQuery(message, ReadConsistency.Local) : message;
        PlanRequest.Send(_coordinator, request, kind, new ActorCompletion(_region, message));
    }

    // After a failed heartbeat, group 0 may return empty. It must learn of this node's shards before it serves new ones.
    private void SchedulePoll(RegionPlan plan, bool isUrgent = false)
    {
        var again = PollDue.Instance;
        isUrgent |= ArrivedAt is null || plan.Nodes.Any(node => !node.IsAddressWithheld && node.UnconfirmedSince <= ArrivedAt);
        isUrgent |= plan.AwaitsErasures || plan.Nodes.Any(static node => node.IsDeparting);
        var delay = plan.IsFounded && !plan.IsMoving && SendsHeartbeats && !isUrgent ? _settings.BeaconInterval : FastPollInterval;
        if (_mustPollAgain)
            delay = TimeSpan.Zero;
        _mustPollAgain = false;
        _timers.StartSingleTimer(again, again, delay < _settings.BeaconInterval ? delay : _settings.BeaconInterval);
    }

    private void PollAtOnce()
    {
        if (_timers.IsTimerActive(PollDue.Instance))
            _timers.StartSingleTimer(PollDue.Instance, PollDue.Instance, TimeSpan.Zero);
        else
            _mustPollAgain = true;
    }

    /// <summary>Triggers the next poll.</summary>
    internal sealed record PollDue : INoSerializationVerificationNeeded
    {
        public static PollDue Instance { get; } = new();
    }

    private enum Request
    {
        OwnStatus,
    }
}
