using Akka.Smr.Protocol.Keys;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Raft.Log;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines.Keys;
using Akka.Smr.StateMachines.Pipeline;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.StateMachines;

/// <summary>
/// Applies log entries of all kinds in order. It checks the session table before a command, and records the outcome in the session and the
/// digest afterwards. A command's failure is an outcome; an exception from this class means that this replica cannot continue.
/// </summary>
internal sealed class EntryRunner(StateMachineVersions versions, SessionOptions proposed)
{
    private readonly DecisionEntries _decisions = new(versions);

    /// <summary>The position of the last applied entry.</summary>
    public Position Position { get; private set; }

    /// <inheritdoc cref="StateMachineApi.MayHaveOutdatedAccess" />
    public bool MayHaveOutdatedAccess { get; set; }

    public SessionTable Sessions { get; private set; } = new(proposed);

    public GroupKeys Keys { get; set; } = new(versions);

    /// <summary>The group that the entries belong to.</summary>
    public GroupId Group { get; set; }

    /// <summary>The restores, recoveries and promotions that have led to that group.</summary>
    public ForkHistory Forks { get; set; } = ForkHistory.None;

    public AppliedLevel Level { get; } = new();

    public LoggedRuntimes Runtimes => field ??= new(Level);

    public StateGrowth Growth { get; } = new();

    public DigestChain Chain { get; } = new();

    /// <summary>The command that the last entry ran, whether or not it completed; see <see cref="CommandRunner"/>.</summary>
    private ReadOnlyMemory<byte> Body { get; set; }

    /// <summary>Applies one part of the backup from which the group is bootstrapped.</summary>
    public required Func<Entry, Outcome> ApplyBackupPart { get; init; }

    /// <summary>The pending timers and effects.</summary>
    public ScheduledWork ScheduledWork => versions.ScheduledWork;

    /// <summary>The command that the last entry ran, in the form needed to replay it after a rollback.</summary>
    public DoneCommand Done => new(Body, ScheduledWork.TimerAnswers);

    /// <summary>Compares the results with the leader's receipts.</summary>
    public ResultLedger Results => field ??= new(command => versions.Current.Commands.NameOf(command), Runtimes);

    /// <summary>
    /// True once the group has switched to decisions. Entries after the switch carry their own results, and need no receipt.
    /// </summary>
    public bool ReplicatesDecisions => ScheduledWork.Decisions.IsOn;

    public DecisionProgress DecisionProgress => _decisions.Progress;

    public int ActiveVersion => versions.ActiveVersion;

    /// <summary>Voids the decisions that were made before the entry that is being applied.</summary>
    public void InvalidateDecisions() => ScheduledWork.Decisions.Invalidate(Position.At.Index.Next);

    /// <summary>Resumes from a snapshot.</summary>
    public void Restore(Position position, SessionTable sessions, ReadOnlySpan<byte> chain, ReadOnlyMemory<byte> scheduledWork)
    {
        ScheduledWork.Load(scheduledWork);
        Chain.Load(chain);
        Runtimes.Reset();
        Sessions = sessions;
        Position = position;
    }

    /// <summary>
    /// Resumes at a position with empty state. Uses the session limits that the group agreed on, or this node's if they are null.
    /// </summary>
    public void Reset(Position position, SessionOptions? agreed)
    {
        Chain.Reset();
        Forks = ForkHistory.None;
        Level.Restore(0);
        Runtimes.Reset();
        Results.Reset(expectsReceipts: false);
        ScheduledWork.Load(default);
        Sessions = new SessionTable(agreed ?? proposed);
        Keys = new GroupKeys(versions);
        Position = position;
    }

    /// <summary>Moves the state, unchanged, to the position at which the log of a successor begins.</summary>
    public void SkipTo(EntryId at) => Position = Position with { At = at };

