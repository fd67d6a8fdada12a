using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Observability;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.Raft.Log;
using Akka.Smr.Runtime;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.StateMachines.Snapshots;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Connects the replica to the user's handlers. It processes the replica's messages in order and replies to them. Messages that need the
/// state are queued while the state is being read from the store. See <see cref="MachineMode"/>.
/// </summary>
internal sealed partial class MachineHost
{
    private readonly StateMachineVersions _versions;
    private readonly GroupSettings _settings;
    private readonly IActorContext _actor;
    private readonly IActorRef _self;
    private readonly IActorRef _replica;
    private readonly ILoggingAdapter _log;
    private readonly UserJson _json;
    private readonly EntryRunner _entries;
    private (int Version, bool AwaitsBackup, RestoreIndexGap IndexGap, bool UsesTables) _reported;
    private MachineMode _mode = new MachineMode.Running();

    public MachineHost(StateMachineVersions versions, StartMachine start, IActorContext actor, ILoggingAdapter log)
    {
        _versions = versions;
        _settings = start.Settings;
        _actor = actor;
        _self = actor.Self;
        _replica = actor.Parent;
        _log = log;
        _json = UserJson.Of(actor.System.Serialization);
        _entries = new EntryRunner(versions, _settings.Sessions) { ApplyBackupPart = ApplyBackupPart, Group = start.Group };
        versions.SetRunner(_entries);
        (_entries.Results.IsEnabled, _entries.Results.PendingAcceptance) = (_settings.DigestIntervalEntries > 0, start.PendingAcceptance);
        versions.ReportLossesTo(
            loss => _replica.Tell(new SerializationLossFound(loss), _self), _settings.LossyState, GroupOrigin.IsChecked(start.Group));
        _trustsCheckpoints = start.TrustsCheckpoints;
        BeginRollbackLog(versions.CurrentOrNull?.InitialAt(LogIndex.Zero));
    }

    /// <summary>Creates other instances of all versions, for <see cref="TryUpgrade"/>; null for a host without a replica.</summary>
    public Func<StateMachineVersions>? CreateVersions { get; init; }

    /// <summary>
    /// Reports the active version and its command reader to the replica, unless nothing has changed since the last report.
    /// </summary>
    public void ReportVersion()
    {
        var awaitsBackup = _mode is MachineMode.AwaitingBackup;
        var current = (_versions.ActiveVersion, awaitsBackup, _entries.Forks.LastGap, UsesTables);
        if (_reported == current)
            return;
        _reported = current;
        var machine = awaitsBackup ? null : _versions.CurrentOrNull;
        _replica.Tell(
            new MachineStarted(machine?.Definition.Handlers.Describe(_json.BoundNameOf) ?? [])
            {
                Reader = machine?.NewReader(),
                Version = _versions.ActiveVersion,
                Newest = _versions.Newest.Definition.Version,
                NextConversion = _versions.NextConversion,
                MayRenameTable = _versions.MayRenameTable,
                CanDecide = _versions.Newest.Decisions is not null,
                HasTables = _versions.Rows is not null,
                UsesTables = current.UsesTables,
                AwaitsBackup = awaitsBackup,
                Forks = _entries.Forks,
            },
            _self);
    }

    /// <summary>Handles a message from the replica or its snapshot store. Returns false for any other message.</summary>
    public bool Receive(object message)
    {
        if (message is not ILocalMessage)
            return false;
        if (_mode is MachineMode.Failed)
            return true;

        try
        {
            var isHandled = (_mode is MachineMode.Diverged && RefuseAsDiverged(message)) || Handle(message);
            _versions.Rows?.ThrowIfFaulted();
            _versions.Rows?.Release();
            return isHandled;
        }
        catch (ResultMismatchException mismatch)
        {
            Diverge(mismatch);
            return true;
        }
        catch (Exception cause)
        {
            Fail(cause);
            return true;
        }
    }

