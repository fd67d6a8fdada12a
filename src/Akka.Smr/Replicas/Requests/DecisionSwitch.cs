using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime.Timers;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Logs the switch to decisions in a shard that is new, or that has replicated commands under an earlier release. The leader admits no
/// command until its state machine decides. It waits for neither the plan nor a silent member.
/// </summary>
internal sealed class DecisionSwitch(IReplicaIncarnation incarnation, CommandHandler requests, DecisionProposer proposer)
    : ReplicaComponent
{
    private const int MaxDoublings = 8;

    private readonly ReplicaContext _host = incarnation.Host;
    private DecisionProgress _progress;
    private bool _isReady;
    private bool _isProposed;
    private bool _hasWarned;
    private int _snapshotRequests;

    /// <summary>True if the state machine supports decisions.</summary>
    public bool CanDecide { get; set; }

    /// <summary>See <see cref="DecisionState.SwitchedAt"/>.</summary>
    public LogIndex SwitchedAt => _progress.SwitchedAt;

    public bool IsOn => SwitchedAt > LogIndex.Zero;

    /// <summary>True in a shard that has not applied the switch. Any entry that fires a timer would run its handler everywhere.</summary>
    public bool IsPending => CanDecide && !IsOn;

    /// <summary>True if the leader must hold back commands.</summary>
    public bool IsUndetermined => CanDecide && !proposer.IsActive;

    /// <summary>See <see cref="GroupStatus.HandlerChangeWarning"/>.</summary>
    private string? Warning =>
        IsPending ? "Command handlers must not change until this member has applied its shard's switch to decisions."
        : NeedsSnapshot ? $"Command handlers must not change until this member has a snapshot after index {_progress.LastCommandAt}."
        : null;

    private bool NeedsSnapshot => IsOn && incarnation.Core.SnapshotId.Index < _progress.LastCommandAt;

    private TimeSpan ElectionTimeout => _host.Settings.Raft.ElectionTimeoutMin;

    private ReplicaTimer CheckTimer => field ??= new(incarnation, Check);

    public override GroupStatus AddStatus(GroupStatus status) => status with { ReplicatesDecisions = IsOn, HandlerChangeWarning = Warning };

    /// <summary>Handles the state machine's progress, before the core learns of it.</summary>
    public void OnApplied(in DecisionProgress progress)
    {
        var wasOn = IsOn;
        _progress = progress;
        if (IsOn && !wasOn)
            CheckLater(TimeSpan.Zero);
    }

    public override void OnLevelReady()
    {
        _isReady = true;
        if (CanDecide)
            CheckLater(TimeSpan.Zero);
    }

    public override void OnLeadershipLost()
    {
        _isReady = false;
        _isProposed = false;
        proposer.Stop();
    }

    /// <summary>Fails the command whose handler is stuck, and admits no further command in this term.</summary>
    public void FailStuck(PendingCommand stuck, string reason)
    {
        _isReady = false;
        proposer.FailStuck(stuck, reason);
    }

    /// <summary>Takes the next step of the switch, if there is one.</summary>
    private void Check()
    {
        if (_isReady && IsOn && !proposer.IsActive)
            proposer.Start();
        if (_isReady && IsPending && !_isProposed)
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

    private void Propose()
    {
        _isProposed = incarnation.TryLog(EntryKind.AllUpgraded) && _isReady;
        if (!_isProposed)
            CheckLater(_host.Settings.Raft.HeartbeatInterval);
    }

    private void CheckLater(TimeSpan delay)
    {
        if (delay == TimeSpan.Zero)
            CheckTimer.Post();
        else
            CheckTimer.Start(delay);
    }
}
