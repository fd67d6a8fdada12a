using System.Text;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.StateMachines.Watchdog;

namespace Akka.Smr.StateMachines.Keys;

/// <summary>
/// The idempotency keys of a group. They are replicated state outside of the user's, so a rollback or a new state machine version keeps
/// them. A key ends exactly at its expiry, and later entries remove its record, with bounded work for each.
/// </summary>
/// <param name="versions">The state machine.</param>
/// <param name="inMemory">The records that are in memory.</param>
/// <param name="countOnDisk">The number of records in <see cref="TableKeys"/>.</param>
internal sealed class GroupKeys(StateMachineVersions versions, MemoryKeys inMemory, long countOnDisk)
{
    // An entry adds at most one key, so records are removed four times as fast as they can be added.
    private const int SweepIntervalEntries = 16;
    private const int SweepRecords = 4 * SweepIntervalEntries;
    private const int MaxReplyBytes = 16 << 20;

    // Entries that are in flight cannot add more keys than they remove of this many.
    private const int AmpleExpired = 16_384;

    // Rows cannot be counted without reading them, so the keys of this time stand for that number.
    private const long AmpleExpiredTicks = TimeSpan.TicksPerMinute;

    private readonly TableKeys? _onDisk = versions.Rows is { } rows ? new TableKeys(rows, countOnDisk) : null;

    // While this is set, no record is in memory.
    private IndexedKeys? _indexed;

    public GroupKeys(StateMachineVersions versions)
        : this(versions, new MemoryKeys(), countOnDisk: 0)
    {
    }

    /// <summary>Bounds the index of a state machine with tables. It determines their rows, so only a test may change it.</summary>
    public long MaxIndexedOfTables { get; set; } = 20_000_000;

    public MemoryKeys InMemory { get; private set; } = inMemory;

    public PastCheckpoints Past { get; } = new();

    public long CountOnDisk => _onDisk?.Count ?? 0;

    public long CountIndexed => _indexed?.Count ?? 0;

    /// <summary>The number of records, including the expired ones that are not removed yet.</summary>
    public long Count => InMemory.Count + CountIndexed + CountOnDisk;

    /// <summary>The total length of the records of a state machine in memory.</summary>
    public long RecordBytes => _indexed?.RecordBytes ?? InMemory.RecordBytes;

    /// <summary>The approximate size in memory.</summary>
    public long RetainedBytes => _indexed?.IndexBytes ?? InMemory.Bytes;

    /// <summary>True if the state is in memory, but the keys are in rows.</summary>
    public bool AreInKeyFile => _indexed is not null && ActiveTables is null;

    /// <summary>The cluster time from which so many records have expired that further entries reduce their memory.</summary>
    public long ShrinksAt => _indexed is { Count: > 0 } ? _indexed.FirstExpiry + AmpleExpiredTicks
        : InMemory.Count == 0 || ActiveTables is not null ? 0
        : InMemory.ExpiryAt(Math.Min(InMemory.Count / 16, AmpleExpired));

    private TableKeys? ActiveTables => versions.CurrentOrNull?.Machine is TableStateMachine ? _onDisk : null;

    /// <summary>Starts the indexed rows of a state machine with tables. All replicas do so at the same entry.</summary>
    public void AdoptLayout(AppliedLevel level)
    {
        if (_indexed is null && ActiveTables is not null && level.Has(Feature.IndexedKeys))
            MoveToRows();
    }

    /// <summary>Indexes the rows of a checkpoint that was just opened.</summary>
    public void OpenRows(long count) => RunOnAll(() => _indexed = new IndexedKeys(versions.StoredRows!, count));

    public void MoveToRows() => RunOnAll(() =>
    {
        _indexed = new IndexedKeys(versions.StoredRows!, count: 0);
        while (InMemory.First is { } first && InMemory.Remove(first))
            _indexed.Add(first);
        InMemory = new MemoryKeys();
    });

    /// <summary>Loads all records of the key file. The caller must then discard the rows.</summary>
    public void MoveToMemory() => RunOnAll(() =>
    {
        foreach (var record in _indexed!.All)
            InMemory.Add(record);
        _indexed = null;
        Past.Clear();
    });

    /// <summary>Answers a lookup.</summary>
    public Outcome LookUp(UInt128 key, in Position position) => RefusalOfShard(position.At)
        ?? (Find(key) is { } record && record.ExpiresAt > position.ClusterTimeTicks
            ? Report(record, position.At)
            : new Outcome(ReplyKind.KeyRecord, position.At, default));

    /// <summary>Returns the outcome of a command whose key is in use; otherwise null. It changes nothing.</summary>
    public Outcome? Recall(in KeyedPayload command, in Position position) =>
        FindForCommand(IdOf(command, position.ClusterTimeTicks)) is { } record && IsInUse(record, command.Issuer, position.ClusterTimeTicks)
            ? Answer(command, record, position.At)
            : null;

    /// <summary>Returns the id that a command's key must have in <see cref="Judge"/> and <see cref="Record"/>.</summary>
    public UInt128 IdOf(in KeyedPayload command, long now) =>
        command.Issuer.Reader == 0 ? command.Key : IdOfReader(command.Key, command.Issuer, now);