    private bool Handle(object message)
    {
        switch (message)
        {
            case ApplyEntries or RunQueries or TakeSnapshot or ComputeDigest or DescribeScheduledWork or TryUpgrade
                when _mode.QueuesMessages:
                // The replica limits its outstanding requests, which also bounds this queue.
                _waiting.Enqueue(message);
                return true;
            case ApplyEntries apply:
                using (SmrTracing.StartApply(_settings.Name, apply.Entries.Span[0].Index.Value, apply.Entries.Length))
                    Continue(new Batch(apply));
                return true;
            case IPipelineMessage deciding:
                OnPipelineMessage(deciding);
                return true;
            case ExpectResults expected:
                _entries.Results.Expect(expected.Receipts);
                return true;
            case RunQueries queries:
                Run(queries);
                return true;
            case ComputeDigest digest:
                Answer(digest);
                return true;
            case TryUpgrade trial:
                var failure = _versions.TryConversion(trial.Version, _settings.LossyState, CreateVersions!);
                _replica.Tell(new UpgradeTried(_entries.Position.At.Index, failure), _self);
                return true;
            case DescribeScheduledWork:
                _replica.Tell(_entries.ScheduledWork.Describe(), _self);
                return true;
            case TakeSnapshot take:
                OnTakeSnapshot(take);
                return true;
            case SnapshotAppended appended:
                OnSnapshotAppended(appended.Id);
                return true;
            case SnapshotNotStored lost:
                ReleaseTaker(lost.Id);
                return true;
            case SnapshotStored stored:
                OnSnapshotStored(stored.Snapshot);
                return true;
            case RestoreSnapshot restore:
                OnRestoreSnapshot(restore);
                return true;
            case PrepareSuccessor prepare:
                OnPrepareSuccessor(prepare);
                return true;
            case SnapshotRead read:
                OnSnapshotRead(read);
                return true;
            case SnapshotUnreadable unreadable:
                OnSnapshotUnreadable(unreadable);
                return true;
            case TablesOpened opened:
                OnTablesOpened(opened);
                return true;
            case CheckpointWritten written:
                OnCheckpointWritten(written);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Applies the rest of a batch. A rollback that must read from the store interrupts it, as may a checkpoint.</summary>
    private void Continue(Batch batch)
    {
        var entries = batch.Entries.Span;
        while (batch.Next < entries.Length)
        {
            var entry = entries[batch.Next];
            if (IsCovered(entry))
            {
                batch.Complete(new Outcome(ReplyKind.Refused, entry.Id, default));
                continue;
            }

            if (IsOverlayFull && WaitsForCheckpoint(batch))
                return;
            var outcome = _entries.Run(entry, entry.Kind == EntryKind.Decision ? _pipeline?.StagedFor(batch.Waiter) : batch.DecodedCommand);
            _pipeline?.OnApplied(entry, batch.Waiter, outcome);
            var isOwnTimer = batch.Waiter < 0;
            batch.Complete(outcome);
            if (outcome.Kind == ReplyKind.Failed && (entry.Kind.Unchecked == EntryKind.TimeDue || isOwnTimer))
                _log.Warning(
                    "The state machine of group {0} failed to run a timer's command at {1}. Its state is unchanged: {2}",
                    _settings.Name,
                    entry.Id,
                    Encoding.UTF8.GetString(outcome.Payload.Span));
            if (_settings.DigestIntervalEntries > 0 && entry.Index.Value % _settings.DigestIntervalEntries == 0
                && (!_entries.Results.ExpectsReceipts || _entries.ReplicatesDecisions) && _entries.Results.PendingAcceptance is null)
                _replica.Tell(new DigestReached(entry.Index, _entries.Chain.Digest()), _self);
            if (entry.Kind == EntryKind.MachineVersion)
                OnVersionChanged();
            if (_rollback is null)
                continue;
            if (_versions.Current.Commands.IsDone)
                RecordForRollback(entry);
            if (_versions.Current.Commands.NeedsRollback && !RollBack())
            {
                _interrupted = batch;
                return;
            }
        }

        Report(batch);
        if (_writing is null && IsOverlayFull)
            BeginCheckpoint();
        _pipeline?.Run();
    }

    /// <summary>Reports the entries of a batch that were applied since its last report.</summary>
    private void Report(Batch batch)
    {
        if (_versions.Rows is not null)
            ReportVersion();
        _replica.Tell(
            WithResults(batch.TakeApplied()) with
            {
                ScheduledWork = _entries.ScheduledWork.TakeUpdate(),
                Feed = _entries.ScheduledWork.Feed.TakeUpdate(),
                Decisions = _entries.DecisionProgress,
            },
            _self);
    }

    /// <summary>
    /// Starts a new rollback base after a version change, so that new code never replays commands from before the change.
    /// </summary>
    private void OnVersionChanged()
    {
        var (current, at) = (_versions.Current, _entries.Position.At);
        BeginRollbackLog(
            current.Definition.Accept is null ? Checkpoint.Take(current.Declared, current.Codec, at.Index, long.MaxValue) : null);
        _log.Info("Group {0} runs version {1} of its state machine since entry {2}.", _settings.Name, _versions.ActiveVersion, at);
        ReportVersion();
    }

    private void Run(RunQueries request)
    {
        var outcomes = new Outcome[request.Queries.Length];
        for (var i = 0; i < outcomes.Length; i++)
            outcomes[i] = Answer(request.Queries.Span[i]);
        _replica.Tell(new QueriesRun(request.Queries, outcomes), _self);
    }

    private Outcome Answer(in PendingQuery query) =>
        _mode is MachineMode.AwaitingBackup ? new Outcome(ReplyKind.Refused, _entries.Position.At, default) // There is no state yet.
        : query.Refusal is { } refusal
            ? _entries.LookUpOutcome(query.Payload) ?? CommandRunner.TextOutcome(ReplyKind.Invalid, EntryId.Zero, refusal)
            : _entries.Query(query.Payload);

    private void Answer(ComputeDigest request)
    {
        var chain = Convert.ToHexStringLower(_entries.Chain.Digest());
        request.ReplyTo.Tell(
            new DigestAnswer(new StateDigest(_entries.Position.At.Index.Value, chain, DigestOfState(), DigestOfSessions())), _self);
    }

    private string DigestOfSessions()
    {
        using var writer = new HashingWriter();
        _entries.Sessions.SaveConverted(writer, RecordedOutcome.Compared);
        return Convert.ToHexStringLower(writer.Digest());
    }

    private string? DigestOfState()
    {
        if (_versions.CurrentOrNull?.Definition.Digest is not { } write)
            return null;
        try
        {
            using var writer = new HashingWriter();
            write(writer);
            return Convert.ToHexStringLower(writer.Digest());
        }
        catch (Exception thrown)
        {
            // Writing the digest only reads the state, so the state is intact. The chain still serves as a digest.
            _log.Error(thrown, "The state machine of group {0} could not write its state for a digest", _settings.Name);
            return null;
        }
    }

    /// <summary>Stops applying entries. The replica stops, and starts a new state machine once the missing resource is back.</summary>
    private void Fail(Exception cause)
    {
        _mode = new MachineMode.Failed();
        StopPipeline();
        AbandonTaking("The state machine has failed.");
        _waiting.Clear();
        _interrupted = null;
        _replica.Tell(
            new MachineFailed(_entries.Position.At.Index.Next, cause) { IsCausedByCheckpoint = cause is CheckpointRestoreException },
            _self);
    }

    /// <summary>A batch of entries to apply, and the progress through it.</summary>
    private sealed class Batch(ApplyEntries request)
    {
        private readonly Outcome[] _outcomes = request.WantReplies ? new Outcome[request.Entries.Length] : [];
        private int _reported;

        public bool HasUnreported => Next > _reported;

        public ReadOnlyMemory<Entry> Entries => request.Entries;

        public int Next { get; private set; }

        /// <summary>The command of the next entry, if the replica has already deserialized it.</summary>
        public object? DecodedCommand => Next < request.DecodedCommands.Length ? request.DecodedCommands.Span[Next] : null;

        /// <summary>The waiter of the next entry; zero for none.</summary>
        public long Waiter => Next < request.Waiters.Length ? request.Waiters.Span[Next] : 0;

        public void Complete(in Outcome outcome)
        {
            if (request.WantReplies)
                _outcomes[Next] = outcome;
            Next++;
        }

        public EntriesApplied TakeApplied()
        {
            var applied = new EntriesApplied(Entries.Span[Next - 1].Index, Unreported(request.Waiters), Unreported<Outcome>(_outcomes));
            _reported = Next;
            return applied;
        }

        private ReadOnlyMemory<T> Unreported<T>(ReadOnlyMemory<T> all) => all[Math.Min(_reported, all.Length)..Math.Min(Next, all.Length)];
    }
}
