using Akka.Event;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Replicas.Requests;
using Akka.Smr.Runtime.Names;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Replicas.Zones;

/// <summary>
/// Moves leadership into <c>leader-zone</c>. The leader asks the other voters for their <see cref="ZoneReport"/>s in rounds, and transfers
/// leadership to a member in the zone that has been fit for <c>leader-zone-delay</c>. Elections ignore zones, so a failed zone does not
/// delay them, and safety does not depend on this class. With <c>auto</c>, <see cref="ZoneDemand"/> chooses the zone.
/// </summary>
internal sealed class LeaderZoneDriver : ReplicaComponent
{
    private const string Auto = "auto";
    private const int MaxDoublings = 5;

    // A transfer has failed if this member leads again within this many delays.
    private const int DelaysUntilSettled = 6;

    // Rounds are this many times longer while no transfer is in prospect.
    private const int SlowRounds = 4;

    private readonly IReplicaIncarnation _incarnation;
    private readonly ReplicaContext _host;
    private readonly GroupSettings _settings;
    private readonly CodeComparison _codes;
    private readonly Action<MemberId> _transfer;
    private readonly Func<bool> _mayTransfer;
    private readonly ZoneCandidates _candidates;
    private readonly TimeSpan _startedAt;
    private (long Previous, long Current) _commitAtRound;
    private (long Term, TimeSpan Until) _operatorsTransfer;
    private long _term;
    private int _attempts;
    private TimeSpan _attemptedAt;
    private TimeSpan? _pausedUntil;
    private string? _warning;

    // Null unless leadership follows the callers. Before version 1.2.0 a zone could be called "auto", and such a zone keeps its meaning.
    private ZoneDemand? _demand;

    // True if a member may have returned, or become wanted, since the last round.
    private bool _mayHaveNews;

    /// <param name="incarnation">The incarnation.</param>
    /// <param name="codes">Excludes the members that would pass leadership back during a rollout.</param>
    /// <param name="mayTransfer">Returns false while another component needs this member to remain the leader.</param>
    /// <param name="transfer">Starts a leadership transfer.</param>
    public LeaderZoneDriver(IReplicaIncarnation incarnation, CodeComparison codes, Func<bool> mayTransfer, Action<MemberId> transfer)
    {
        (_incarnation, _host, _settings) = (incarnation, incarnation.Host, incarnation.Host.Settings);
        (_mayTransfer, _transfer, _startedAt) = (mayTransfer, transfer, _host.Clock);
        _codes = codes;
        _candidates = new ZoneCandidates(_settings.LeaderZone, maxSilence: (SlowRounds + 2) * Interval);
        if (_settings is { LeaderZone: Auto, Zone: not Auto, Region.Length: 0 })
            _demand = new ZoneDemand(_settings.LeaderZoneDelay);
    }

    private RaftReplica Core => _incarnation.Core;

    private bool IsActive => _settings.LeaderZone.Length > 0 && _incarnation is { Role: RoleKind.Leader, HasEnded: false };

    private bool IsInZone => _settings.Zone == _candidates.Zone;

    private TimeSpan Interval => _settings.Raft.ElectionTimeoutMin / 2;

    private ReplicaTimer RoundTimer => field ??= new(_incarnation, RunRound);

    public override void Register(ComponentRoutes routes)
    {
        routes.On<GroupDescription>(OnDescribed, when: description => description.Group == _settings.Name);
        routes.On<LeaderPreference>(OnPreference);
    }

    public override GroupStatus AddStatus(GroupStatus status) => status with { LeaderZoneWarning = IsActive ? _warning : null };

    /// <summary>Returns this replica's report; null if it has no zone settings.</summary>
    /// <param name="hasState">True if the state machine runs and can answer queries.</param>
    public ZoneReport? Report(bool hasState)
    {
        if (_settings is { Zone.Length: 0, LeaderZone.Length: 0 })
            return null;
        var servesReads = hasState && _incarnation.OwnGroup != default && Core.AppliedIndex.Value > 0 && !_host.IsLeaving
            && _host.Health is { Fault: ReplicaFault.None, StuckHandler: null };
        return new ZoneReport(_incarnation.Self, _settings.Zone, _settings.LeaderZone)
        {
            ServesReads = servesReads,
            MayLead = servesReads && Core.Leader != Identity.None
                && _host.Health is { MissingEvents: 0, SnapshotFault: null, Storage.Impairment: 0 },
            Term = Core.Term.Value,
            AppliedIndex = Core.AppliedIndex.Value,
            Uptime = _host.Clock - _startedAt,
            TransferredTerm = _host.Clock < _operatorsTransfer.Until ? _operatorsTransfer.Term : 0,
        };
    }

