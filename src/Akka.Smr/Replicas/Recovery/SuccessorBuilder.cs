using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Protocol.Backups;
using Akka.Smr.Protocol.Discarding;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Snapshots;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.StateMachines;
using Akka.Smr.Storage.Feeds;
using Akka.Smr.Storage.Snapshots;
using Akka.Smr.Storage.Tables;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Recovery;

/// <summary>
/// Builds the initial snapshot of a group that is founded from a survivor's log or from a backup. It replays the log on a temporary state
/// machine, one batch at a time, and stores the result. It reports to its parent once and stops. The journal does not refer to anything
/// that it writes until the parent has stored the founding record, so it can be interrupted at any point.
/// </summary>
internal sealed class SuccessorBuilder(GroupSettings settings, Props stateMachine, Identity self, FoundingOrder order) : UntypedActor
{
    private const int BatchEntries = 1024;
    private const int BatchBytes = 4 << 20;

    private readonly HashSet<long> _restoredChunks = [];
    private readonly RunningRestores _restores = ArchiveContext.Of(Context.System).Restores;
    private readonly RestoreWrites _writes = order.Survivor is null ? RestoreWrites.For(Context.System, settings) : RestoreWrites.OneByOne;
    private readonly List<FeedChunk> _erasedChunks = [];
    private SnapshotStoreClient _client = null!;
    private ChunkStore _chunks = null!;
    private IActorRef _store = ActorRefs.Nobody;
    private IActorRef _machine = ActorRefs.Nobody;
    private IActorRef? _tables;
    private Position _restored;
    private long _unsavedBytes;
    private long _savedBytes;
    private IEnumerator<Predicate<object>>? _steps;
    private object? _received;
    private string? _childFailure;
    private bool _usesTables;
    private bool _hasEnded;

    public static Props Props(GroupSettings settings, Props stateMachine, Identity self, FoundingOrder order) =>
        Actor.Props.Create(() => new SuccessorBuilder(settings, stateMachine, self, order));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(cause =>
    {
        _childFailure = cause.GetBaseException().Message;
        return Directive.Stop;
    });

    protected override void PreStart()
    {
        _steps = Steps().GetEnumerator();
        Next();
    }

    protected override void PostStop()
    {
        _steps?.Dispose();
        if (!_hasEnded)
            _restores.End(settings.Name, hasFailed: true);
    }

    protected override void OnReceive(object message)
    {
        if (_hasEnded)
            return;

        // A state machine that writes checkpoints or publishes many events reports a batch in parts.
        if (message is EntriesApplied { IsRestored: false, Feed: { } update })
        {
            Put(update.Closed);
            if (update.WindowEnd is { } end)
                _chunks.Await(() => _machine.Tell(new EventWindowStored(end)));
        }

        switch (message)
        {
            case SnapshotStoreCall.Answered answer:
                _client.OnAnswered(answer);
                break;
            case MachineStarted started:
                _usesTables = started.UsesTables;
                break;
            case MachineFailed failed:
                Fail($"The state machine failed at entry {failed.At}: {failed.Cause.Message}");
                break;
            case EntriesApplied applied
                when order.OldestMember is var (name, level) && FeatureLevels.RefusalOf(name, level, applied.FeatureLevel) is { } refusal:
                Fail(refusal);
                break;
            case SnapshotNotStored failed:
                Fail($"A snapshot could not be stored: {failed.Reason}");
                break;
            case OpenTables or TableCheckpoint or SpillChanges or DeleteSpill:
                _tables ??= Context.Watch(Context.ActorOf(TablesActor.Props(settings, order.Group, self.Storage, isOfReplica: false)));
                _tables.Forward(message);
                break;
            case TablesFailed failed:
                Fail($"The tables could not be written: {failed.Detail}");
                break;
            case TablesUnusable unusable:
                Fail(unusable.Cause);
                break;
            case Terminated:
                Fail($"The state machine or the snapshot store could not be started: {_childFailure}");
                break;
            case var _ when _steps!.Current(message):
                _received = message;
                Next();
                break;
            default:
                // Reports of progress and scheduled work. Only the state machine of a running replica has side effects.
                break;
        }
    }

    /// <summary>Each step starts an operation, and yields the test for the message that completes it.</summary>
    private IEnumerable<Predicate<object>> Steps()
    {
        Report("opening the backup");
        var source = order.Survivor is var (group, state)
            ? FoundingSource.Of(group, state, order.UpTo)
            : FoundingSource.OfBackup(settings, _restores);
        var events = new SnapshotIds(settings, self.Storage).Events;
        _client = new SnapshotStoreClient(Context, settings);
        _chunks = new ChunkStore(_client, events, reason => Fail($"Published events could not be stored: {reason}"), _writes.SplitsBundles)
        {
            ChunksPerRecord = _writes.Chunks,
        };
        var store = SnapshotsActor.Props(settings, order.Group, self, order.Survivor?.State.Snapshot);
        _store = Context.Watch(Context.ActorOnSameDispatcher(store, ChildNames.Store));
        _machine = Context.Watch(Context.ActorOf(stateMachine.OnStateMachineDispatcher(), ChildNames.Machine));
        _machine.Tell(new StartMachine(settings) { Group = source.Group, AwaitsStoredEvents = true, MovesKeys = true });

        foreach (var step in source.Backup is { } backup ? CopyToStore(backup, events) : [])
            yield return step;
        _chunks.Open();
        foreach (var step in ImportTables(source).Concat(Load(source)).Concat(Replay(source)))
            yield return step;
    }

