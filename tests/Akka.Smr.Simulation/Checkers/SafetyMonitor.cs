using Akka.Smr.Raft;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Raft.Storage;
using Akka.Smr.Simulation.Clients;
using Akka.Smr.Simulation.World;

namespace Akka.Smr.Simulation.Checkers;

/// <summary>
/// Observes every node from outside and passes each event to the relevant checkers. Its cost is proportional to the change, not to the
/// length of the log, so it can run after every step.
/// </summary>
internal sealed partial class SafetyMonitor
{
    private readonly Coverage _coverage;
    private readonly ElectionSafety _elections = new();
    private readonly LeaderAppendOnly _appendOnly = new();
    private readonly LogMatching _matching = new();
    private readonly LeaderCompleteness _completeness = new();
    private readonly CommitMonotonic _commits = new();
    private readonly MatchMonotonic _matches = new();
    private readonly VoteRule _votes = new();
    private readonly CommitRule _commitRule;
    private readonly ConfigurationRule _configurations = new();
    private readonly OnceOnly _once = new();
    private readonly ReplicaAgreement _agreement = new();
    private readonly SnapshotReplay _snapshots;
    private readonly RecordOrder[] _records = new RecordOrder[64];
    private readonly long[] _noops = new long[64];
    private readonly List<EntryId> _appended = [];

    /// <summary>Creates the monitor for a new simulation.</summary>
    public SafetyMonitor(SimulationParameters scene, Coverage coverage)
    {
        _coverage = coverage;
        _commitRule = new CommitRule(_matching);
        _snapshots = new SnapshotReplay(scene, Committed);
    }

    /// <summary>All nodes.</summary>
    public required IReadOnlyList<SimulatedNode> Nodes { get; init; }

    /// <summary>The committed log.</summary>
    public Committed Committed { get; } = new();

    /// <summary>The highest term that has had a leader.</summary>
    public long LastElectedTerm => _elections.LastTerm;

    /// <summary>Returns whether a node considers itself leader although a later leader has been elected.</summary>
    public bool IsDeposed(SimulatedNode node) => node.Role == RoleKind.Leader && node.Term.Value < _elections.LastTerm;

    /// <summary>A process starts.</summary>
    public void OnStart(SimulatedNode node, RecoveredState recovered)
    {
        var disk = node.Disk;
        Recovery.CheckRecovered(disk.Number, recovered, disk.DurableHard, disk.Durable, disk.Snapshot);
        (_records[disk.Number] ??= new RecordOrder()).OnStart(disk.LastRecord, disk.DurableHard);
        _commits.OnStart(disk.Number, disk.Snapshot?.Id.Index.Value ?? 0);
    }

    /// <summary>A process has created its replica from the recovered state.</summary>
    public static void OnReplicaCreated(SimulatedNode node, RaftReplica replica) =>
        Recovery.CheckInitialState(node.Disk.Number, replica.State.Hard, replica.LastEntry, node.Disk.DurableHard, node.Disk.Durable);

    /// <summary>A process ends.</summary>
    public void OnCrash(SimulatedNode node) => OnStepDown(node);

    /// <summary>A record is about to be submitted to the disk.</summary>
    public void BeforeWrite(SimulatedNode node, StorageRecord record)
    {
        var disk = node.Disk;
        _records[disk.Number].OnWrite(disk.Number, record);
        var entries = record.Entries.Span;
        var truncates = record.TruncateFrom is { } from && from <= disk.Written.LastIndex;
        _appendOnly.OnWrite(disk.Number, truncates, entries.IsEmpty ? 0 : entries[^1].Term.Value);
    }

    /// <summary>A record has been submitted to the disk.</summary>
    public void AfterWrite(SimulatedNode node, StorageRecord record)
    {
        var disk = node.Disk;
        foreach (var entry in record.Entries.Span)
        {
            var before = entry.Index.Value - 1;
            var previous = disk.Written.TermAt(before);
            if (previous >= 0)
                _matching.Seen(new EntryId(new LogIndex(before), new Term(previous)), entry);
            if (entry.Kind == EntryKind.Configuration)
                OnConfigurationWritten(node, entry);
        }
    }

    /// <summary>A record has become durable.</summary>
    public void OnDurable(SimulatedNode node, StorageRecord record)
    {
        foreach (var entry in record.Entries.Span)
            _matching.Durable(entry.Id, node.Disk.Number);
    }

    /// <summary>The process is about to learn that its record is durable.</summary>
    public void OnPersisted(SimulatedNode node) => _records[node.Disk.Number].OnPersisted();

    /// <summary>A node's role or term changes.</summary>
    public void OnRoleChanged(SimulatedNode node, RoleKind role, Term term)
    {
        if (node.Role == RoleKind.Leader && (role != RoleKind.Leader || term != node.Term))
            OnStepDown(node);
        CheckCampaign(node, role, term);
        if (role != RoleKind.Leader || (node.Role == RoleKind.Leader && term == node.Term))
            return;

        var disk = node.Disk;
        _coverage.Count(CoveragePoint.LeaderElected);
        _elections.Elected(term.Value, disk.Number, node.Incarnation);
        _votes.OnElected(disk.Number, term.Value, node.Configuration!, disk.DurableHard);
        _appendOnly.Elected(disk.Number, term.Value);
        _completeness.Elected(term.Value, id => TermAt(node, id.Index.Value) == id.Term.Value, Committed.Last);

        // The leader appended its no-op in the step that elected it.
        _noops[disk.Number] = node.LastEntry.Index.Value;
    }