    /// <summary>Starts the rounds unless they run. Called at the core's deadlines, of which a quiesced group has none.</summary>
    public void OnCoreActive()
    {
        if (!IsActive)
            return;
        _mayHaveNews = true;
        if (_term != Core.Term.Value || !RoundTimer.IsActive)
            RunRound();
    }

    /// <summary>Counts a batch for <c>auto</c>. The results of effects come from wherever the leader is, and are left out.</summary>
    public void OnCommands(CommandBatch batch)
    {
        if (_demand is not null && IsActive && !_host.Sender.Equals(_host.EffectExecutor))
            _demand.Record(batch.Zone, batch.Requests.Count, _host.Clock);
    }

    /// <summary>Records an operator's request, so that the next leader does not undo it at once.</summary>
    public void OnOperatorsTransfer(string to)
    {
        if (IsActive && to == _settings.NodeName)
        {
            BeginTermIfNew();
            _pausedUntil = _host.Clock + _settings.LeaderZonePause;
            return;
        }

        var raft = _settings.Raft;
        _operatorsTransfer = (Core.Term.Value, _host.Clock + raft.LeadershipTransferTimeout + (4 * raft.ElectionTimeoutMax));
    }

    /// <summary>Returns the name of a fit member in the zone, for a transfer that names no target; empty to let the core choose.</summary>
    public string ChooseNextLeader()
    {
        if (!IsActive || _term != Core.Term.Value)
            return "";
        return OtherDataVoters()
            .Where(member => !IsExcluded(member) && Core.IsLive(member.Identity)
                && _candidates.FitFor(member.Identity, _host.Clock) >= _settings.LeaderZoneDelay)
            .OrderByDescending(RankOf).Select(MemberNames.NameOf).FirstOrDefault() ?? "";
    }

    /// <summary>Applies a region's preference. A changed one is acted on even while the group is quiesced.</summary>
    private void OnPreference(LeaderPreference preference)
    {
        var before = _host.LeaderPreference;
        _host.LeaderPreference = preference;
        if (before.Preferred != preference.Preferred || !before.Excluded.SequenceEqual(preference.Excluded))
            OnCoreActive();
    }

    /// <summary>Asks the members for new reports.</summary>
    private void RunRound()
    {
        if (!IsActive)
            return;
        BeginTermIfNew();
        _candidates.Zone = _demand is null ? _settings.LeaderZone
            : _demand.Busiest is { } busiest ? busiest
            : _settings.Zone;
        var (now, voters) = (_host.Clock, OtherDataVoters());
        UpdateWarning(voters);
        var wanted = voters.FindAll(member => IsWanted(member) && (_mayHaveNews || _candidates.IsPresent(member.Identity, now)));
        _mayHaveNews = false;

        // A member that returns requests votes, which wakes the group and so restarts the rounds.
        if (Core.IsAsleep && wanted.Count == 0)
        {
            _candidates.Pause(now);
            return;
        }

        _candidates.Resume(now);
        _commitAtRound = (_commitAtRound.Current, Core.CommitIndex.Value);
        foreach (var member in Core.IsAsleep ? wanted : voters.Where(member => Core.IsLive(member.Identity)))
        {
            _codes.Ask(member.Identity);
            _host.Peers.Tell(member.Identity, new DescribeGroup(_settings.Name), _host.Me);
        }

        var isInProspect = wanted.Exists(member => _candidates.FitFor(member.Identity, now) is not null) && !(now < _pausedUntil);
        RoundTimer.Start(Interval * (isInProspect ? 1 : SlowRounds));
    }

    /// <summary>Handles a member's answer. A transfer starts only here, so its target has reported just before.</summary>
    private void OnDescribed(GroupDescription description)
    {
        var from = description.Zone?.Member ?? _host.Peers.MemberAt(_host.Sender.Path.Address);
        if (!IsActive || _term != Core.Term.Value || description.Fault is not null || Core.Configuration?.Find(from) is not { } member)
            return;
        var now = _host.Clock;
        if (description.Zone?.Zone == Auto)
            (_demand, _candidates.Zone) = (null, _settings.LeaderZone);
        _candidates.Record(from, description.Zone, _term, _commitAtRound.Previous, now);
        if (description.Zone is { TransferredTerm: > 0 } report && report.TransferredTerm == _term - 1)
            _pausedUntil ??= now + _settings.LeaderZonePause;
        var voters = OtherDataVoters();
        UpdateWarning(voters);
        if (voters.Contains(member) && IsDue(member, voters, now))
            TransferTo(member, now);
        else if (!RoundTimer.IsActive)
            RunRound(); // A late answer shows that a member is back, even if it has not woken the group.
    }

