using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Messages;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.Checkers;
using Akka.Smr.Simulation.Clients;

namespace Akka.Smr.Simulation.World;

/// <summary>
/// One node: a process that hosts a replica like a real host, with a disk, a clock and a state machine. It can crash, pause and restart.
/// The other parts of the class handle effects, the state machine and requests.
/// </summary>
internal sealed partial class SimulatedNode
{
    private readonly SimulatedGroup _group;
    private readonly SplitMixRandom _random;
    private readonly List<SimulationEvent> _backlog = [];
    private readonly Dictionary<long, Attempt> _requests = [];
    private readonly List<(long Index, long Waiter)> _readsToServe = [];
    private readonly Proposal[] _one = new Proposal[1];
    private RaftReplica? _replica;
    private long _timer;
    private long? _leaderHeardAt;
    private long _withholdsUntil;
    private long _votedUntil;
    private CheckQuorum _contact;

    /// <summary>Creates a node that is not running yet.</summary>
    public SimulatedNode(int number, SimulatedGroup group, SimulatedDisk disk, SplitMixRandom random)
    {
        Number = number;
        _group = group;
        _random = random;
        Disk = disk;
        Machine = new KeyValueMachine(group.Parameters);
        SnapshotTransport = new SimulatedSnapshotTransport(this, group);
        Clock.Drift(0, group.Parameters.RateOf(number));
        _contact = NoContact();
    }

    /// <summary>Its number; the member's id is one more.</summary>
    public int Number { get; }

    /// <summary>The disk in it now.</summary>
    public SimulatedDisk Disk { get; private set; }

    /// <summary>Its clock.</summary>
    public NodeClock Clock { get; } = new();

    /// <summary>The state machine of the running process.</summary>
    public KeyValueMachine Machine { get; private set; }

    /// <summary>Transfers snapshot data.</summary>
    public SimulatedSnapshotTransport SnapshotTransport { get; private set; }

    /// <summary>The waiters of the running process.</summary>
    public WaiterBook Waiters { get; } = new();

    /// <summary>The incarnation of the process. Events for an earlier one are ignored.</summary>
    public long Incarnation { get; private set; }

    /// <summary>True time.</summary>
    public long WorldNow => _group.Now;

    /// <summary>Whether a process runs, paused or not.</summary>
    public bool IsUp => _replica is not null;

    /// <summary>How many pauses overlap.</summary>
    public int Pauses { get; private set; }

    /// <summary>The role that the replica last reported.</summary>
    public RoleKind Role { get; private set; }

    /// <summary>The term that the replica last reported.</summary>
    public Term Term { get; private set; }

    /// <summary>The replica's active configuration, or null.</summary>
    public Configuration? Configuration { get; private set; }

    /// <summary>The index of the active configuration.</summary>
    public long ConfigurationIndex { get; private set; }

    /// <summary>The term in which the node last sent TimeoutNow.</summary>
    public Term TimeoutNowTerm { get; set; }

    /// <summary>
    /// True if, by its own clock, the node has had no leader contact for so long that it may vote for another member (§4.2.3, §6.4.1).
    /// </summary>
    public bool IsFreeToVote =>
        IsUp
        && Clock.Local(_group.Now) >= _withholdsUntil
        && !(Clock.Local(_group.Now) < _leaderHeardAt + StickinessDuration(Configuration));

    /// <summary>
    /// True if the node voted in this term so recently that the candidate may not have announced its leadership yet (§3.4).
    /// </summary>
    public bool HasJustVoted => IsUp && Clock.Local(_group.Now) < _votedUntil;

    /// <summary>True if the replica would serve a lease read at the current time, which may be later than its last step.</summary>
    public bool HoldsLease =>
        Role == RoleKind.Leader
        && Pauses == 0
        && _replica?.CurrentRole is Raft.Roles.Leader { HoldsLease: true } leader
        && Clock.Local(_group.Now) < leader.Followers.LeaseUntil().Ticks;

    /// <summary>The end of the log in the replica's memory, or what a replica would begin with.</summary>
    public EntryId LastEntry => _replica?.LastEntry ?? Disk.Durable.Last;

    /// <summary>The first index that the replica's memory still has.</summary>
    public long FirstIndex => _replica!.State.Log.Base.Index.Value;

    /// <summary>The term of an entry in the replica's memory, or null.</summary>
    public Term? TermAt(long index) => _replica?.State.Log.TermAt(new LogIndex(index));

    /// <summary>The running replica. Checkers avoid relying on it, because its own state proves nothing.</summary>
    public RaftReplica? Replica => _replica;

    /// <summary>The input of the current step.</summary>
    public InputKind CurrentInput { get; private set; }

    /// <summary>The message of the current step.</summary>
    public Message? CurrentMessage { get; private set; }

    private SafetyMonitor? Monitor => _group.IsMonitored ? _group.Monitor : null;