    /// <summary>Checks a replica's commit index before the effects that follow from it are executed.</summary>
    public void CheckCommitIndex(SimulatedNode node, long index)
    {
        if (index <= _commitRule.Proven)
            return;
        var disk = node.Disk;
        var announcedIn = _commitRule.AnnouncedIn(disk.Number, node.Term.Value, index);
        if (node.Role != RoleKind.Leader && announcedIn is null)
        {
            _commitRule.OnFollowerCommit(disk.Number, index);
            return;
        }

        var at = new EntryId(new LogIndex(index), new Term(TermAt(node, index)));
        _commitRule.OnLeaderCommit(node.Term.Value, at, announcedIn ?? CommitConfiguration(node, at));
        _completeness.CommittedBy(node.Term.Value, at);
    }

    /// <summary>
    /// Returns the configuration whose quorum a leader commits with. This is the configuration at the start of the step. If that
    /// configuration's own entry is committed by its quorum, it may be the one that the leader has appended since (§4.3).
    /// </summary>
    private Configuration CommitConfiguration(SimulatedNode node, EntryId at)
    {
        var before = node.Configuration!;
        if (node.Replica!.Configuration is not { } since || ReferenceEquals(since, before) || _commitRule.IsOnQuorum(at, before))
            return before;
        var index = node.ConfigurationIndex;
        var isCommitted = index <= _commitRule.Proven
            || _commitRule.IsOnQuorum(new EntryId(new LogIndex(index), new Term(TermAt(node, index))), before);
        return isCommitted ? since : before;
    }

    /// <summary>A replica releases committed entries for applying.</summary>
    public void OnCommitted(SimulatedNode node, ReadOnlySpan<Entry> entries)
    {
        var disk = node.Disk;
        var last = entries[^1];
        CommitRule.OnApply(disk.Number, last.Id, disk.Durable);
        foreach (var entry in entries)
        {
            _commits.OnApply(disk.Number, entry.Index.Value);
            Committed.Applied(disk.Number, entry, node.Term);
        }
    }

    /// <summary>A state machine has applied an entry.</summary>
    public void Applied(SimulatedNode node, Entry entry, in AppliedEntry applied)
    {
        if (applied.Ran)
            _once.OnExecute(node.Disk.Number, applied.Operation, entry.Index.Value);
        else if (applied is { Operation: not 0, Kind: AnswerKind.Done or AnswerKind.Forgotten })
            _once.OnReportedDone(node.Disk.Number, applied.Operation);
        _agreement.Applied(node.Disk.Number, entry.Index.Value, node.Machine.Digest);
    }

    /// <summary>The index at which state machines ran an operation; zero if at none.</summary>
    public long RanAt(long operation) => _once.RanAt(operation);

    /// <summary>A state machine is saved.</summary>
    public void OnSnapshotTaken(SimulatedNode node, SnapshotMeta meta, byte[] bytes) => _snapshots.Saved(node.Disk.Number, meta.Id, bytes);

    /// <summary>A replica requests a snapshot installation, which is ordered after all entries released before.</summary>
    public void OnInstallRequested(SimulatedNode node, SnapshotMeta meta) => _commits.OnInstall(node.Disk.Number, meta.Id.Index.Value);

    /// <summary>A state machine is replaced.</summary>
    public void OnInstall(SimulatedNode node, SnapshotMeta meta, byte[] bytes) => _snapshots.Saved(node.Disk.Number, meta.Id, bytes);

    /// <summary>A replica compacts the entries that a snapshot covers.</summary>
    public static void OnCompact(SimulatedNode node, long upTo) =>
        Compaction.OnCompact(node.Disk.Number, node.Disk.Snapshot?.Id.Index.Value ?? 0, upTo);

    /// <summary>A read was served in the step in which it arrived.</summary>
    public void OnLeaseRead(SimulatedNode node)
    {
        _coverage.Count(CoveragePoint.ReadByLease);
        CheckLease(node);
    }

    /// <summary>
    /// Checks a lease. Runs after every step of any node, not only on reads, because a lease must not be valid a moment too long.
    /// </summary>
    private void CheckLease(SimulatedNode node)
    {
        var free = 0UL;
        foreach (var voter in Nodes)
        {
            if (voter != node && voter.IsFreeToVote)
                free |= 1UL << voter.Disk.Number;
        }

        LeaseRule.OnLeaseRead(
            node.Disk.Number, node.Term.Value, _elections.LastTerm, node.Configuration!, free, node.TimeoutNowTerm == node.Term);
    }

    /// <summary>A leader has applied its own no-op, or has lost leadership.</summary>
    public void LeaderBecomesReady(SimulatedNode node, bool isReady, EntryId noop)
    {
        if (isReady && Committed.TermAt(noop.Index.Value) != noop.Term.Value)
            throw new RuleViolationException("LeaderReady", $"disk {node.Disk.Number} is ready by {noop}, which nobody has committed");
    }

    /// <summary>A replica has completed a step.</summary>
    public void Stepped(SimulatedNode node)
    {
        if (_appended.Count > 0)
            CheckAppendedConfigurations(node);
        foreach (var other in Nodes)
        {
            if (other.HoldsLease)
                CheckLease(other);
        }

        if (node.CurrentInput == InputKind.Persisted || node.CurrentInput == InputKind.Received)
            CheckActiveConfiguration(node);
    }

    private void OnStepDown(SimulatedNode node)
    {
        if (node.Role != RoleKind.Leader)
            return;
        if (node.Configuration is { IsJoint: true })
            _coverage.Count(CoveragePoint.LeaderLostInJointConfiguration);
        _appendOnly.SteppedDown(node.Disk.Number);
        _completeness.SteppedDown(node.Term.Value);
    }
}