    private void BeginTermIfNew()
    {
        if (_term == Core.Term.Value)
            return;
        (_term, _pausedUntil, _commitAtRound) = (Core.Term.Value, null, (Core.CommitIndex.Value, Core.CommitIndex.Value));
        _candidates.Clear();
        _demand?.Clear();
        if (_host.Clock - _attemptedAt > DelaysUntilSettled * _settings.LeaderZoneDelay)
            _attempts = 0;
    }

    private bool IsDue(Member member, List<Member> voters, TimeSpan now)
    {
        var delay = Backoff.Doubled(_settings.LeaderZoneDelay, Math.Min(_attempts, MaxDoublings));
        if (!IsWanted(member) || !(_candidates.FitFor(member.Identity, now) >= delay) || now < _pausedUntil)
            return false;
        if ((_attempts > 0 && now < _attemptedAt + delay) || !(Core.IsAsleep || Core.IsLive(member.Identity)))
            return false;
        if (!_codes.AllowsTransferTo(member.Identity))
            return false;

        // A better member that became fit at about the same time is worth waiting for.
        return !voters.Exists(other => IsWanted(other) && RankOf(other).CompareTo(RankOf(member)) > 0
                && _candidates.FitFor(other.Identity, now) >= delay / 2 && _codes.AllowsTransferTo(other.Identity))
            && Core.Configuration is { IsJoint: false, Intent: null } && !_host.IsLeaving && _host.Acceptance is null && _mayTransfer();
    }

    private void TransferTo(Member member, TimeSpan now)
    {
        (_attempts, _attemptedAt) = (_attempts + 1, now);
        _host.Announce(LogLevel.InfoLevel, $"leadership moves to {MemberNames.NameOf(member)} in the zone \"{_candidates.Zone}\".");
        _transfer(member.Id);
    }

    /// <summary>A leader in the zone yields only to the member that its region prefers.</summary>
    private bool IsWanted(Member member) => !IsExcluded(member) && (!IsInZone || RankOf(member).IsPreferred);

    private bool IsExcluded(Member member) => _host.LeaderPreference.Excluded.Contains(MemberNames.NameOf(member));

    private (bool IsPreferred, byte Priority) RankOf(Member member) =>
        (_host.LeaderPreference.Preferred == MemberNames.NameOf(member), member.Priority);

    private List<Member> OtherDataVoters() =>
    [
        .. (Core.Configuration?.Members.ToArray() ?? [])
            .Where(member => member is { IsIncomingVoter: true, IsWitness: false } && member.Identity != _incarnation.Self),
    ];

    /// <summary>Warns once all voters have answered and none qualifies. A member that is down may be in the zone.</summary>
    private void UpdateWarning(List<Member> voters)
    {
        List<(string Name, string Zone, string LeaderZone)> members = [(_settings.NodeName, _settings.Zone, _settings.LeaderZone)];
        foreach (var member in voters)
        {
            if (!_candidates.TryGetReport(member.Identity, out var report) || IsInZone || _candidates.Agrees(report))
            {
                _warning = null;
                return;
            }

            members.Add((MemberNames.NameOf(member), report?.Zone ?? "", report?.LeaderZone ?? ""));
        }

        // Callers may well be in a zone that has no voter.
        var hasVoter = members.Exists(member => member.Zone == _candidates.Zone);
        if (IsInZone || (_demand is not null && !hasVoter))
            return;
        var zone = _settings.LeaderZone;
        var cause = hasVoter
            ? $"leader-zone = \"{zone}\" has no effect, because the voters in that zone have another leader-zone. Set it on all nodes."
            : zone == Auto && _settings.Region.Length > 0
            ? "leader-zone = auto has no effect in a region, which balances its leaders by load. Name a zone, or set it only for groups."
            : $"leader-zone = \"{zone}\" has no effect, because no voter with data reports that zone. Correct leader-zone or "
                + "akka.smr.zone, or add a member in that zone.";
        var zones = members.OrderBy(static member => member.Name, StringComparer.Ordinal)
            .Select(static member => $"{member.Name} is in {(member.Zone.Length > 0 ? $"\"{member.Zone}\"" : "no zone")}");
        var details = $"{string.Join(", ", zones)}.";
        if (_warning != $"{cause} {details}")
            _host.Announce(LogLevel.WarningLevel, cause, details);
        _warning = $"{cause} {details}";
    }
}