    /// <summary>Starts a process from what is on the disk.</summary>
    public void Start()
    {
        Incarnation++;
        var recovered = Disk.Recover();
        Role = RoleKind.Follower;
        Term = recovered.HardState.Term;
        Configuration = recovered.Snapshot?.Configuration;
        ConfigurationIndex = recovered.Snapshot?.ConfigurationIndex.Value ?? 0;
        Machine = new KeyValueMachine(_group.Parameters);
        if (recovered.Snapshot is { } snapshot && snapshot.Id.Index > LogIndex.Zero)
            _group.Coverage.Count(CoveragePoint.RestartedFromSnapshot);
        _machineIsBusy = false;
        _work.Clear();
        _isStallReported = false;
        _contact = NoContact();
        Clock.Restart(_group.Now, _random.Between(0, 1_000_000 * SimulationParameters.Ms));
        Monitor?.OnStart(this, recovered);
        var options = _group.Parameters.Options with { Seed = SplitMixRandom.Mix(_group.Parameters.Seed, (ulong)Number) };
        _replica = new RaftReplica(Disk.Identity, _group.Id, Disk.Kind, recovered, options);
        if (_group.IsMonitored)
            SafetyMonitor.OnReplicaCreated(this, _replica);
        _leaderHeardAt = null;
        _withholdsUntil = recovered.LastRecord > 0 && _replica.Configuration?.Lease is not null
            ? Clock.Local(_group.Now) + StickinessDuration(_replica.Configuration)
            : 0;
        if (Disk.WasCorrupt)
            _withholdsUntil = Math.Max(_withholdsUntil, Clock.Local(_group.Now) + recovered.Promises!.Value.Lease.Ticks);
        _votedUntil = 0;
        Step(Input.StartedWithOthers());
    }

    /// <summary>Kills the process. The record in flight is either lost or written.</summary>
    public void Crash()
    {
        if (!IsUp)
            return;
        if (Disk.InFlight is not null)
        {
            var lands = Disk.NextWrite == WriteFault.None && _random.Happens(400);
            _group.Coverage.Count(lands ? CoveragePoint.WriteLandedInCrash : CoveragePoint.WriteLostInCrash);
            if (lands)
                CompleteWrite();
        }

        Disk.Crash();
        Disk.NextWrite = WriteFault.None;
        Monitor?.OnCrash(this);
        _replica = null;
        Role = RoleKind.Halted;
        Incarnation++;
        _backlog.Clear();
        _requests.Clear();
        _readsToServe.Clear();
        Waiters.Clear();
        SnapshotTransport.Clear();
    }

    /// <summary>Replaces the disk with an empty one, whose storage id no member knows.</summary>
    public void Wipe(SimulatedDisk disk)
    {
        Crash();
        Disk = disk;
    }

    /// <summary>Pauses the process. Events are queued, not lost.</summary>
    public void Pause() => Pauses++;

    /// <summary>Resumes the process, which handles all queued events at once.</summary>
    public void Resume()
    {
        if (--Pauses > 0 || _backlog.Count == 0)
            return;
        var waiting = _backlog.ToArray();
        _backlog.Clear();

        // A runtime may process overdue timers before or after queued messages.
        var timersFirst = _random.Happens(500);
        foreach (var simulationEvent in waiting)
        {
            if (simulationEvent.Kind == SimulationEventKind.Timer == timersFirst)
                OnEvent(simulationEvent);
        }

        foreach (var simulationEvent in waiting)
        {
            if (simulationEvent.Kind == SimulationEventKind.Timer != timersFirst)
                OnEvent(simulationEvent);
        }
    }

    /// <summary>Handles an event for this node.</summary>
    public void OnEvent(in SimulationEvent simulationEvent)
    {
        if (!IsUp || (simulationEvent.Incarnation != 0 && simulationEvent.Incarnation != Incarnation))
            return;
        if (Pauses > 0 && simulationEvent.Kind != SimulationEventKind.Flushed)
        {
            _backlog.Add(simulationEvent);
            return;
        }

        switch (simulationEvent.Kind)
        {
            case SimulationEventKind.Timer:
                if (simulationEvent.Number == _timer)
                    Step(Input.TimerFired());
                break;
            case SimulationEventKind.Message:
                Step(Input.Received((Envelope)simulationEvent.Body!));
                break;
            case SimulationEventKind.Hint:
                if (Configuration?.Lease is null)
                    (_leaderHeardAt, _withholdsUntil, _votedUntil) = (null, 0, 0);
                Step(Input.PeerHint(new MemberId(simulationEvent.Number >> 2), (PeerHintKind)(simulationEvent.Number & 3)));
                break;
            case SimulationEventKind.Request:
                OnRequest((Attempt)simulationEvent.Body!);
                break;
            case SimulationEventKind.Chunk:
            case SimulationEventKind.TransferTick:
                SnapshotTransport.OnEvent(simulationEvent);
                break;
            case SimulationEventKind.MachineWork:
            case SimulationEventKind.SnapshotWritten:
                OnMachineEvent(simulationEvent);
                break;
            default:
                OnDiskEvent(simulationEvent);
                break;
        }
    }

