using Akka.Actor;
using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Replicas.Upgrades;

/// <summary>
/// Switches the group to the newest state machine version that all members can run. The leader asks the members and records the switch in
/// the log. It cannot be undone. The leader waits for a member that is down, unless its own code cannot run the active version.
/// A member supports a version that converts the state only after its <see cref="UpgradeTrial"/> has passed.
/// </summary>
/// <param name="incarnation">The replica.</param>
/// <param name="machine">The state machine's actor.</param>
/// <param name="isNew">True if the replica has started with an empty log, as after a bootstrap or a restore.</param>
internal sealed class VersionNegotiator(IReplicaIncarnation incarnation, IActorRef machine, bool isNew) : ReplicaComponent
{
    // The log is read in portions, because reading it at once would copy all of it.
    private const int PortionEntries = 4096;

    // The answer of a member whose state machine has not started, or is trying the upgrade. Like an old version, it delays the switch.
    private const int NotKnownYet = 0;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan InitialHold = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan NewGroupHold = TimeSpan.FromSeconds(3);

    private readonly ReplicaContext _host = incarnation.Host;
    private readonly Dictionary<Identity, int> _newestOf = [];
    private readonly UpgradeTrial _trial = new(incarnation, machine);
    private IActorRef? _asker;
    private int? _nextConversion;
    private bool _mayRenameTable;
    private bool _awaitsLastTrial;
    private string? _lastWait;
    private int _ownNewest = NotKnownYet;
    private int _announced = 1;
    private bool _canRun = true;
    private TimeSpan _leadsSince;

    // Set once a new replica has both a state machine and a leader.
    private TimeSpan? _newUntil;

    // The index of the last version change in the log that was recovered at start-up; zero once that no longer matters.
    private LogIndex _recorded;

    // False until this leader has applied the earlier terms and the feature level. Code that cannot run the existing log must stop before
    // it makes a rollback impossible, and the result of a conversion depends on the level.
    private bool _maySwitch;

    /// <summary>Raised when <see cref="IsChanging"/> or <see cref="HoldsCommands"/> may have become false.</summary>
    public event Action? HoldMayHaveEnded;

    /// <summary>The active version.</summary>
    public int ActiveVersion { get; private set; } = 1;

    /// <summary>
    /// True if a version change is in the log but not applied here yet. Until it is, the leader cannot tell whether a later command can be
    /// run, so it admits none. It also admits none during a trial, which would not cover them.
    /// </summary>
    public bool IsChanging => _announced > ActiveVersion || _trial.IsRunning;

    /// <summary>True while the leader holds back commands and timers, so that they run in the next version.</summary>
    public bool HoldsCommands => Newest > ActiveVersion && !_trial.HasFailed && (KeepsTablesUnchanged || AwaitsFirstAnswers);

    /// <summary>
    /// True if the recovered log contains a version change that this replica has not applied yet. Until then, its state machine's handled
    /// types differ from the group's.
    /// </summary>
    public bool IsCatchingUp
    {
        get
        {
            // An entry that is no longer in the log was never committed.
            if (incarnation.Core.AppliedIndex >= _recorded || incarnation.Core.Read(
                _recorded, _recorded, int.MaxValue).Span is not [var entry] || entry.Kind != EntryKind.MachineVersion)
                _recorded = LogIndex.Zero;
            return _recorded > LogIndex.Zero;
        }
    }

    /// <summary>True if the group may run a newer version than this replica. A lagging or new member may lack the switch.</summary>
    public bool MayLag => CanSwitchTo(Newest) && incarnation is { IsCopy: false, Role: RoleKind.Follower }
        && (incarnation.Leader is not null || incarnation.Core.Configuration is null);

    /// <summary>The highest version that this replica can run and that its settings allow.</summary>
    public int Newest => _host.Settings.StateMachineVersionLimit is > 0 and var limit ? Math.Min(limit, _ownNewest) : _ownNewest;

    private bool NeedsTrial => _nextConversion <= Newest;

