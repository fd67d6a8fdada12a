using Akka.Event;
using Akka.Smr.Model;
using Akka.Smr.Model.Health;
using Akka.Smr.Observability;
using Akka.Smr.Protocol;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Platforms;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Replicas;

/// <summary>The current fault of a replica, if any. It is kept for status requests, and logged and published whenever it changes.</summary>
internal sealed class ReplicaHealth(ReplicaContext host)
{
    private const int MaxDiskFaults = 16;

    /// <summary>The <see cref="Detail"/> of a node beyond <c>bootstrap-expect</c>, for which it is normal not to be a member.</summary>
    public const string SpareNotice = "Other nodes of the cluster are the members of this group. This node forwards requests to them.";

    private readonly NodeWarnings _warnings = NodeWarnings.Of(host.Context.System);

    // The details of the current disk fault that were reported. The retries during an outage alternate among a few.
    private readonly HashSet<string> _diskFaults = new(StringComparer.Ordinal);
    private bool _isStuckHandlerHistorical;
    private volatile Outage? _outage;

    public StorageHealth Storage { get; } = new(host);

    /// <summary>The faults that keep this process unready.</summary>
    public FailedReplicas OfProcess { get; } = FailedReplicas.Of(host.Context.System);

    public ReplicaFault Fault { get; private set; }

    /// <summary>The fault as the node's liveness sees it. Lost writes outlast later faults, until the recovery. Thread-safe.</summary>
    public Outage? Outage => _outage;

    /// <summary>A description of the fault; null if there is none.</summary>
    public string? Detail { get; private set; }

    /// <summary>
    /// A description of the handler that is stuck; null if there is none. It is independent of <see cref="Fault"/>, which takes precedence,
    /// because either may begin and end while the other lasts.
    /// </summary>
    public string? StuckHandler { get; private set; }

    /// <summary>The cause of <see cref="Fault"/>, or else of <see cref="StuckHandler"/>.</summary>
    public ReasonCode Code => Fault != ReplicaFault.None ? ReasonCode.Other
        : StuckHandler is null ? ReasonCode.None
        : _isStuckHandlerHistorical ? ReasonCode.StuckHistoricalQuery
        : ReasonCode.Other;

    /// <inheritdoc cref="Protocol.Sites.SiteView.Wait" />
    public string? SiteWait => host.Site.Wait;

    /// <summary>The reason why this replica's last snapshot failed; null once there is a newer snapshot.</summary>
    public string? SnapshotFault { get; set; }

    /// <summary>See <see cref="GroupStatus.Culture"/>.</summary>
    public string Culture => HandlerCulture.Of(host.Context.System).Description;

    public NodePlatform Platform => NodePlatform.Of(host.Context.System);

    public int HeldFeatureLevel => host.HeldLevel;

    /// <summary>See <see cref="GroupStatus.CopyWarning"/>.</summary>
    public string? CopyWarning => host.Copies.Warning;

    /// <summary>True while there is a <see cref="CopyWarning"/>. Thread-safe.</summary>
    public bool HasCopyWarning => host.Copies.HasWarning;

    /// <summary>See <see cref="GroupStatus.PackageWarning"/>. Thread-safe.</summary>
    public string? PackageWarning => _warnings.FindOthers(host.Settings.Name, host.Settings.Region);

    /// <summary>See <see cref="GroupStatus.Following"/>.</summary>
    public FollowStatus? Following =>
        host.Settings.FollowCluster && FollowReports.Of(host.Context.System).Find(host.Settings.Owner) is { } own
            ? own with { IsOfRegion = host.Settings.Region.Length > 0 }
            : null;

    public ExternalHealth? Validators => host.Settings.ExternalOrder?.Health();

    /// <summary>See <see cref="GroupStatus.PartialTransactions"/>. Thread-safe.</summary>
    public string? PartialTransactions => WarningOf(WarningKinds.PartialTransactions);

    /// <summary>See <see cref="GroupStatus.UpgradeWarning"/>.</summary>
    public string? UpgradeWarning { get; set; }

    /// <summary>True while this replica refuses a member for its version.</summary>
    public bool HasOutdatedMembers { get; set; }

    /// <summary>True once this member, which is shutting down, has let its leader log a decision that it cannot apply.</summary>
    public bool IsOverruled { get; set; }

    /// <summary>Describes a timer or an effect's result that the deployed code cannot run.</summary>
    public string? BlockedWork { get; set; }

    /// <summary>Describes effects that keep failing, that wait too long, or that nothing executes.</summary>
    public string? StalledEffects { get; set; }

    /// <summary>See <see cref="GroupStatus.SetAsideTimers"/> and <see cref="GroupStatus.SetAsideResults"/>. Thread-safe.</summary>
    public (int Timers, int Results) SetAside => (host.Metrics.SetAsideTimers, host.Metrics.SetAsideResults);

    /// <summary>See <see cref="GroupStatus.ScheduledWorkFault"/>.</summary>
    public string? WorkFault => BlockedWork ?? StalledEffects ?? (SetAside.Timers + SetAside.Results is > 0 and var count
        ? $"Timers, effects and results that are set aside for an operator: {count}. {SetAsideRemedy}"
        : null);

    private string SetAsideRemedy => host.Settings.IsShard
        ? $"List them with: smr region set-aside {host.Settings.Region}"
        : $"The log has the exceptions of their handlers. Remove the cause, and run: smr work retry {host.Settings.Name}";

    /// <summary>See <see cref="GroupStatus.ScheduledWorkLoss"/>.</summary>
    public string? WorkLoss { get; set; }