    /// <summary>Runs one step of the replica and executes its effects.</summary>
    internal void Step(in Input input)
    {
        if (_replica is null)
            return;
        _group.Steps++;
        CurrentInput = input.Kind;
        CurrentMessage = input.Kind == InputKind.Received ? input.Envelope.Body : null;
        var isStray = CurrentMessage is not null && Strays.IsStray(input.Envelope, _group.Id, Disk.Identity);
        var before = CurrentMessage is null ? default : ObservableState.Of(_replica);
        var isBound = _group.IsMonitored && !IsFreeToVote;
        var wasAsleep = _replica.IsAsleep;
        var hard = _replica.State.Hard;
        var match = CurrentMessage is null ? null : MatchOf(input.Envelope.From);
        _group.Recorder?.BeforeStep(_replica, input);
        var effects = _replica.Step(input, new Instant(TimeSpan.FromTicks(Clock.Local(_group.Now)), _group.Now));
        _group.Recorder?.AfterStep(_replica, effects);
        if (isStray)
            Monitor?.OnStrayMessage(this, input.Envelope, before, ObservableState.Of(_replica));
        else if (CurrentMessage is RequestVote && isBound)
            SafetyMonitor.OnVoteRequestWhileBound(this, input.Envelope, before.Hard, _replica.State.Hard);
        else if (CurrentMessage is AppendResponse or HeartbeatResponse or InstallSnapshotResponse && input.Envelope.Term == Term)
            _contact.OnResponse(Majority.DiskOf(input.Envelope.From), Clock.Local(_group.Now));
        else if (CurrentMessage is AppendEntries or Heartbeat or InstallSnapshot && _replica.Leader == input.Envelope.From)
            _leaderHeardAt = Clock.Local(_group.Now);
        else if (wasAsleep && !_replica.IsAsleep)
            OnWake();
        TrackVote(hard, _replica.State.Hard);
        if (_group.IsMonitored && match is { } known && MatchOf(input.Envelope.From) is { } learned)
            MatchMonotonic.OnResponse(Disk.Number, input.Envelope, known, learned);
        _group.Trace?.Stepped(this, input, effects);

        // Check the commit index against the previous role first, because role changes are announced only at the end of a step.
        Monitor?.CheckCommitIndex(this, _replica.CommitIndex.Value);
        foreach (ref readonly var effect in effects)
        {
            if (effect.Kind == EffectKind.RoleChanged)
                Handle(effect);
        }

        foreach (ref readonly var effect in effects)
        {
            if (effect.Kind != EffectKind.RoleChanged)
                Handle(effect);
        }

        if (_haltReason is { } reason)
            OnHalt(reason);
        else
            Monitor?.Stepped(this);
        if (_group.IsMonitored && Role == RoleKind.Leader && CurrentInput == InputKind.TimerFired && _replica is { IsAsleep: false })
            SafetyMonitor.OnLeaderTick(this, _contact, Clock.Local(_group.Now));
    }

    /// <summary>A quiesced member was woken. It treats the members that it has not been waiting for as contacted just now.</summary>
    private void OnWake()
    {
        _group.Coverage.Count(Role == RoleKind.Leader ? CoveragePoint.LeaderWoken : CoveragePoint.FollowerWoken);
        if (Role == RoleKind.Leader)
            _contact.Reset(Clock.Local(_group.Now));
        else if (CurrentInput != InputKind.PeerHint || Configuration?.Lease is not null)
            _leaderHeardAt = Clock.Local(_group.Now);
    }

    /// <summary>
    /// Tracks the period after a vote, which lasts for the minimum election timeout. It ends early in a later term or once the leader is
    /// known.
    /// </summary>
    private void TrackVote(HardState before, HardState after)
    {
        if (_replica!.Leader != Identity.None || (before.Term != after.Term && after.Vote == Identity.None))
            _votedUntil = 0;
        else if (before != after && after.Vote != Identity.None)
            _votedUntil = Clock.Local(_group.Now) + _group.Parameters.Options.ElectionTimeoutMin.Ticks;
    }

    /// <summary>
    /// Returns how long leader contact binds a member: the minimum election timeout, or the lease duration if that is longer.
    /// </summary>
    private long StickinessDuration(Configuration? configuration) =>
        Math.Max(_group.Parameters.Options.ElectionTimeoutMin.Ticks, configuration?.Lease?.Duration.Ticks ?? 0);

    private CheckQuorum NoContact() =>
        new((_group.Parameters.Options.ElectionTimeoutMin + (3 * _group.Parameters.Options.HeartbeatInterval)).Ticks);

    /// <summary>Returns the leader's match index for a member, or null.</summary>
    private LogIndex? MatchOf(Identity other) =>
        _replica?.CurrentRole is Raft.Roles.Leader leader ? leader.Followers.Find(other)?.Match : null;
}