    /// <summary>
    /// A command could write the first row of a table that the next version replaces. The leader prevents that at the start of its term,
    /// and until the last trial covers the whole log.
    /// </summary>
    private bool KeepsTablesUnchanged => _mayRenameTable && NeedsTrial && (_awaitsLastTrial || _host.Clock < _leadsSince + InitialHold);

    /// <summary>A new group begins in an old version, with that version's faults. It runs it only for a member that may need it.</summary>
    private bool AwaitsFirstAnswers =>
        _host.Clock < _newUntil && _newestOf.Values.All(newest => newest == NotKnownYet || newest > ActiveVersion);

    private ReplicaTimer CheckTimer => field ??= new(incarnation, OnCheckDue);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<GetSupportedVersion>(Answer);
        routes.On<SupportedVersionResponse>(OnAnswer);
        routes.From<UpgradeTried>(machine, OnTried);
    }

    public override void OnLeaderKnown() => BeginHoldIfNew();

    public override void OnLevelReady()
    {
        _maySwitch = true;
        CheckForUpgrade();
    }

    public override void OnLeadershipLost() => _maySwitch = false;

    public override GroupStatus AddStatus(GroupStatus status) => status with { StateMachineVersion = ActiveVersion };

    /// <summary>Handles the state machine's report of its active and newest versions.</summary>
    public void OnVersionReport(MachineStarted started)
    {
        // The backup determines the version, so wait until it is restored.
        if (started.AwaitsBackup)
            return;
        if (started.Version != ActiveVersion || started.NextConversion != _nextConversion)
            _trial.Reset();
        (_nextConversion, _mayRenameTable) = (started.NextConversion, started.MayRenameTable);
        (ActiveVersion, _ownNewest, _canRun) = (started.Version, started.Newest, started.Reader is not null);
        BeginHoldIfNew();
        CheckForUpgrade();
    }

    /// <summary>Returns true for a version that this replica supports, but does not run yet.</summary>
    public bool CanSwitchTo(int version) => ActiveVersion < version && version <= Newest;

    /// <summary>Scans the recovered log for version changes.</summary>
    public void Start() => _recorded = LastChange().At;

    /// <summary>Called when this replica becomes the leader. Its log may contain a version change that it has not applied yet.</summary>
    public void OnBecameLeader()
    {
        _newestOf.Clear();
        _leadsSince = _host.Clock;
        _announced = Math.Max(ActiveVersion, LastChange().Version);
    }

    private void BeginHoldIfNew()
    {
        if (isNew && _ownNewest != NotKnownYet && incarnation.Core.Leader != Identity.None)
            _newUntil ??= _host.Clock + NewGroupHold;
    }

    /// <summary>Returns the newest version in the unapplied part of the log, and its index; zeros if there is none.</summary>
    private (int Version, LogIndex At) LastChange()
    {
        var core = incarnation.Core;
        var last = (Version: 0, At: LogIndex.Zero);
        for (var next = core.AppliedIndex.Next; next <= core.LastEntry.Index;)
        {
            var entries = core.Read(next, core.LastEntry.Index, PortionEntries);
            if (entries.IsEmpty)
                break;
            foreach (var entry in entries.Span)
            {
                if (entry.Kind == EntryKind.MachineVersion && VersionChange.TryDecode(entry.Payload.Span, out var version))
                    last = (Math.Max(last.Version, version), entry.Index);
            }

            next = entries.Span[^1].Index.Next;
        }

        return last;
    }

    /// <summary>Answers the leader's question about the newest supported version.</summary>
    private void Answer(GetSupportedVersion request)
    {
        if (request.Group != incarnation.Core.Group)
            return;
        _asker = _host.Sender;
        if (NeedsTrial)
            _trial.StartIfDue(Newest);
        ReportSupport();
    }

    /// <summary>Handles the result of this replica's trial.</summary>
    private void OnTried(UpgradeTried result)
    {
        _trial.OnTried(result);
        if (incarnation.Role == RoleKind.Leader)
            Decide(isAfterTrial: true);
        else
            ReportSupport();
        HoldMayHaveEnded?.Invoke();
    }

    private void OnCheckDue()
    {
        CheckForUpgrade();
        HoldMayHaveEnded?.Invoke();
    }

    private void ReportSupport()
    {
        var supported = !NeedsTrial || _trial.HasPassed ? Newest : _trial.HasFailed ? ActiveVersion : NotKnownYet;
        _asker?.Tell(new SupportedVersionResponse(incarnation.Core.Group, incarnation.Self, supported), _host.Me);
    }

    /// <summary>Handles a member's answer.</summary>
    private void OnAnswer(SupportedVersionResponse answer)
    {
        if (answer.Group != incarnation.Core.Group || incarnation.Core.Configuration?.Find(answer.From) is null)
        {
            _host.Metrics.Drop("stranger");
            return;
        }

        _newestOf[answer.From] = answer.Newest;
        Decide();
    }

    /// <summary>Checks whether there is a newer version, and asks the members. One that has confirmed it may be rolled back.</summary>
    private void CheckForUpgrade()
    {
        if (incarnation.Role != RoleKind.Leader || Newest <= ActiveVersion)
            return;
        var request = new GetSupportedVersion(incarnation.Core.Group);
        foreach (var member in Others())
        {
            if (incarnation.Core.VersionAnnouncedBy(member.Identity) > 0)
                _host.Peers.Tell(member.Identity, request, _host.Me);
        }

        CheckTimer.Start(_canRun && !HoldsCommands ? Interval : _host.Settings.Raft.HeartbeatInterval);
        Decide();
    }

    private void Decide(bool isAfterTrial = false)
    {
        if (!_maySwitch || Newest <= ActiveVersion || IsChanging)
            return;
        _awaitsLastTrial = false;
        if (NeedsTrial && !_trial.HasPassed)
        {
            if (!isAfterTrial)
                _trial.StartIfDue(Newest);
            return;
        }

        var version = Newest;
        var waitsFor = new List<string>();
        foreach (var member in Others())
        {
            if (_newestOf.TryGetValue(member.Identity, out var newest))
                version = Math.Min(version, newest);
            else if (_canRun || _host.Clock < _leadsSince + _host.Settings.Raft.ElectionTimeoutMin)
                waitsFor.Add(_host.Peers.NameOf(member.Id) ?? $"{member.Id}");
        }

        if (waitsFor.Count > 0 || version <= ActiveVersion)
        {
            LogWaitingFor(waitsFor);
            return;
        }

        if (_mayRenameTable && NeedsTrial && !_trial.CoversLog)
        {
            _awaitsLastTrial = true;
            if (incarnation.Core.AppliedIndex >= incarnation.Core.LastEntry.Index)
                _trial.Start(Newest);
            return;
        }

        if (!isAfterTrial && _trial.IsWorthRepeating)
        {
            _trial.Start(Newest);
            return;
        }

        if (incarnation.TryLog(EntryKind.MachineVersion, VersionChange.Encode(version)))
            _announced = version;
    }

    private void LogWaitingFor(List<string> silent)
    {
        var older = Others().Where(member => _newestOf.TryGetValue(member.Identity, out var newest) && newest <= ActiveVersion).Select(
            member => _host.Peers.NameOf(member.Id));
        var wait = string.Join(", ", silent.Concat(older).Order(StringComparer.Ordinal));
        if (wait == _lastWait)
            return;
        _lastWait = wait;
        _host.Log.Write(
            _host.Settings.IsCoordinator ? LogLevel.DebugLevel : LogLevel.InfoLevel,
            "Group {0} stays with version {1} of its state machine until these members can run a newer one: {2}.",
            _host.Settings.Name,
            ActiveVersion,
            wait);
    }

    private IEnumerable<Member> Others() =>
        incarnation.Core.Configuration is { } configuration
            ? configuration.Members.ToArray().Where(member => !member.IsWitness && member.Identity != incarnation.Self)
            : [];
}