    /// <summary>Returns null if a logged command must run, after which its outcome must be passed to <see cref="Record"/>.</summary>
    public Outcome? Judge(in KeyedPayload command, Entry entry)
    {
        if (FindForCommand(command.Key) is not { } record)
            return RefusalOfShard(entry.Id);
        if (!IsInUse(record, command.Issuer, entry.ClusterTimeTicks))
        {
            Remove(record);
            return null;
        }

        var answer = Answer(command, record, entry.Id);
        if (command.Issuer.Renews(record.Reader, isSameRequest: answer.Kind != ReplyKind.KeyRecord))
        {
            Remove(record);
            Add(record.RenewedBy(command, entry.ClusterTimeTicks));
        }

        return answer;
    }

    /// <summary>Returns the refusal of a command that would open a session whose name is a live key; otherwise null.</summary>
    public Outcome? RefusalOf(in SessionCommand command, Entry entry) => Count > 0 && command is { SessionId: 0, Sequence: 1 }
        && FindForCommand(KeyText.Hash(Encoding.UTF8.GetString(command.Name.Span)))?.ExpiresAt > entry.ClusterTimeTicks
            ? CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, KeyText.WasKey) with { Code = ReasonCode.SessionWasKey }
            : null;

    /// <summary>Records the first outcome of a key. If the reply is streamed, <paramref name="unbuilt"/> has its body.</summary>
    public void Record(in KeyedPayload command, Entry entry, in Outcome outcome, UnbuiltReply? unbuilt)
    {
        if (command.Issuer.IsIssued && HasThrown(outcome))
            return;
        var length = unbuilt?.Length ?? outcome.Payload.Length;
        var kept = length <= MaxReplyBytes ? unbuilt?.Build(entry.Id) ?? outcome : CommandRunner.TextOutcome(
            ReplyKind.ReplyForgotten, entry.Id,
            $"It was done, but its reply has {length} bytes, and an idempotency key keeps at most {MaxReplyBytes}.");
        Add(KeyRecord.Create(command, entry.ClusterTimeTicks, kept));
    }

    /// <summary>
    /// Removes some expired records. They must be the same in memory and in a key file. After an upgrade to tables without
    /// <see cref="Feature.IndexedKeys"/>, it also moves some records from memory to disk.
    /// </summary>
    public void Sweep(Entry entry)
    {
        if (entry.Index.Value % SweepIntervalEntries != 0)
            return;
        var (tables, now) = (ActiveTables, entry.ClusterTimeTicks);
        tables?.RemoveExpired(now, SweepRecords);
        _indexed?.RemoveExpired(now, SweepRecords);
        for (var left = SweepRecords; left > 0 && InMemory.First is { } first && (first.ExpiresAt <= now || tables is not null); left--)
        {
            InMemory.Remove(first);
            if (first.ExpiresAt > now)
                tables!.Add(first);
        }
    }

    private static bool HasThrown(in Outcome outcome) =>
        outcome.Kind == ReplyKind.Failed && FailureCause.KindOf(outcome.Cause) == SmrFailure.Threw;

    /// <summary>An issued key has the record of an exception only from before <see cref="Feature.IssuedKeys"/>.</summary>
    private static bool IsInUse(KeyRecord record, KeyIssuer issuer, long now) =>
        record.ExpiresAt > now && !(issuer.IsIssued && HasThrown(record.Outcome));

    private static Outcome Answer(in KeyedPayload command, KeyRecord record, EntryId at) =>
        record.Fingerprint.Matches(command.Fingerprint) ? record.Outcome : Report(record, at);

    private static Outcome Report(KeyRecord record, EntryId at)
    {
        var first = record.Outcome;
        return new Outcome(ReplyKind.KeyRecord, at, new KeyReply(first.Kind, first.At.Index.Value, first.Payload).Encode())
        {
            Cause = first.Cause,
        };
    }

    /// <summary>Runs work whose time grows with the keys, so that the watchdog does not take it for a stuck handler.</summary>
    private void RunOnAll(Action work)
    {
        var watch = versions.Newest.Definition.Watch;
        watch.EnterAs(HandlerKind.Keys);
        try
        {
            work();
        }
        finally
        {
            watch.Exit();
        }
    }

    private UInt128 IdOfReader(UInt128 key, KeyIssuer issuer, long now) => issuer.IdFor(
        key, id => FindForCommand(id) is { } record && IsInUse(record, issuer, now) ? record.Reader : null, separatesReaders: true);

    private void Add(KeyRecord record)
    {
        if (ActiveTables is { } tables && !(_indexed?.Count < MaxIndexedOfTables))
            tables.Add(record);
        else if (_indexed is not null)
            _indexed.Add(record);
        else
            InMemory.Add(record);
    }

    private void Remove(KeyRecord record)
    {
        if (!InMemory.Remove(record) && _indexed?.Remove(record) != true)
            _onDisk!.Remove(record);
    }

    private KeyRecord? Find(UInt128 key) => InMemory.Find(key) ?? _indexed?.Find(key) ?? _onDisk?.Find(key);

    private KeyRecord? FindForCommand(UInt128 key)
    {
        var found = Find(key);
        if (found is { } record)
            Past.OnFound(record);
        return found;
    }

    private Outcome? RefusalOfShard(EntryId at) => versions.Current.Definition.Decider is null ? null : CommandRunner.TextOutcome(
        ReplyKind.Invalid, at, "In a region, an idempotency key belongs to an aggregate. Send the request to the region, with that id.");
}
