using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Tracks whether a group replicates commands or decisions, and logs the switch on request. The leader admits no command while it does not
/// know which of the two applies at the end of its log.
/// </summary>
/// <remarks>
/// The switch is an <see cref="EntryKind.AllUpgraded"/>, which also turns on <see cref="Feature.StrictFormats"/>. A shard that
/// version 1.1.0 has switched gets that entry too.
/// </remarks>
internal sealed class DecisionSwitch(IReplicaIncarnation incarnation, CommandHandler requests, DecisionProposer proposer)
    : ReplicaComponent
{
    private const int MaxDoublings = 8;

    private readonly ReplicaContext _host = incarnation.Host;
    private DecisionProgress _progress;
    private bool _isReady;
    private bool _isProposed;
    private bool _isUpgradeApplied;
    private bool _isUpgradeProposed;
    private bool _hasWarned;
    private int _snapshotRequests;
    private TimeSpan _readySince;

    /// <summary>True if the state machine supports decisions.</summary>
    public bool CanDecide { get; set; }

    /// <summary>See <see cref="DecisionState.SwitchedAt"/>.</summary>
    public LogIndex SwitchedAt => _progress.SwitchedAt;

    public bool IsOn => SwitchedAt > LogIndex.Zero;

    /// <summary>True if the leader must hold back commands. A switch that the core refuses delays them only briefly.</summary>
    public bool IsUndetermined => CanDecide && !proposer.IsActive
        && (!_isReady || _isProposed || IsOn
            || (_host.WantsDecisions && _host.Clock < _readySince + (2 * ElectionTimeout)));

    /// <summary>See <see cref="GroupStatus.HandlerChangeWarning"/>.</summary>
    private string? Warning =>
        !CanDecide ? null
        : !IsOn ? "Command handlers must not change: this shard replicates commands, and runs their handlers again at every restart. "
            + "Switch the region with RegionClient.ReplicateDecisions."
        : NeedsSnapshot ? $"Command handlers must not change until this member has a snapshot after index {_progress.LastCommandAt}."
        : null;

    private bool NeedsSnapshot => IsOn && incarnation.Core.SnapshotId.Index < _progress.LastCommandAt;

    private bool AwaitsUpgrade => _isReady && IsOn && !_isUpgradeApplied && !_isUpgradeProposed;

    private TimeSpan ElectionTimeout => _host.Settings.Raft.ElectionTimeoutMin;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override void Register(ComponentRoutes routes) => routes.On<DecisionsWanted>(_ => Check());

    public override GroupStatus AddStatus(GroupStatus status) => status with { ReplicatesDecisions = IsOn, HandlerChangeWarning = Warning };

    /// <summary>Handles the state machine's progress, before the core learns of it.</summary>
    public void OnApplied(in DecisionProgress progress, bool isUpgraded)
    {
        var wasOn = IsOn;
        (_progress, _isUpgradeApplied) = (progress, isUpgraded);
        if (IsOn && !wasOn)
            CheckLater(TimeSpan.Zero);
    }

    public override void OnLevelReady()
    {
        (_isReady, _readySince) = (true, _host.Clock);
        if (CanDecide)
            CheckLater(TimeSpan.Zero);
    }

    public override void OnLeadershipLost()
    {
        (_isReady, _isProposed, _isUpgradeProposed) = (false, false, false);
        proposer.Stop();
    }

    /// <summary>Fails the command whose handler is stuck, and admits no further command in this term.</summary>
    public void FailStuck(PendingCommand stuck, string reason)
    {
        _isReady = false;
        proposer.FailStuck(stuck, reason);
    }

    /// <summary>Turns on the strict formats, unless the log already shows them.</summary>
    public void RecordUpgrade()
    {
        if (AwaitsUpgrade && !requests.Admission.IsPaused)
            _isUpgradeProposed = TryLog();
    }

    /// <summary>Takes the next step of the switch, if there is one.</summary>
    private void Check()
    {
        RecordUpgrade();
        if (AwaitsUpgrade)
            CheckLater(ElectionTimeout);
        if (_isReady && IsOn && !proposer.IsActive)
            proposer.Start();
        if (_isReady && CanDecide && !IsOn && !_isProposed && _host.WantsDecisions)
            Propose();
        if (NeedsSnapshot)
        {
            _hasWarned = true;
            var acceptsLoss = _host.Settings.LossyState == LossyStateHandling.Warn;
            incarnation.Step(acceptsLoss ? Input.SnapshotWanted() : Input.OptionalSnapshotWanted());
            CheckLater(Backoff.Doubled(ElectionTimeout, Math.Min(_snapshotRequests++, MaxDoublings)));
        }
        else if (IsOn && _hasWarned)
        {
            _hasWarned = false;
            _host.Log.Info(
                "Group {0}: member {1} replicates decisions and no longer runs earlier command handlers.",
                _host.Settings.Name, _host.Settings.NodeName);
        }

        requests.Admission.ProposeAgain();
    }

    private bool TryLog() => incarnation.TryLog(EntryKind.AllUpgraded) && _isReady;

    private void Propose()
    {
        _isProposed = TryLog();
        if (!_isProposed)
            CheckLater(IsUndetermined ? _host.Settings.Raft.HeartbeatInterval / 4 : ElectionTimeout);
    }

    private void CheckLater(TimeSpan delay)
    {
        if (delay == TimeSpan.Zero)
            CheckTimer.Post();
        else
            CheckTimer.Start(delay);
    }
}
