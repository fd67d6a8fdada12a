using System.Text;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Keys;

/// <summary>
/// Adds idempotency keys to a shard's decider. A request whose key has an outcome runs no handler. Any other is passed on, and its outcome
/// is stored by the entry that applies its change. The reply to a command with a key is a <see cref="TransactionReply"/> with one step.
/// </summary>
internal sealed class KeyDecider(
    ICommandDecider inner, KeyContext shard, ApplyContext apply, Akka.Serialization.Serialization serialization) : ICommandDecider
{
    private static readonly CommandFailure WasKey = new(KeyText.WasKey);

    private readonly CallRunner _calls = new(inner, shard, serialization);
    private int _sweptSlice;

    public bool MustDecide(ReadOnlyMemory<byte> command) => inner.MustDecide(command);

    public CommandTarget? TargetOf(object command) => inner.TargetOf(command);

    public object Prepare(object command, object? speculation) => inner.Prepare(command, speculation);

    public object Prepare(object command, object? speculation, ISpeculations others)
    {
        var prepared = (Prepared)inner.Prepare(command, speculation, others);
        return KeyOf(command) is not null || IsInClientSession(command) || (command is AggregateCommand && !others.SessionName.IsEmpty)
            ? prepared with { Others = others }
            : prepared;
    }

    public TimeSpan? WaitOf(object command, object prepared) => inner.WaitOf(command, prepared);

    public bool NeedsMemory(object command, object prepared, long clusterTimeTicks)
    {
        if (!MayBeRejected(command) || (command is not ClaimKey && IsAnsweredByKey(command, prepared, clusterTimeTicks)))
            return false;
        var isNewAggregate = command is not ClaimKey && ((Prepared)prepared).Before is null;
        var slice = inner.TargetOf(command)!.Value.Partition;
        if (shard.Keys.IsOnDisk || KeyOf(command) is not { } key || shard.Keys.Find(slice, key.Id) is not null)
            return isNewAggregate;

        // Only new keys remove expired ones, and they may all come with new aggregates. Removing four keys for each new one admits a third
        // more aggregates at most. The keys make room for those if they take a quarter as much memory as the aggregates.
        var expired = shard.Keys.CountExpired(slice, clusterTimeTicks + shard.Slices.OffsetsOf(slice).Ticks);
        return isNewAggregate
            ? expired < ShardKeys.ExpiredAtOnce || shard.Keys.BytesInMemory * ShardKeys.ExpiredAtOnce < shard.Store.BytesInMemory
            : expired == 0;
    }

    public bool Grows(object command, object? staged) =>
        MayBeRejected(command) && inner.Grows(command, staged is KeyChange keyed ? keyed.Staged : staged);

    public bool IsAsync(object command) => inner.IsAsync(command);

    public IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken) =>
        IsAnsweredByKey(command, prepared, context.ClusterTime.Ticks) || _calls.ConflictOf(command, prepared) is not null
            ? new SkippedHandler(context.ClusterTime.Ticks)
            : inner.Start(command, prepared, context, cancellationToken);

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = null;
        if (SessionAsKey(command, prepared) is { } named)
            return DecideInNamedSession((AggregateCommand)command, named, prepared, started, out refusal);
        if (command is AggregateCommand { Key: null, Call: not null } call)
            return _calls.Decide(call, prepared, started, out refusal);
        if (KeyOf(command) is not { } key)
        {
            return IsInClientSession(command)
                ? DecideInClientSession((TransactionMessage)command, (Prepared)prepared, started)
                : inner.Decide(command, prepared, started, out refusal);
        }

        var (time, utc) = ((started as SkippedHandler)?.Time ?? apply.ClusterTime.Ticks, apply.UtcNow.UtcTicks);
        var check = CheckOf(command, key, prepared, time);
        if ((command is ClaimKey ? check.Claim(utc) : check.Check()) is { } reply)
            return WithRows(new DecisionDraft([], reply, prepared), check, time);

        var draft = command is AggregateCommand single
            ? _calls.DecideForKey(single, prepared, started)
            : inner.Decide(command, prepared, started, out refusal)!;

        if (draft.Reply is TransactionReply { IsFinal: true } outcome && !LeavesKeyUnused(command, key, outcome))
            check.Record(outcome, utc);
        return WithRows(draft, check, time);
    }

    public byte[] ChangeOfFailure(object command) => inner.ChangeOfFailure(command);

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        if (!KeyChange.IsOne(change.Span))
            return inner.Stage(change, verifies);
        var keyed = KeyChange.Decode(change);
        keyed.Staged = inner.Stage(keyed.Change, verifies);
        return keyed;
    }

    public void Commit(object staged)
    {
        if (staged is not KeyChange keyed)
        {
            inner.Commit(staged);
            return;
        }

        if (keyed.Staged is { } change)
            inner.Commit(change);
        foreach (var row in keyed.Rows)
            shard.Keys.Apply(row, keyed.Time + shard.Slices.OffsetsOf(row.Slice).Ticks, keyed.HasOnlyNewKeys);
        if (shard.Slices.Serves(keyed.SweptSlice))
            shard.Keys.Expire(keyed.SweptSlice, keyed.Time + shard.Slices.OffsetsOf(keyed.SweptSlice).Ticks);
    }

    /// <summary>Returns true for a failure after which the caller sends the same key again, and expects the handler to run.</summary>
    private static bool LeavesKeyUnused(object command, RequestKey key, TransactionReply outcome) => outcome.Status == ReplyStatus.Conflict
        ? key.Number == 0
        : (key.Issuer.IsIssued || command is AggregateCommand { Call.RetriesException: true })
            && FailureCause.KindOf(outcome.Cause) == SmrFailure.Threw;

    /// <summary>Returns false for a command that frees memory, or ends what an earlier one has begun.</summary>
    private static bool MayBeRejected(object command) =>
        command is AggregateCommand { Message: not (ISmrDeletion or EraseAggregate) } or PrepareSteps or CommitSteps or ClaimKey;

    private static RequestKey? KeyOf(object command) => command switch
    {
        AggregateCommand single => single.Key,
        ClaimKey claim => claim.Key! with { Owner = claim.Id },
        TransactionMessage message => message.Key,
        _ => null,
    };

    private static bool IsInClientSession(object command) => command is TransactionMessage { Key: null, Fingerprint: not 0 };

    /// <summary>Returns the caller's name for the session of the command that is being decided.</summary>
    private static string SessionOf(Prepared prepared, string id)
    {
        var name = Encoding.UTF8.GetString((prepared.Others?.SessionName ?? default).Span);
        return name[Math.Min(name.Length, SessionNames.Of(id, "").Length)..];
    }

    /// <summary>For a command in a named session, returns the key that has the session's name; otherwise null.</summary>
    private RequestKey? SessionAsKey(object command, object prepared) =>
        command is AggregateCommand { Key: null, Id: var id } && prepared is Prepared { Others.SessionName.IsEmpty: false } named
            ? new RequestKey(RequestKey.IdOf(shard.Options.Region, id, SessionOf(named, id)), default)
            : null;

    private bool IsAnsweredByKey(object command, object prepared, long time) => KeyOf(command) is { } key
        ? CheckOf(command, key, prepared, time).Check() is not null
        : SessionAsKey(command, prepared) is { } named && CheckOf(command, named, prepared, time).Outcome() is not null;

    private KeyCheck CheckOf(object command, RequestKey key, object prepared, long time)
    {
        var id = (command as TransactionMessage)?.Id ?? ((AggregateCommand)command).Id;
        var home = (command as ClaimKey)?.Home ?? new AggregateAddress(shard.Options.Region, id);
        return new KeyCheck(shard, key, home, ((Prepared)prepared).Others, time);
    }

    /// <summary>
    /// Decides a transaction that is sent as version 1.1.0 does. During an upgrade, its other calls may use a key, so each way must see the
    /// other.
    /// </summary>
    private DecisionDraft DecideInClientSession(TransactionMessage message, Prepared prepared, IAsyncDecision? started)
    {
        var name = SessionOf(prepared, message.Id);
        var id = RequestKey.IdOfNumber(name);
        var key = new RequestKey(id, default) { KeyIds = SessionCrossing.KeyIdsOf(name, shard.Options.Region, message) };
        var check = CheckOf(message, key, prepared, apply.ClusterTime.Ticks);
        if (check.Outcome() is { } outcome)
            return new DecisionDraft([], outcome, prepared);

        // Version 1.1.0 ignores the verdict, and stops retrying only at a final reply.
        if (check.WasKey())
            return new([], new TransactionReply(ReplyStatus.Refused) { Verdict = KeyVerdict.WasKey, Detail = KeyText.WasKey }, prepared);
        var draft = inner.Decide(message, prepared, started, out _)!;
        return draft with { Others = [.. draft.Others ?? [], (KeyCheck.SessionTargetOf(Slices.Of(message.Id), id), message)] };
    }

    /// <summary>Decides a command in a named session. While an application switches to keys, its other calls may have a key.</summary>
    private DecisionDraft? DecideInNamedSession(
        AggregateCommand command, RequestKey key, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = WasKey;
        if (started is SkippedHandler || CheckOf(command, key, prepared, apply.ClusterTime.Ticks).Outcome() is not null)
            return null;
        return inner.Decide(command, prepared, started, out refusal) is { } draft
            ? draft with { Others = [.. draft.Others ?? [], (KeyCheck.SessionTargetOf(Slices.Of(command.Id), key.Id), command)] }
            : null;
    }

    private DecisionDraft WithRows(DecisionDraft draft, KeyCheck check, long time)
    {
        if (check.Rows.Count == 0)
            return draft;
        var others = new List<(CommandTarget, object)>((draft.Others?.Count ?? 0) + check.Rows.Count);
        others.AddRange(draft.Others ?? []);
        foreach (var row in check.Rows)
        {
            if (row.Kind == KeyRowKind.Key)
                others.Add((check.TargetIn(row.Slice, row.Id), row));
        }

        var change = new KeyChange(check.Rows, time, _sweptSlice = (_sweptSlice + 1) % Slices.Count, draft.Change)
        {
            Staged = draft.Staged,
            HasOnlyNewKeys = check.HasOnlyNewKeys,
        };
        return draft with { Change = change.Encode(), Staged = change, Others = others };
    }

    /// <summary>Stands for the asynchronous handler of a request whose key or version did not let it run at the given time.</summary>
    private sealed record SkippedHandler(long Time) : IAsyncDecision
    {
        public Task Completion => Task.CompletedTask;

        public bool IsCurrent => false;
    }
}