    /// <summary>See <see cref="GroupStatus.IsScheduledWorkSuspended"/>.</summary>
    public bool IsWorkSuspended
    {
        get => host.Metrics.IsWorkSuspended;
        set => host.Metrics.IsWorkSuspended = value;
    }

    /// <summary>The latest report about content that is lost in serialization. Only changed code removes the cause.</summary>
    public string? SerializationLoss { get; private set; }

    /// <summary>The number of published events that must be fetched from other replicas.</summary>
    public long MissingEvents
    {
        get => host.Metrics.MissingEvents;
        set => host.Metrics.MissingEvents = value;
    }

    /// <summary>Returns the replica's warning of one of the <see cref="WarningKinds"/>; null if there is none. Thread-safe.</summary>
    public string? WarningOf(string kind) => _warnings.Find(kind, host.Settings.Name, host.Settings.Region);

    /// <summary>Records a fault. It is logged as a warning if the replica keeps running, and as an error otherwise.</summary>
    public void Report(ReplicaFault fault, string detail, bool isRunning = false)
    {
        if (fault == Fault && detail == Detail)
            return;
        if (fault != Fault || _diskFaults.Count >= MaxDiskFaults)
            _diskFaults.Clear();
        (Fault, Detail) = (fault, detail);
        host.Metrics.Fault = fault;
        var kind = AcknowledgedRecord.IsLossIn(detail) ? OutageKind.LostWrites : LivenessRules.KindOf(fault);
        if (_outage?.Kind != OutageKind.LostWrites)
            _outage = kind is null ? null : new Outage(kind.Value, detail);
        if (fault == ReplicaFault.DiskFault && !_diskFaults.Add(detail))
            return;

        if (IsOverruled && fault == ReplicaFault.MachineFailed)
        {
            host.Announce(LogLevel.InfoLevel, $"{host.Settings.NodeName} is shutting down, and applies no further entries.", detail);
            return;
        }

        // These faults affect all shards of a node at once. A shard's replica is also not a member at both ends of every move.
        if (host.Settings.IsShard && fault is (ReplicaFault.DiskFault or ReplicaFault.Quarantined or ReplicaFault.UnsupportedUpgrade))
            host.Announce(LogLevel.ErrorLevel, $"member {host.Settings.NodeName} is out of service ({fault}): {detail}");
        else if (host.Settings.IsShard && fault == ReplicaFault.NotAMember)
            host.Announce(LogLevel.InfoLevel, $"{host.Settings.NodeName} is not a member. The region adds or stops its replica.", detail);
        else if (detail == SpareNotice)
            host.Log.Info("Group {0}: {1}", host.Settings.Name, detail);
        else if (isRunning)
            host.Log.Warning("Group {0}, member {1}: {2}", host.Settings.Name, host.Settings.NodeName, detail);
        else
            host.Log.Error("Group {0}, member {1} is out of service ({2}): {3}", host.Settings.Name, host.Settings.NodeName, fault, detail);
        host.Publish(new SmrReplicaFaulted(host.Settings.Name, fault, detail));
    }

    /// <summary>A description of the divergence that keeps this replica out of service; null if there is none.</summary>
    public string? Divergence { get; private set; }

    /// <summary>Records a divergence. It outlasts other faults that come and go.</summary>
    public void ReportDivergence(string detail)
    {
        OfProcess.OnDiverged(host.Settings);
        Report(ReplicaFault.Diverged, Divergence = detail);
    }

    /// <summary>Lets the next recovery clear the divergence.</summary>
    public void ForgetDivergence() => Divergence = null;

    /// <summary>Clears the divergence.</summary>
    public void EndDivergence()
    {
        ForgetDivergence();
        if (Fault == ReplicaFault.Diverged)
            Recover();
    }

    /// <summary>Records and logs that a state or message loses content in serialization.</summary>
    public void ReportLoss(string report)
    {
        SerializationLoss = report;
        host.Log.Warning("Group {0}: {1}", host.Settings.Name, report);
    }

    /// <summary>Clears the fault, except for a divergence.</summary>
    public void Recover()
    {
        if (Divergence is { } divergence)
        {
            Report(ReplicaFault.Diverged, divergence);
            return;
        }

        if (Fault == ReplicaFault.None)
            return;
        if (Fault != ReplicaFault.NotAMember)
            host.Announce(LogLevel.InfoLevel, $"member {host.Settings.NodeName} has recovered from its fault ({Fault}).");
        (Fault, Detail) = (ReplicaFault.None, null);
        _outage = null;
        PublishStuckHandlerOrRecovery();
    }

    /// <summary>Sets or clears <see cref="StuckHandler"/>. Only its beginning and its end are published.</summary>
    public void SetStuckHandler(string? detail, bool isHistorical = false)
    {
        var hasChanged = (detail is null) != (StuckHandler is null);
        (StuckHandler, _isStuckHandlerHistorical) = (detail, isHistorical);
        if (hasChanged && Fault == ReplicaFault.None)
            PublishStuckHandlerOrRecovery();
    }

    private void PublishStuckHandlerOrRecovery()
    {
        host.Metrics.Fault = StuckHandler is null ? ReplicaFault.None : ReplicaFault.HandlerStuck;
        host.Publish(StuckHandler is { } stuck
            ? new SmrReplicaFaulted(host.Settings.Name, ReplicaFault.HandlerStuck, stuck)
            : new SmrReplicaRecovered(host.Settings.Name));
    }
}