    /// <summary>Applies the next entry. Its command may already be deserialized, or its decision staged.</summary>
    public Outcome Run(Entry entry, object? read = null)
    {
        if (entry.Index != Position.At.Index.Next)
            throw new InvalidOperationException($"Cannot apply entry {entry} after {Position.At}: there is a gap in the log.");
        if (entry.IsStripped)
            throw new InvalidOperationException($"Cannot apply entry {entry} without its bytes: its payload was stripped.");

        versions.CurrentOrNull?.Commands.ClearLastCommand();
        ScheduledWork.ClearLastCommand();
        Body = default;
        Level.Apply(entry);
        versions.Rows?.Index = entry.Index.Value;
        versions.Rows?.Changes = entry.Term == ExternalOrder.Term ? (versions.Rows.Changes ?? new()).Begin() : null;
        Sessions.ExpireAt(entry.ClusterTimeTicks);
        Keys.AdoptLayout(Level);
        Keys.Sweep(entry);
        var outcome = Dispatch(entry, read);

        // Only new, successful replies are hashed. Exception messages may differ between replicas, and a replayed reply was hashed when it
        // was first produced.
        var isReply = outcome.Kind == ReplyKind.Done && outcome.At == entry.Id;
        if (TakeUnbuilt() is not { } unbuilt)
            Chain.Append(entry, HashedKindOf(entry, outcome.Kind), isReply ? HashedFormOf(outcome.Payload).Span : []);
        else if (unbuilt.IsSmall)
            Chain.Append(entry, ReplyKind.Done, (outcome = unbuilt.Build(entry.Id)).Payload.Span);
        else
            outcome = unbuilt.Discard(entry, Chain);
        if (!ScheduledWork.Changes.IsEmpty)
            Chain.AppendScheduledWork(entry, entry.Kind.IsStrict ? ScheduledWork.ComparedChanges() : ScheduledWork.Changes.Span);
        if (versions.Rows?.Changes is { Sum: not 0 and var changes })
            Chain.AppendTableChanges(entry, changes);

        // The last part of a backup has run the backup's commands, which its own receipts cover.
        var command = ReplicatesDecisions || entry.Kind == EntryKind.RestorePart ? default : Body;
        var isCompared = isReply && !command.IsEmpty && Results.ExpectsReceipts;
        var result = isCompared ? versions.Current.Commands.ResultOf(entry, outcome.Payload) : (CommandResult?)null;
        Results.Record(entry.Index, Chain.TakeResultHash(), command, result);
        Position = new Position(entry.Id, entry.ClusterTimeTicks, entry.UtcTicks);
        return outcome;
    }

    /// <summary>
    /// Looks up the outcome of a session command that this group cannot run now. Returns null if it was certainly never run.
    /// </summary>
    public Outcome? LookUpOutcome(ReadOnlyMemory<byte> payload)
    {
        if (!SessionCommand.TryDecode(payload, out var command))
            return null;
        if (command.SessionId == 0 && versions.CurrentOrNull?.Commands.Redirect(command.Body, Position.At) is { } redirect)
            return redirect;
        if (Sessions.Recall(command, out var recorded) is { } verdict)
            return SessionEntries.OutcomeWithoutRunning(verdict, recorded, Position.At);
        return KeyedPayload.TryDecode(command.Body) is { } keyed ? Keys.Recall(keyed, Position) : null;
    }

    /// <summary>Runs a query, or looks up an idempotency key.</summary>
    public Outcome Query(ReadOnlyMemory<byte> payload, RequestMark mark = default, Protocol.RequestHold? hold = null) =>
        KeyedPayload.TryDecodeLookup(payload.Span) is { } lookup
            ? Keys.LookUp(Keys.IdOf(lookup, Position.ClusterTimeTicks), Position)
            : versions.Current.Commands.Query(payload, Position, mark: mark, hold: hold);

