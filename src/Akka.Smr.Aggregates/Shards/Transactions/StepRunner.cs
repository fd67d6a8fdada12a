using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>Runs the steps of one aggregate, each like a single command or query. It changes nothing.</summary>
internal sealed class StepRunner(
    ShardDecider commands, AggregateBase aggregate, ApplyContext apply, HandoverParticipant slices,
    Akka.Serialization.Serialization serialization, StateMachineApi machine)
{
    // The commit adds the transaction's id and stamp to each event, and the positions in the feeds of the slice's earlier shards.
    private const int MaxEventBytes = EventBytes.MaxPayloadBytes - (16 * 1024);

    public static AggregateVersion VersionOf(AggregateRecord? record) =>
        record?.Metadata.VersionAt(record.Sequence) ?? AggregateVersion.None;

    /// <summary>Returns the reply for a step that has failed. Throws if a refusal's value cannot be sent.</summary>
    public static TransactionReply Failure(
        Akka.Serialization.Serialization serialization, StateMachineApi machine, int step, CommandFailure failure)
    {
        var isConflict = failure.Kind == SmrFailure.Conflict;
        return new TransactionReply(isConflict ? ReplyStatus.Conflict : ReplyStatus.Refused)
        {
            Step = step,
            Detail = failure.Reason.Length > 1024 ? failure.Reason[..1024] : failure.Reason,
            Cause = isConflict ? null : failure.CauseWith(failure.Value is { } value ? EncodeReply(serialization, machine, value) : null),
        };
    }

    /// <summary>Returns the failure of a request that expects another version of an aggregate; null if the version matches.</summary>
    public static CommandFailure? ConflictOf(HandoverParticipant slices, string id, AggregateRecord? record, AggregateVersion expected)
    {
        var actual = VersionOf(record);
        if (actual == expected)
            return null;

        // The version of an event from before level 10. The record may be a speculation, which cannot tell whether it has such an event.
        if (expected.Incarnation == 0 && expected.Sequence == actual.Sequence && slices.UnlinkedVersionOf(id) == actual)
            return null;
        var mayBeLost = slices.ForkOf(Slices.Of(id)) != 0 && expected != AggregateVersion.None
            && (expected.Incarnation != actual.Incarnation || expected.Sequence > actual.Sequence);
        var reason = $"The aggregate \"{id}\" has the version {actual}, and not {expected}"
            + (mayBeLost ? ", which a restore, a recovery or a promotion may have lost" : "") + ". Read it again.";
        return new CommandFailure(reason, SmrFailure.Conflict);
    }

    /// <summary>Returns a handler's reply together with the version of a record, for a <see cref="TypedCall"/>.</summary>
    public static TransactionReply WithVersion(
        Akka.Serialization.Serialization serialization, StateMachineApi machine, object? reply, AggregateRecord? record) =>
        TransactionReply.Done(EncodeReply(serialization, machine, reply), VersionOf(record));

    /// <summary>Returns the bytes for <see cref="StepResult.Reply"/>.</summary>
    public static byte[] EncodeReply(Akka.Serialization.Serialization serialization, StateMachineApi machine, object? reply)
    {
        if (reply is Task)
            throw new InvalidOperationException(
                "A handler returned a task as its reply. Declare it with CommandAsync, or do asynchronous work in an effect.");
        return reply is null ? [] : EntityMessages.EncodeReply(serialization, machine, reply);
    }

    /// <summary>Returns the aggregate's only command if its handler is asynchronous; otherwise null.</summary>
    public AggregateCommand? AsyncCommandOf(Participant participant)
    {
        var (count, last) = (0, (object?)null);
        foreach (var step in participant.Steps)
            (count, last) = step.Kind == StepKind.Command ? (count + 1, step.Message) : (count, last);
        return count == 1 && IsAsync(last!) ? new AggregateCommand(participant.Id, last!) { Metadata = participant.Metadata } : null;
    }

    /// <summary>Runs the steps until one fails.</summary>
    /// <param name="participant">The steps.</param>
    /// <param name="before">The aggregate's record, without transactions.</param>
    /// <param name="started">The completed handler of <see cref="AsyncCommandOf"/>; null if there is none.</param>
    /// <param name="locksFor">The attempt whose lock will hold the changes; null if they take effect at once.</param>
    public StepsOutcome Run(Participant participant, AggregateRecord? before, IAsyncDecision? started, AttemptId? locksFor = null)
    {
        var outcome = new StepsOutcome(participant.Id) { After = before, LocksFor = locksFor };
        foreach (var step in participant.Steps)
        {
            try
            {
                if (Run(step, participant, before, started, outcome) is not { } refusal)
                    continue;
                outcome.Failure = Failure(serialization, machine, step.Index, refusal);
            }
            catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
            {
                StateMachineApi.ReportException(serialization.System, step.Message ?? step, thrown);
                outcome.Failure = Failure(serialization, machine, step.Index, CommandFailure.Error(thrown));
            }

            break;
        }

        return outcome;
    }

    /// <summary>Runs a query that has waited for a lock. Returns its reply, or else the reason why it is refused.</summary>
    public object? Query(QueryAfterLock query, AggregateRecord? record, out CommandFailure? refusal)
    {
        var reply = Query(query.Id, query.Query, record, out refusal);
        return query.WantsVersion && refusal is null ? WithVersion(serialization, machine, reply, record) : reply;
    }

    /// <summary>Runs a query on a record. Returns its reply, or else the reason why it is refused.</summary>
    public object? Query(string id, object query, AggregateRecord? record, out CommandFailure? refusal)
    {
        if ((refusal = MissingHandler(query, isQuery: true)) is not null)
            return null;
        var offsets = slices.OffsetsOf(Slices.Of(id));
        apply.Shift = (offsets.Index, offsets.Ticks);
        var turn = new RecordingTurn(id, record?.Metadata ?? default, apply) { Sequence = record?.Sequence ?? 0 };
        aggregate.State = StateCopy.Of(record is null ? aggregate.Definition.Initial : record.State);
        aggregate.AggregateContext.Enter(turn);
        try
        {
            var reply = aggregate.Definition.Handlers.For(query)!.Run(query);
            refusal = reply switch
            {
                IDecision { Refusal: { } reason } => reason,
                IDecision =>
                    CommandFailure.Error($"The query {query.GetType().Name} returned a Decision. Return the reply itself, or Refuse."),
                _ when turn is not { Timers: null, Effects: null, Tells: null } => CommandFailure.Error(
                    $"The query {query.GetType().Name} has changed a timer or started an effect, but a query is read-only. Use a command."),
                _ => null,
            };
            return reply;
        }
        finally
        {
            aggregate.AggregateContext.Exit();
        }
    }

    private CommandFailure? MissingHandler(object message, bool isQuery) => aggregate.Definition.Handlers.For(message) switch
    {
        null => CommandFailure.Error($"{aggregate.GetType().Name} declares no handler for {message.GetType()} in its active version."),
        { IsQuery: true } when !isQuery => CommandFailure.Error($"{message.GetType()} is a query. Add it with Query instead of Execute."),
        { IsQuery: false } when isQuery => CommandFailure.Error($"{message.GetType()} is a command. Add it to a transaction with Execute."),
        _ => null,
    };

    private bool IsAsync(object command) => aggregate.Definition.Handlers.For(command) is AsyncHandler;

    /// <summary>Runs a step and adds its result. Returns null, or the reason why it is refused.</summary>
    private CommandFailure? Run(Step step, Participant participant, AggregateRecord? before, IAsyncDecision? started, StepsOutcome outcome)
    {
        var (reply, refusal) = ((object?)null, (CommandFailure?)null);
        if (step.Kind == StepKind.Command)
            reply = Decide(step, participant, started, outcome, out refusal);
        else if (step.Kind == StepKind.Query)
            reply = Query(outcome.Part.Id, step.Message!, outcome.After, out refusal);
        else if (step.Kind == StepKind.Expect)
            refusal = ConflictOf(slices, outcome.Part.Id, before, step.Expected);
        if (refusal is not null)
            return refusal;
        outcome.Results.Add(new StepResult(step.Index, EncodeReply(serialization, machine, reply), VersionOf(outcome.After)));
        return null;
    }

    private object? Decide(Step step, Participant participant, IAsyncDecision? started, StepsOutcome outcome, out CommandFailure? refusal)
    {
        if ((refusal = MissingHandler(step.Message!, isQuery: false)) is not null)
            return null;
        if (started is null && IsAsync(step.Message!))
        {
            refusal = CommandFailure.Error(
                $"The handler of {step.Message!.GetType().Name} is asynchronous, so it must be the only command for the aggregate "
                + $"\"{outcome.Part.Id}\" in its transaction.");
            return null;
        }

        apply.BeginStep(step.Index);
        var command = new AggregateCommand(outcome.Part.Id, step.Message!) { Metadata = participant.Metadata };
        var prepared = new Prepared(outcome.After, outcome.After)
        {
            LockedStep = outcome.LocksFor is { } attempt ? (attempt, step.Index) : null,
        };
        if (commands.Decide(command, prepared, started, out refusal) is not { } draft)
            return null;
        var staged = (Staged)draft.Staged!;
        refusal = staged.Change.Events.Exists(static published => published.Length > MaxEventBytes)
            ? CommandFailure.Error(
                $"An event of {step.Message!.GetType().Name} exceeds the limit of {MaxEventBytes} bytes for an event in a transaction. "
                + "Persist a reference to the data instead.")
            : null;
        if (draft.Change.Length > 0)
        {
            outcome.Part.Steps.Add((step.Index, draft.Change));
            outcome.Changes.Add(staged.Change);
        }

        outcome.After = staged.After;
        outcome.Required.AddRange(draft.Required);
        if (staged.Tells is { } tells)
            (outcome.Tells ??= []).AddRange(tells);
        return draft.Reply;
    }
}

/// <summary>The result of the steps of one aggregate.</summary>
internal sealed class StepsOutcome(string id)
{
    public PartChange Part { get; init; } = new(id);

    public AttemptId? LocksFor { get; init; }

    /// <summary>The changes in <see cref="PartChange.Steps"/>, as objects.</summary>
    public List<AggregateChange> Changes { get; } = [];

    /// <summary>The aggregate's record after the steps, without transactions.</summary>
    public AggregateRecord? After { get; set; }

    public List<StepResult> Results { get; } = [];

    public List<RequiredMessage> Required { get; } = [];

    /// <summary>The messages to send after the commit. They exist only on the leader that has run the steps.</summary>
    public List<PendingTell>? Tells { get; set; }

    /// <summary>The reply for the step that has failed; null if none has.</summary>
    public TransactionReply? Failure { get; set; }
}
