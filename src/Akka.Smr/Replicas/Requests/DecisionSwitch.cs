using Akka.Event;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Pipeline;

namespace Akka.Smr.Replicas.Requests;

/// <summary>
/// Tracks whether a group replicates commands or decisions, and logs the switch on request. The leader admits no command while it does not
/// know which of the two applies at the end of its log.
/// </summary>
/// <remarks>
/// Once all replicas are known to run 1.2.0, it also logs <see cref="EntryKind.AllUpgraded"/>, so that a later leader need not hear them.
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

    /// <summary>True if the log has an entry that no replica before 1.2.0 can pass.</summary>
    public bool IsUpgradeLogged => _isUpgradeApplied || _isUpgradeProposed;

    /// <summary>True if the leader must hold back commands. A requested switch waits briefly for the members' first responses.</summary>
    public bool IsUndetermined => CanDecide && !proposer.IsActive
        && (!_isReady || _isProposed || IsOn
            || (_host.WantsDecisions && _host.Clock < _readySince + (2 * ElectionTimeout) && !HasOlderMember));

    /// <summary>See <see cref="GroupStatus.HandlerChangeWarning"/>.</summary>
    private string? Warning =>
        !CanDecide ? null
        : !IsOn ? "Command handlers must not change: this shard replicates commands, and runs their handlers again at every restart. "
            + "Switch the region with RegionClient.ReplicateDecisions."
        : NeedsSnapshot ? $"Command handlers must not change until this member has a snapshot after index {_progress.LastCommandAt}."
        : null;

    private bool NeedsSnapshot => IsOn && incarnation.Core.SnapshotId.Index < _progress.LastCommandAt;

    private bool AwaitsUpgrade => _isReady && IsOn && !IsUpgradeLogged;

    private TimeSpan ElectionTimeout => _host.Settings.Raft.ElectionTimeoutMin;

    private bool HasOlderMember => incarnation.Core.Configuration is { } configuration && configuration.Members.ToArray().Any(
        member => member.Identity != incarnation.Self
            && incarnation.Core.VersionReadBy(member.Identity) is > 0 and < EntryCodec.DecisionVersion);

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

    public override void OnLeaderReady()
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

    /// <summary>Logs that all replicas are upgraded, if that is known and the log does not show it yet.</summary>
    public void RecordUpgrade()
    {
        if (AwaitsUpgrade && !requests.Admission.IsPaused && CommandKinds.LearnsOfUpgrade(incarnation))
            _isUpgradeProposed = TryLog(EntryKind.AllUpgraded);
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

    private bool TryLog(EntryKind kind)
    {
        var before = incarnation.Core.LastEntry;
        incarnation.Step(Input.Proposed(new[] { new Proposal(incarnation.NextNumber(), kind, default) }));
        return _isReady && incarnation.Core.LastEntry != before;
    }

    private void Propose()
    {
        _isProposed = TryLog(CommandKinds.LearnsOfUpgrade(incarnation) ? EntryKind.AllUpgraded : EntryKind.DecisionsOn);
        if (_isProposed)
            return;
        CheckLater(IsUndetermined ? _host.Settings.Raft.HeartbeatInterval / 4 : ElectionTimeout);
        if (!HasOlderMember || _hasWarned)
            return;
        _hasWarned = true;
        _host.Log.Warning(
            "Group {0} cannot switch to decisions until all its members are upgraded. Until then, command handlers must not change.",
            _host.Settings.Name);
    }

    private void CheckLater(TimeSpan delay)
    {
        if (delay == TimeSpan.Zero)
            CheckTimer.Post();
        else
            CheckTimer.Start(delay);
    }
}
