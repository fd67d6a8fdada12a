using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Extensibility;
using Akka.Smr.Protocol.Records;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>Runs the steps of one aggregate, each like a single command or query. It changes nothing.</summary>
internal sealed class StepRunner(
    ShardDecider commands, AggregateBase aggregate, ApplyContext apply, HandoverParticipant slices,
    Akka.Serialization.Serialization serialization, StateMachineApi machine)
{
    // The commit adds the transaction's id and stamp to each event, and the positions in the feeds of the slice's earlier shards.
    private const int MaxEventBytes = EventBytes.MaxPayloadBytes - (16 * 1024);

    /// <summary>
    /// Returns a record's version. A fork issues the lost sequence numbers again, so the first event after it changes the incarnation.
    /// </summary>
    public static AggregateVersion VersionOf(AggregateRecord? record) => record is { Sequence: > 0, Metadata: var metadata }
        ? new AggregateVersion(metadata.CreatedAtIndex + metadata.Fork, record.Sequence)
        : AggregateVersion.None;

    public static TransactionReply Failure(ReplyStatus status, int step, string reason) =>
        new(status) { Step = step, Detail = reason.Length > 1024 ? reason[..1024] : reason };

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
        return count == 1 && IsAsync(last!) ? new AggregateCommand(participant.Id, last!) : null;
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
            var status = step.Kind == StepKind.Expect ? ReplyStatus.Conflict : ReplyStatus.Refused;
            string? refusal;
            try
            {
                refusal = Run(step, before, started, outcome);
            }
            catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
            {
                StateMachineApi.ReportException(serialization.System, step.Message ?? step, thrown);
                refusal = (string?)thrown.Message ?? thrown.GetType().Name;
            }

            if (refusal is null)
                continue;
            outcome.Failure = Failure(status, step.Index, refusal);
            break;
        }

        return outcome;
    }

    /// <summary>Runs a query on a record. Returns its reply, or else the reason why it is refused.</summary>
    public object? Query(string id, object query, AggregateRecord? record, out string? refusal)
    {
        if ((refusal = MissingHandler(query, isQuery: true)) is not null)
            return null;
        var offsets = slices.OffsetsOf(Slices.Of(id));
        apply.Shift = (offsets.Index, offsets.Ticks);
        var turn = new RecordingTurn(id, record?.Metadata ?? default, apply);
        aggregate.State = StateCopy.Of(record is null ? aggregate.Definition.Initial : record.State);
        aggregate.AggregateContext.Enter(turn);
        try
        {
            var reply = aggregate.Definition.Handlers.Find(query.GetType())!.Run(query);
            refusal = reply switch
            {
                IDecision { Refusal: { } reason } => reason,
                IDecision => $"The query {query.GetType().Name} returned a Decision. Return the reply itself, or Refuse.",
                _ when turn is not { Timers: null, Effects: null, Tells: null } =>
                    $"The query {query.GetType().Name} has changed a timer or started an effect, but a query is read-only. Use a command.",
                _ => null,
            };
            return reply;
        }
        finally
        {
            aggregate.AggregateContext.Exit();
        }
    }

    private string? MissingHandler(object message, bool isQuery) => aggregate.Definition.Handlers.Find(message.GetType()) switch
    {
        null => $"{aggregate.GetType().Name} declares no handler for {message.GetType()} in its active version.",
        { IsQuery: true } when !isQuery => $"{message.GetType()} is a query. Add it with Query instead of Execute.",
        { IsQuery: false } when isQuery => $"{message.GetType()} is a command. Add it to a transaction with Execute.",
        _ => null,
    };

    private bool IsAsync(object command) => aggregate.Definition.Handlers.Find(command.GetType()) is AsyncHandler;

    /// <summary>Runs a step and adds its result. Returns null, or the reason why it is refused.</summary>
    private string? Run(Step step, AggregateRecord? before, IAsyncDecision? started, StepsOutcome outcome)
    {
        var (reply, refusal) = ((object?)null, (string?)null);
        if (step.Kind == StepKind.Command)
            reply = Decide(step, started, outcome, out refusal);
        else if (step.Kind == StepKind.Query)
            reply = Query(outcome.Part.Id, step.Message!, outcome.After, out refusal);
        else if (step.Kind == StepKind.Expect && VersionOf(before) != step.Expected)
            refusal = Conflict(outcome.Part.Id, VersionOf(before), step.Expected);
        if (refusal is not null)
            return refusal;
        outcome.Results.Add(new StepResult(step.Index, EncodeReply(serialization, machine, reply), VersionOf(outcome.After)));
        return null;
    }

    private string Conflict(string id, AggregateVersion actual, AggregateVersion expected)
    {
        var mayBeLost = slices.ForkOf(Slices.Of(id)) != 0 && expected != AggregateVersion.None
            && (expected.Incarnation != actual.Incarnation || expected.Sequence > actual.Sequence);
        return $"The aggregate \"{id}\" has the version {actual}, and not {expected}"
            + (mayBeLost ? ", which a restore, a recovery or a promotion may have lost" : "") + ". Read it again.";
    }

    private object? Decide(Step step, IAsyncDecision? started, StepsOutcome outcome, out string? refusal)
    {
        if ((refusal = MissingHandler(step.Message!, isQuery: false)) is not null)
            return null;
        if (started is null && IsAsync(step.Message!))
        {
            refusal = $"The handler of {step.Message!.GetType().Name} is asynchronous, so it must be the only command for the aggregate "
                + $"\"{outcome.Part.Id}\" in its transaction.";
            return null;
        }

        apply.BeginStep(step.Index);
        var command = new AggregateCommand(outcome.Part.Id, step.Message!);
        var prepared = new Prepared(outcome.After, outcome.After)
        {
            LockedStep = outcome.LocksFor is { } attempt ? (attempt, step.Index) : null,
        };
        if (commands.Decide(command, prepared, started, out refusal) is not { } draft)
            return null;
        var staged = (Staged)draft.Staged!;
        refusal = staged.Change.Events.Exists(static published => published.Length > MaxEventBytes)
            ? $"An event of {step.Message!.GetType().Name} exceeds the limit of {MaxEventBytes} bytes for an event in a transaction. "
                + "Persist a reference to the data instead."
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