    /// <summary>Copies a backup's snapshot to the store, because the state machine may have to read it again for a rollback.</summary>
    private IEnumerable<Predicate<object>> CopyToStore(BackupFile backup, string events)
    {
        // An interrupted attempt may have stored the events of another backup.
        _client.DeleteUpTo(events, long.MaxValue, outcome =>
        {
            if (outcome.Failure is { } failure)
                Fail($"The snapshot store failed: {failure}");
            else
                EndStep();
        });
        yield return IsEndOfStep;

        var snapshot = backup.Header.Snapshot;
        if (snapshot.Length == 0)
            yield break;
        _store.Tell(new BeginSnapshot(snapshot));
        var copied = 0L;
        foreach (var piece in backup.SnapshotPieces())
        {
            Report($"copying the snapshot, {(copied += piece.Length) * 100 / snapshot.Length}%");
            _store.Tell(new AppendSnapshot(snapshot.Id, piece, IsLast: false));
            yield return static message => message is SnapshotAppended;
        }

        _store.Tell(new AppendSnapshot(snapshot.Id, default, IsLast: true));
        yield return static message => message is SnapshotStored;
        if (((SnapshotStored)_received!).Snapshot.Transfer != snapshot.Transfer)
            throw new InvalidDataException("The backup is corrupt: its snapshot does not match its header. Restore another backup.");
    }

    private IEnumerable<Predicate<object>> ImportTables(FoundingSource source)
    {
        if (source.Snapshot is not { } snapshot || !TableMarker.Is(snapshot))
            yield break;
        var steps = 0;
        foreach (var index in TableImport.Run(TableStorages.For(Context.System, settings), settings, self.Storage, source, order.Group))
        {
            if (source.Backup is { } backup && settings.RestoreAt != 0 && settings.RestoreAt < index)
            {
                throw new InvalidDataException(
                    $"The backup has its tables as of index {index}, but index {settings.RestoreAt} is to be restored. "
                    + $"Set restore-at to an index from {index} to {backup.Header.Last}.");
            }

            Report($"importing part {++steps} of the tables");
            EndStep();
            yield return IsEndOfStep;
        }
    }

    /// <summary>Loads the snapshot into the state machine, and establishes which of the events that it refers to are stored.</summary>
    private IEnumerable<Predicate<object>> Load(FoundingSource source)
    {
        if (source.Snapshot is not { } snapshot)
            yield break;
        Report("loading the snapshot and its events");
        _machine.Tell(new RestoreSnapshot(snapshot, _store));
        yield return static message => message is EntriesApplied;

        _restored = ((EntriesApplied)_received!).Checkpoint ?? default;
        var feed = ((EntriesApplied)_received!).Feed?.State ?? FeedState.Empty;
        if (source.Backup is not { } backup)
        {
            _chunks.Expect(feed, static () => { });
            yield break;
        }

        foreach (var some in backup.EventChunks().Where(IsOfFeed).Chunk(_chunks.ChunksPerRecord))
            yield return Store(some);

        bool IsOfFeed(FilledChunk filled)
        {
            var found = feed.Identify(filled, mayHaveStubs: settings.IsShard);
            if (found is { Erased.IsZero: false } erased)
                _erasedChunks.Add(erased);
            return found is not null;
        }
    }

    private IEnumerable<Predicate<object>> Replay(FoundingSource source)
    {
        var (last, clusterTime, hasCommands) = (source.Snapshot?.Id ?? default, source.Snapshot?.ClusterTimeTicks ?? 0, false);
        _machine.Tell(new ExpectResults(Receipt.AllIn([.. source.LaterReceipts])));
        foreach (var batch in BatchesOf(source.Entries))
        {
            Report($"replaying entry {batch[0].Index.Value} of {source.Highest.Index.Value}");
            _machine.Tell(new ApplyEntries(batch, WantReplies: false));
            yield return message => message is EntriesApplied applied && applied.UpTo == batch[^1].Index;
            yield return Store([]);
            (last, clusterTime) = (batch[^1].Id, batch[^1].ClusterTimeTicks);
            hasCommands |= Array.Exists(batch, static entry => !LocalLog.IsBookkeeping(entry.Kind));
            foreach (var step in source.Backup is { Continuation: not null } && !_usesTables ? SaveIfDue(batch) : [])
                yield return step;
        }

        // A survivor may have copied tables that are ahead of its log.
        if (_restored.At.Index > order.UpTo?.Index)
            throw new InvalidDataException($"Its tables are at index {_restored.At.Index}, after the cut at {order.UpTo}.");
        if (_restored.At.Index > last.Index)
            (last, clusterTime, hasCommands) = (_restored.At, _restored.ClusterTimeTicks, true);
        yield return Store([]);
        var request = Describe(source, last.Term, clusterTime) with { UnchangedSince = hasCommands ? null : source.Snapshot?.Id.Index };
        Report("storing the state");
        _machine.Tell(request);
        yield return static message => message is SuccessorPrepared;
        yield return Store(((SuccessorPrepared)_received!).Closed is { } closed ? [closed] : []);

        yield return Save(request.At, clusterTime);
        End(new SuccessorBuilt(((SnapshotStored)_received!).Snapshot));
    }