    private Outcome Dispatch(Entry entry, object? read)
    {
        var kind = entry.Kind.Unchecked;
        if (kind == EntryKind.SessionCommand || kind == EntryKind.VettedSessionCommand)
            return RunInSession(entry, read);
        if (kind == EntryKind.Command || kind == EntryKind.VettedCommand)
            return RunWithoutSession(entry, read);
        if (kind == EntryKind.Decision || kind == EntryKind.DecisionPart || kind == EntryKind.DecisionsOn || kind == EntryKind.AllUpgraded)
            return _decisions.Run(entry, read, Sessions, Level, Runtimes, verifies: Results.PendingAcceptance is null);
        if (kind == EntryKind.TimeDue)
            return FireTimer(entry);
        if (kind == EntryKind.EffectAnswer)
            return ApplyEffectResult(entry, read);
        if (entry.Kind == EntryKind.RestorePart)
            return ApplyBackupPart(entry);
        if (entry.Kind == EntryKind.MachineVersion)
            return ChangeVersion(entry);
        if (entry.Kind == EntryKind.Receipt)
            return ApplyReceipt(entry);
        if (entry.Kind == EntryKind.OpenSession)
            return SessionEntries.Open(Sessions, entry, Level);
        if (entry.Kind == EntryKind.CloseSession)
            return SessionEntries.Close(Sessions, entry);
        if (entry.Kind == EntryKind.Configuration && ConfigurationCodec.TryDecode(entry.Payload.Span)?.Sessions is { } agreed)
            Sessions.Adopt(agreed);
        return entry.Kind == EntryKind.Noop || entry.Kind == EntryKind.Configuration || entry.Kind == EntryKind.FeatureLevel
            ? NoOp(entry)
            : CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, $"This version does not support entries of kind {entry.Kind}.");
    }

    private Outcome RunWithoutSession(Entry entry, object? read) => _decisions.IsUndecided(entry.Payload)
        ? versions.Current.Commands.Redirect(entry.Payload, entry.Id) ?? _decisions.Void(entry)
        : Run(entry, entry.Payload, read);

    private Outcome Run(Entry entry, ReadOnlyMemory<byte> body, object? read)
    {
        if (KeyedPayload.TryDecode(body) is not { } sent)
            return RunHandler(entry, body, read);
        var keyed = sent with { Key = Keys.IdOf(sent, entry.ClusterTimeTicks) };
        if (Keys.Judge(keyed, entry) is { } known)
            return known;
        if (Sessions.Remembers(keyed.SessionHash))
            return new Outcome(ReplyKind.KeyRecord, entry.Id, default);
        var outcome = RunHandler(entry, keyed.Command, read);
        Keys.Record(keyed, entry, RecordedOutcome.Storable(outcome, entry, Level), versions.Current.Commands.Unbuilt);
        return outcome;
    }

    private Outcome RunHandler(Entry entry, ReadOnlyMemory<byte> body, object? read)
    {
        Body = body;
        _decisions.RecordHandlerRun(entry, body);
        return versions.Current.Commands.Command(entry, body, read);
    }

    /// <summary>Fires at most one timer per entry, so that each timer command has its own entry and its own random seed.</summary>
    private Outcome FireTimer(Entry entry)
    {
        if (ScheduledWork.TakeDue(entry.ClusterTimeTicks, entry.Kind.IsChecked) is not { } timer)
            return NoOp(entry);
        try
        {
            var outcome = Run(entry, timer.Command, read: null);
            return timer.IntervalTicks > 0 ? outcome : KeepIfThrown(outcome, timer.Key);
        }
        catch (UnknownCommandException unknown)
        {
            throw new UnknownCommandException(
                $"{unknown.Message} This is the command of the timer \"{Identifiers.OnOneLine(timer.Key)}\". "
                + $"Its type must be deserializable and must have a handler for as long as such timers are pending.", unknown);
        }
    }

    /// <summary>Applies an effect's result. Only the first result counts; a deposed leader may have produced another.</summary>
    private Outcome ApplyEffectResult(Entry entry, object? read)
    {
        if (!EffectResult.TryDecode(entry.Payload, out var answer))
            return CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, "The entry's payload is not a valid effect result.");

        if (ReplicatesDecisions && ScheduledWork.IsPending(answer.EffectId))
            return _decisions.Void(entry);

        if (UserPayload.IsEffectCompleted(answer.Command.Span))
        {
            ScheduledWork.Close(answer.EffectId);
            return NoOp(entry);
        }

        // The leader's pre-decoded command lacks the data that the scheduled work adds, so it is usable only if nothing was added.
        return ScheduledWork.CompleteEffect(answer) is { } command
            ? KeepIfThrown(Run(entry, command, command.Length == answer.Command.Length ? read : null), FailedWork.KeyOf(answer.EffectId))
            : NoOp(entry);
    }

    /// <summary>Sets aside work whose handler has thrown, or else reports its loss.</summary>
    private Outcome KeepIfThrown(in Outcome outcome, string key)
    {
        if (versions.Current.Commands is not { Thrown: { } thrown } commands)
            return outcome;

        // A shard keeps failed work in its decisions, and a Byzantine group trusts no operator to retry any.
        var isActor = versions.Current.Definition.Decider is null && outcome.At.Term != ExternalOrder.Term;
        if (isActor && Level.Has(Feature.KeptWork))
        {
            ScheduledWork.Failed.Keep(key, Body, outcome.At.Index.Value);
            return outcome;
        }

        ScheduledWork.ReportLoss(
            $"The {(FailedWork.IsResult(key) ? "effect's result" : "timer")} at entry {outcome.At.Index} is lost, because the handler of "
            + $"{commands.NameOf(Body)} threw {thrown.GetType().Name}. The log has the stack trace.");
        return outcome;
    }

    private Outcome ChangeVersion(Entry entry)
    {
        if (!VersionChange.TryDecode(entry.Payload.Span, out var version))
            return CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, "The entry's payload is not a valid state machine version.");

        // Two leaders may both have proposed the same version change.
        if (version > versions.ActiveVersion)
        {
            versions.SwitchAtEntry(version);
            Keys.AdoptLayout(Level);
            InvalidateDecisions();
        }

        return NoOp(entry);
    }

    private Outcome ApplyReceipt(Entry entry)
    {
        Results.Apply(entry);
        return NoOp(entry);
    }

    private UnbuiltReply? TakeUnbuilt()
    {
        if (versions.CurrentOrNull?.Commands is not { Unbuilt: { } unbuilt } commands)
            return null;
        commands.Unbuilt = null;
        return unbuilt;
    }

    private ReadOnlyMemory<byte> HashedFormOf(ReadOnlyMemory<byte> reply) =>
        versions.CurrentOrNull is { } current ? UntypedForm.Of(current.Commands.HashedFormOf(reply), Level.Value) : reply;

    // The stored replies of strict entries can differ in length between replicas, which may then evict them at different times.
    private static ReplyKind HashedKindOf(Entry entry, ReplyKind kind) =>
        entry.Kind.IsStrict && kind == ReplyKind.ReplyForgotten ? ReplyKind.Done : kind;

    private static Outcome NoOp(Entry entry) => new(ReplyKind.Done, entry.Id, UserPayload.NullPayload);

    private Outcome RunInSession(Entry entry, object? read)
    {
        if (!SessionCommand.TryDecode(entry.Payload, out var command))
            return CommandRunner.TextOutcome(ReplyKind.Invalid, entry.Id, "The payload is not a valid session command.");

        // A caller-named session moves with its entity, so this table must not be consulted for it. A proxy's session stays and records the
        // redirect, so that a late duplicate is not run if the entity moves back.
        var redirect = versions.CurrentOrNull?.Commands.Redirect(command.Body, entry.Id);
        if (redirect is not null && command.SessionId == 0)
            return redirect.Value;
        var order = Sessions.Senders.Judge(command.Order);
        if (redirect is null && SessionEntries.RefusalOfOrder(Sessions, command, order, entry.Id) is { } outOfOrder)
        {
            var position = new Position(entry.Id, entry.ClusterTimeTicks, entry.UtcTicks);
            return (KeyedPayload.TryDecode(command.Body) is { } keyed ? Keys.Recall(keyed, position) : null) ?? outOfOrder;
        }

        var outcome = Keys.RefusalOf(command, entry) ?? RunOnce(entry, command, redirect, read);
        if (order == OrderVerdict.InOrder && SessionEntries.IsFinal(command, outcome.Kind))
            Sessions.Senders.Advance(command.Order, entry.ClusterTimeTicks);
        return outcome;
    }

    private Outcome RunOnce(Entry entry, in SessionCommand command, in Outcome? redirect, object? read)
    {
        if (entry.Term == ExternalOrder.Term && Sessions.ExceedsShare(command))
            return SessionEntries.OutcomeWithoutRunning(SessionVerdict.TableFull, default, entry.Id);
        var verdict = Sessions.Judge(command, entry.Index, entry.ClusterTimeTicks, out var recorded);
        if (verdict != SessionVerdict.Execute)
            return SessionEntries.OutcomeWithoutRunning(verdict, recorded, entry.Id);
        if (redirect is null && _decisions.IsUndecided(command.Body))
            return _decisions.Void(entry);

        var outcome = redirect ?? Run(entry, command.Body, read);
        if (versions.CurrentOrNull?.Commands.Unbuilt is { } large && Sessions.TryRecordOversized(command, large.Length))
            return outcome;
        outcome = TakeUnbuilt()?.Build(entry.Id) ?? outcome;

        // Only an idempotency key gives these answers. Nothing has run, and the key answers a duplicate in the same way.
        if (outcome.Kind is not (ReplyKind.KeyRecord or ReplyKind.ReplyForgotten))
        {
            var stored = RecordedOutcome.Encode(RecordedOutcome.Storable(outcome, entry, Level));
            Sessions.Record(command, stored, hasFailed: redirect is not null || outcome.Kind != ReplyKind.Done);
        }

        return outcome;
    }
}
