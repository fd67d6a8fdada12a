using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Clients;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Moves this node's shards to disk once all nodes of the region have <c>state = disk</c>, and sends them the commands that
/// upgrade rows. It has one request in flight at a time. All commands are idempotent, so the members of a shard need not coordinate.
/// </summary>
/// <remarks>
/// The actor's name contains the node's setting. Nodes find out each other's setting by identifying that name, which a node of any
/// version answers.
/// </remarks>
internal sealed class DiskUpkeep(RegionGroups groups, DiskSignals signals) : UntypedActor
{
    private const string NameOnDisk = "state-disk";

    // Each further member of a shard waits this many more node heartbeats, so that usually only the first one sends commands.
    private const int BeaconsPerMember = 2;

    private readonly RegionSettings _settings = groups.Settings;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    // The shards whose replica on this node has reported that it is on disk.
    private readonly HashSet<int> _onDisk = [];

    // The shards that may need a command, each with the earliest time of its next request.
    private readonly SortedDictionary<int, TimeSpan> _due = [];
    private readonly Dictionary<int, string> _obstacles = [];

    // The nodes that have not confirmed the setting in the current survey, by the id of the question to them.
    private SortedDictionary<string, string> _unconfirmed = [];
    private RegionPlan _plan = new();
    private TimeSpan _confirmedUntil = TimeSpan.MinValue;
    private TimeSpan _nextSurvey;
    private long _surveys;
    private string? _lastNotice;
    private bool _isBusy;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private IEnumerable<RegionGroup> Hosted => _plan.Groups.Where(group => group.Number > 0 && group.Members.Contains(_settings.NodeName));

    /// <summary>Starts the actor as a child of the region's actor.</summary>
    public static IActorRef Start(IActorContext region, RegionGroups groups, DiskSignals signals) => region.ActorOnSameDispatcher(
        Props.Create(() => new DiskUpkeep(groups, signals)),
        groups.Settings.State == AggregateStorage.Disk ? NameOnDisk : "state-memory");

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Tick tick:
                OnTick(tick.Plan);
                break;
            case ActorIdentity { MessageId: string question } identity:
                if (identity.Subject is not null && _unconfirmed.Remove(question) && _unconfirmed.Count == 0)
                    OnConfirmed();
                break;
            case RequestCompleted { About: int shard, Result: var result }:
                _isBusy = false;
                OnReply(shard, result);
                break;
            default:
                Unhandled(message);
                return;
        }

        SendNext();
    }

    private void OnTick(RegionPlan plan)
    {
        _plan = plan;
        foreach (var (shard, isUpgrading) in signals.Take())
        {
            _onDisk.Add(shard);
            if (isUpgrading && plan.Find(shard) is { } group)
                Schedule(group);
        }

        foreach (var shard in _due.Keys.Where(shard => plan.Find(shard)?.Needs(_settings.NodeName) != true).ToList())
            _due.Remove(shard);
        if (_settings.State == AggregateStorage.Memory)
        {
            Notify(
                LogLevel.WarningLevel,
                "it keeps its aggregates on disk and cannot switch back, so state = memory is ignored. "
                + $"Set akka.smr.regions.{_settings.Name}.state = disk. To have more aggregates in memory, raise awake-aggregates. "
                + "To undo the switch, restore a backup from before it.");
        }
        else if (Hosted.Any(group => !_onDisk.Contains(group.Number)))
        {
            Survey();
        }
        else if (Hosted.Any())
        {
            Notify(LogLevel.InfoLevel, "all shards of this node keep their aggregates on disk.");
        }
    }

    /// <summary>Asks every node anew, because one that has confirmed the setting may have been rolled back since.</summary>
    private void Survey()
    {
        // Ticks come faster while the plan changes, and the answers need time.
        if (Now < _nextSurvey)
            return;
        _nextSurvey = Now + (_settings.BeaconInterval / 2);
        if (_unconfirmed.Count > 0)
            Notify(
                LogLevel.WarningLevel,
                "some shards keep their aggregates in memory until these nodes are running with state = disk: "
                + $"{string.Join(", ", _unconfirmed.Values)}.");
        _surveys++;
        _unconfirmed = new(StringComparer.Ordinal);
        foreach (var node in _plan.Nodes.Where(node => node.Name != _settings.NodeName))
        {
            var question = $"{_surveys}/{node.Name}";
            _unconfirmed[question] = node.Name;
            Context.ActorSelection(node.Address + Self.Path.ToStringWithoutAddress()).Tell(new Identify(question), Self);
        }

        if (_unconfirmed.Count == 0)
            OnConfirmed();
    }

    private void OnConfirmed()
    {
        _confirmedUntil = Now + (2 * _settings.BeaconInterval);
        foreach (var group in Hosted.Where(group => !_onDisk.Contains(group.Number)))
            Schedule(group);
    }

    private void Schedule(RegionGroup group)
    {
        var rank = group.Members.TakeWhile(member => member != _settings.NodeName).Count();
        _due.TryAdd(group.Number, Now + (rank * BeaconsPerMember * _settings.BeaconInterval));
    }

    private void SendNext()
    {
        if (_isBusy || _due.Count == 0 || _due.MinBy(static pair => pair.Value) is var (shard, due) && due > Now)
            return;
        if (_onDisk.Contains(shard) || Now <= _confirmedUntil)
        {
            Send(shard, new SmrQuery(new GetDiskStatus(), ReadConsistency.Linearizable));
            return;
        }

        _due.Remove(shard);
        SendNext();
    }

    private void OnReply(int shard, in SmrResult<object?> result)
    {
        if (!_due.ContainsKey(shard))
            return;
        _due[shard] = result.IsDone ? Now : Now + _settings.BeaconInterval;
        if (result.Value is not DiskStatus status)
            return;
        if (status.Obstacle is { } obstacle)
            OnObstacle(shard, obstacle);
        else if (status.Next is { } step)
            Send(shard, ProxyApi.Idempotent(step));
        else if (!status.IsOnDisk && Now <= _confirmedUntil)
            Send(shard, ProxyApi.Idempotent(new MoveToDisk()));
        else
            _due.Remove(shard);
    }

    private void OnObstacle(int shard, string obstacle)
    {
        _due[shard] = Now + _settings.AwayAfter;
        if (_obstacles.GetValueOrDefault(shard) != obstacle)
            _log.Error("Region {0}: shard {1} cannot write all its aggregates to disk. {2}", _settings.Name, shard, obstacle);
        _obstacles[shard] = obstacle;
    }

    private void Send(int shard, object request)
    {
        _isBusy = true;
        groups.Proxy(shard, _plan.AddressesOf(shard)).Submit(request, MessageKind.None, new ActorCompletion(Self, shard));
    }

    private void Notify(LogLevel level, string notice)
    {
        if (notice != _lastNotice)
            _log.Write(level, "Region {0}: {1}", _settings.Name, notice);
        _lastNotice = notice;
    }

    /// <summary>Sent with the first plan and with every node heartbeat.</summary>
    internal sealed record Tick(RegionPlan Plan) : INoSerializationVerificationNeeded;
}