    /// <summary>Bounds the commands that a large state retains for a rollback, because an archive's log has no size limit.</summary>
    private IEnumerable<Predicate<object>> SaveIfDue(Entry[] batch)
    {
        if ((_unsavedBytes += batch.Sum(static entry => (long)entry.Size)) < Math.Max(settings.Raft.SnapshotAfterBytes, _savedBytes))
            yield break;
        yield return Save(batch[^1].Id, batch[^1].ClusterTimeTicks);
        var stored = (SnapshotStored)_received!;
        (_unsavedBytes, _savedBytes) = (0, stored.Snapshot.Length);
        _store.Tell(new DeleteSnapshotsBelow(stored.Snapshot));
    }

    private Predicate<object> Save(EntryId at, long clusterTime)
    {
        // Only this version founds groups in this way, so all members read the newest payload format.
        var snapshot = new SnapshotMeta(order.Group, at, order.Configuration, at.Index, clusterTime, self.Storage, 0, 0);
        _store.Tell(new BeginSnapshot(snapshot));
        _machine.Tell(new TakeSnapshot(snapshot, _store) { FormatVersion = Enum.GetValues<PayloadFormatVersion>().Max() });
        return message => message is SnapshotStored stored && stored.Snapshot.Id == snapshot.Id;
    }

    private PrepareSuccessor Describe(FoundingSource source, Term lastTerm, long clusterTime)
    {
        // The clock keeps two groups that are founded from the same log from using the same indexes, which are also session ids.
        var now = (Context.System.Scheduler.Now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var index = RestoreIndexGap.StartAfter(source.Highest.Index.Value, now);
        var term = ((Math.Max(lastTerm.Value, source.Highest.Term.Value) / RestoreIndexGap.TermGap) + 1) * RestoreIndexGap.TermGap;
        var succession = new Succession
        {
            IsRecovery = source.Backup is null,
            Members = StatusReports.Of(order.Configuration),
            ClusterTimeTicks = clusterTime,
            UtcMicroseconds = now,
            Revision = order.Revision,

            // A shard without timers may receive some from a handover that was in progress.
            SuspendsScheduledWork = source.Backup is { IsOfRegion: true },
        };
        HashSet<long> missing = order.KeepsMissingEvents ? [] : [.. _chunks.Missing];
        HashSet<long>? restored = source.Backup is null ? null : [.. _restoredChunks];
        return new PrepareSuccessor(
            new EntryId(new LogIndex(index), new Term(term)), order.Configuration, succession,
            chunk => restored?.Contains(chunk.Number) ?? !missing.Contains(chunk.Number))
        {
            Survivor = order.Survivor is var (group, state) ? Describe(LocalLog.Of(group, state)) : null,
            ErasedChunks = _erasedChunks,
        };
    }

    private KeptLog Describe(LocalLog log) =>
        new(log.Terms, LogIndex.Max(log.Committed, order.UpTo?.Index ?? default).Value) { PromotedSite = order.PromotedSite };

    private void Put(IReadOnlyList<FilledChunk> chunks)
    {
        foreach (var filled in chunks)
            _chunks.Append(filled, () => _restoredChunks.Add(filled.Chunk.Number));
    }

    private Predicate<object> Store(IReadOnlyList<FilledChunk> chunks)
    {
        Put(chunks);
        _chunks.Await(EndStep);
        return IsEndOfStep;
    }

    private static IEnumerable<Entry[]> BatchesOf(IEnumerable<Entry> entries)
    {
        var (batch, bytes) = (new List<Entry>(), 0);
        foreach (var entry in entries)
        {
            batch.Add(entry);
            if ((bytes += entry.Size) < BatchBytes && batch.Count < BatchEntries)
                continue;
            yield return [.. batch];
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0)
            yield return [.. batch];
    }

    private void Next()
    {
        try
        {
            _steps!.MoveNext();
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException or InvalidDataException
            or ConfigurationException)
        {
            Fail(unusable.Message);
        }
    }

    private void Report(string progress)
    {
        if (order.Survivor is null && !_hasEnded)
            _restores.Report(settings.Name, progress);
    }

    private void Fail(string reason) => End(new SuccessorNotBuilt(reason));

    private void End(ILocalMessage result)
    {
        if (_hasEnded)
            return;
        _hasEnded = true;
        _restores.End(settings.Name, hasFailed: result is SuccessorNotBuilt);
        Context.Parent.Tell(result);
        Context.Stop(Self);
    }

    private void EndStep() => Self.Tell(Done.Instance, Self);

    private bool IsEndOfStep(object message) => message is Done && Sender.Equals(Self);
}
