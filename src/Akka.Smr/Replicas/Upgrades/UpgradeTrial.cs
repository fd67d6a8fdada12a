using Akka.Actor;
using Akka.Event;
using Akka.Smr.Raft.Log;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>
/// Finds out whether this replica can convert its state to a newer version, before the switch is logged and a rollback becomes impossible.
/// Every member has its own trial, because a faulty and a corrected build have the same version.
/// </summary>
internal sealed class UpgradeTrial(IReplicaIncarnation incarnation, IActorRef machine)
{
    // A trial blocks the state machine, so the pause before a retry is at least this multiple of its duration.
    private const int PauseFactor = 20;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(30);

    // A longer trial could cost the leadership as a stuck handler, and each new leader would then repeat it.
    private static readonly TimeSpan MaxRepeatedDuration = TimeSpan.FromSeconds(1);

    private readonly ReplicaContext _host = incarnation.Host;

    // The commit index at the first trial. An earlier state, which a replica has during its replay, proves nothing.
    private LogIndex? _required;
    private UpgradeTried? _result;
    private TimeSpan _startedAt;
    private TimeSpan _duration;

    public bool IsRunning { get; private set; }

    public bool HasPassed => _result is { Failure: null } && !IsRunning;

    public bool HasFailed => _result?.Failure is not null;

    /// <summary>True if the log has no entry after the last trial.</summary>
    public bool CoversLog => _result?.At >= incarnation.Core.LastEntry.Index;

    /// <summary>True if a short trial has passed, and entries were committed after it.</summary>
    public bool IsWorthRepeating => HasPassed && _duration < MaxRepeatedDuration && _result!.At < incarnation.Core.CommitIndex;

    /// <summary>Starts the first trial, or retries a failed one, because commands may have corrected the state.</summary>
    public void StartIfDue(int version)
    {
        var waited = _host.Clock - _startedAt;
        var isDue = _result is null
            ? _required is not { } required || incarnation.Core.AppliedIndex >= required
            : _result.Failure is not null && waited >= MinPause && waited >= PauseFactor * _duration;
        if (isDue && !IsRunning)
            Start(version);
    }

    public void Start(int version)
    {
        _required ??= incarnation.Core.CommitIndex;
        (IsRunning, _startedAt) = (true, _host.Clock);
        machine.Tell(new TryUpgrade(version), _host.Me);
    }

    public void OnTried(UpgradeTried result)
    {
        (IsRunning, _duration) = (false, _host.Clock - _startedAt);
        if (_required is not { } required || result.At < required)
            return;
        if (result.Failure is { } failure && failure != _result?.Failure)
            _host.Log.Error("Group {0}, member {1}: {2}", _host.Settings.Name, _host.Settings.NodeName, failure);
        (_result, _host.Health.UpgradeWarning) = (result, result.Failure);
    }

    /// <summary>Discards the result, because another version is active.</summary>
    public void Reset() => (_required, _result, _host.Health.UpgradeWarning) = (null, null, null);
}
