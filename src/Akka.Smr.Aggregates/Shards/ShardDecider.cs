using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Erasures;
using Akka.Smr.Aggregates.Shards.Rebuilds;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Decides the commands of a shard's aggregates on the leader. Each handler gets a private copy of any mutable state, so neither the
/// applied state nor an earlier speculation ever changes.
/// </summary>
internal sealed class ShardDecider(
    AggregateBase aggregate, StateBuilder states, StateMachineApi shard, ApplyContext apply, AggregateStore store,
    HandoverParticipant slices, Akka.Serialization.Serialization serialization, EventSamples samples)
{
    private readonly AggregateDefinition _definition = aggregate.Definition;

    public required RebuildDecider Rebuilds { get; init; }

    public required ErasureRules Erasures { get; init; }

    public required AggregateCallCheck Calls { get; init; }

    public required PartialImports Imports { get; init; }

    public required StateLimit Limit { get; init; }

    /// <inheritdoc cref="ShardOptions.Region" />
    public string Region { get; init; } = "";

    public static CommandTarget? TargetOf(object command) => command switch
    {
        AggregateEnvelope envelope => new CommandTarget(envelope.Id, Slices.Of(envelope.Id)),
        EffectGivenUp { Message: AggregateEffect effect } => new CommandTarget(effect.Id, Slices.Of(effect.Id)),
        GetSliceOwner lookup => new CommandTarget(null, lookup.Slice),
        _ => null,
    };

    public object Prepare(object command, object? speculation)
    {
        var change = NewChange(command);
        shard.Watch.WorkFor(Slices.Of(change.Id));
        var before = speculation is Prepared { IsUnread: false } known ? known.After : store.Find(change.Id);
        var isForEnded = UnfinishedWork.IsForEnded(command, before);
        return new Prepared(before, isForEnded ? before : change.ApplyTo(before, before?.State)) { IsForEnded = isForEnded };
    }

    public bool IsAsync(object command) =>
        MessageOf(command) is not EffectCompleted and var message && (message is RebuildAggregate || HandlerOf(message) is AsyncHandler);

    public IAsyncDecision Start(object command, object prepared, ApplyContext context, CancellationToken cancellationToken)
    {
        var (id, message, record) = (TargetOf(command)!.Value.Entity!, MessageOf(command), ((Prepared)prepared).After);
        var slice = Slices.Of(id);
        var offsets = slices.OffsetsOf(slice);
        context.Shift = (offsets.Index, offsets.Ticks);
        if (message is RebuildAggregate rebuild)
            return Rebuilds.Start(id, rebuild, record, IsCurrent);
        var turn = new RecordingTurn(id, record?.Metadata ?? default, context)
        {
            Sequence = record?.Sequence ?? 0,
            CommandMetadata = MetadataOf(command),
        };
        var state = states.PrivateState(record);
        var decision = ((Prepared)prepared).IsForEnded || RefusalOf(command, id, record) is not null
            ? Task.FromResult<IDecision?>(null)
            : aggregate.AggregateContext.Run(turn, () => ((AsyncHandler)HandlerOf(message)!).Start(state, message, cancellationToken));
        return new StartedHandler(decision, turn, state, IsCurrent);

        // No other command of the aggregate is decided meanwhile, so only a handover or a new version can change its state.
        bool IsCurrent() =>
            context.ActiveVersion == shard.ActiveVersion && slices.Serves(slice) && ReferenceEquals(slices.OffsetsOf(slice), offsets);
    }

    public DecisionDraft? Decide(object command, object prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = null;
        var (change, message, (before, record)) = (NewChange(command), MessageOf(command), (Prepared)prepared);
        if (((Prepared)prepared).IsForEnded)
            return Judged(new DecisionDraft([], Reply: null, prepared), command, UnfinishedWork.AfterEnd(command));

        var slice = Slices.Of(change.Id);
        var (offsets, fork) = (slices.OffsetsOf(slice), slices.ForkOf(slice));
        apply.Shift = (offsets.Index, offsets.Ticks);
        var metadata = record?.Metadata ?? new AggregateMetadata(before?.Metadata.CreatedAtIndex ?? apply.Index, 0, null);
        change.CreatedAtIndex = before is null ? metadata.CreatedAtIndex : 0;
        change.Fork = fork == metadata.Fork ? 0 : fork;
        change.Unpublished = metadata.Unpublished;
        change.EventHash = record?.Sequence > 0 ? metadata.EventHash : EventHash.Empty;
        var writer = new ChangeWriter(change, serialization, offsets, _definition, shard, samples) { Metadata = MetadataOf(command) };
        if (message is EffectCompleted)
            return Draft(writer, reply: null, before, states.StateOf(record), turn: null);
        if (ImportBatch.Of(message) is { } import)
            return DecideImport(writer, import, record, out refusal);
        if (message is ImportPart part)
        {
            return Imports.Receive(change.Id, part, serialization, out var received) is { } whole
                ? DecideImport(writer, whole, record, out refusal)
                : Draft(writer, received, record, states.StateOf(record), turn: null);
        }

        if (message is ResolveSetAsideWork resolve)
            return Resolve(writer, resolve, record);
        if (message is RebuildAggregate rebuild)
        {
            var (reply, state) = Rebuilds.Decide(writer, rebuild, record, started!);
            return Draft(writer, reply, before, state, turn: null);
        }

        refusal = RefusalOf(command, change.Id, record);
        if (refusal is not null)
            return null;
        if (ErasureRules.Decides(command))
            return Erasures.Decide(writer, (EraseAggregate)message, (Prepared)prepared, out refusal);
        if (command is AggregateCommand)
            writer.LimitNames(metadata);
        var turn = new RecordingTurn(change.Id, metadata, apply) { Sequence = record?.Sequence ?? 0, CommandMetadata = writer.Metadata };
        aggregate.AggregateContext.Enter(turn);
        try
        {
            var handled = RunHandler(message, record, turn, (StartedHandler?)started);
            refusal = handled.Decision.Refusal;
            if (refusal is not null)
                return null;
            var draft = Complete(writer, handled, (Prepared)prepared, turn);

            // An asynchronous handler may have compensated elsewhere.
            return Judged(draft, command, started is null ? UnfinishedWork.AfterHandler(command, handled.Decision, turn) : null);
        }
        finally
        {
            aggregate.AggregateContext.Exit();
        }
    }

    public static byte[] ChangeOfFailure(object command) => command is AggregateCommand ? [] : NewChange(command).Encode();

    /// <summary>Creates the change of a command that only consumes its timer or effect.</summary>
    public static AggregateChange NewChange(object command) => command switch
    {
        AggregateTimer timer => new AggregateChange(timer.Id) { FiredTimer = timer.IsPeriodic ? null : timer.Key },
        AggregateEffectResult result => new AggregateChange(result.Id) { AnswersEffect = true },
        EffectGivenUp { Message: AggregateEffect effect } => new AggregateChange(effect.Id) { AnswersEffect = true },
        _ => new AggregateChange(((AggregateEnvelope)command).Id),
    };

    /// <summary>Returns the message for the user's handler. A timer that retries an effect's failure has that whole command.</summary>
    public static object MessageOf(object command) => command switch
    {
        EffectGivenUp { Message: AggregateEffect effect } givenUp => givenUp with { Message = effect.Message },
        AggregateTimer { Message: EffectGivenUp { Message: AggregateEffect } retried } => MessageOf(retried),
        _ => ((AggregateEnvelope)command).Message,
    };

    /// <summary>Returns the reason why no handler may run, or null. An id is new only if a caller's command would create it.</summary>
    private static CommandFailure? RefusalOf(object command, string id, AggregateRecord? record) => record switch
    {
        { Metadata.IsImporting: true } => new CommandFailure(ImportBatch.StillImporting(id)),
        null when command is AggregateCommand { Message: EraseAggregate { IsOfUsedId: true } } => null,
        null when command is AggregateCommand && AggregateIdRules.ProblemOfNew(id) is { } problem => CommandFailure.Error(problem),
        _ => null,
    };

    private static IReadOnlyDictionary<string, string>? MetadataOf(object command) => command switch
    {
        AggregateCommand call => call.Metadata,
        EffectGivenUp { Message: AggregateEffect effect } => CallMetadata.Inherited(effect.Metadata),
        AggregateTimer { Message: EffectGivenUp { Message: AggregateEffect } retried } => MetadataOf(retried),
        _ => ((AggregateEnvelope)command).Metadata,
    };

    private static DecisionDraft Judged(DecisionDraft draft, object command, string? unfinished) => unfinished is null
        ? draft
        : draft with { Unfinished = unfinished, KeepsEffect = command is EffectGivenUp { Message: AggregateEffect { IsOrdered: true } } };

    private Handler? HandlerOf(object message) => _definition.Handlers.For(message);

    private HandlerResult RunHandler(object message, AggregateRecord? record, RecordingTurn turn, StartedHandler? started)
    {
        var state = started is null ? aggregate.State = states.PrivateState(record) : started.State;
        if (started is not null)
            turn.Continue(started.Turn);
        var decision = (started is null ? HandlerOf(message)!.Run(message) as IDecision : started.Decision.GetAwaiter().GetResult())
            ?? throw new InvalidOperationException(AggregateDefinition.NullDecision(message));
        return new HandlerResult(message, decision, state, states.Hasher.IsChanged(state, states.StateOf(record)));
    }

    /// <summary>Throws if a handler's copy of the state has a change that its events do not make.</summary>
    private void ThrowIfChangeIsLost(in HandlerResult handled, object? afterEvents)
    {
        if (!handled.HasChangedState || !states.Hasher.IsChanged(handled.State, afterEvents))
            return;
        throw new InvalidOperationException(
            $"The handler of {handled.Command.GetType().Name} has changed its {_definition.StateType.Name}, and its events give another "
            + "state. Only event handlers may change the stored state, because other replicas run no command handler. Persist an event "
            + "for each change, and mark a list of raised events [Transient].");
    }

    private DecisionDraft Complete(ChangeWriter writer, in HandlerResult handled, Prepared prepared, RecordingTurn turn)
    {
        var decision = handled.Decision;
        var (change, record) = (writer.Change, prepared.After);
        var state = states.StateOf(record);
        if (decision.Events.Count > 0)
        {
            var events = new object[decision.Events.Count];
            var bodies = new byte[events.Length][];
            for (var i = 0; i < events.Length; i++)
                (bodies[i], events[i]) = writer.RoundTrip(decision.Events[i]);
            turn.Answers = [];
            change.StartState = record?.Sequence > 0 ? default : states.Initial.Bytes;
            turn.Sequence = null;
            state = states.DecideEvents(change, record, events, turn);
            turn.Sequence = record?.Sequence ?? 0;
            (change.TimerAnswers, turn.Answers) = (turn.Answers.ToArray(), null);
            (change.Sequence, change.IsEnd) = (record?.Sequence ?? 0, decision.IsEnd);
            for (var i = 0; i < events.Length; i++)
                writer.Publish(++change.Sequence, (bodies[i], events[i]), apply.UtcNow, isLast: decision.IsEnd && i == events.Length - 1);
        }

        ThrowIfChangeIsLost(handled, state);
        if (decision.Events.Count > 0)
            change.Hashes = states.Hasher.Of(state);
        if (decision.Events.Count > 0 && !decision.IsEnd)
            Limit.Verify(change, record, state);
        var reply = decision.ReplyTo(decision.ReadsState ? StateCopy.Of(state) : null);

        // The failed effects and results of an aggregate that ends stay set aside.
        if (decision.IsEnd)
            turn.CancelAllTimers();
        writer.AddWork(turn, prepared.LockedStep, writer.Metadata is { } metadata ? MetadataOfWork(metadata, change, turn) : null);
        Calls.Verify(turn, change);
        return Draft(writer, reply, prepared.Before, state, turn);
    }

    private DecisionDraft Resolve(ChangeWriter writer, ResolveSetAsideWork command, AggregateRecord? record)
    {
        var wasFound = FailedWorkKeeper.Resolve(command, writer.Change, record, store.Find(writer.Change.Id), shard);
        return Draft(writer, wasFound, record, states.StateOf(record), turn: null);
    }

    /// <summary>Returns a command's metadata for its timers and effects, whose cause is the version that the command leaves.</summary>
    private IReadOnlyDictionary<string, string> MetadataOfWork(
        IReadOnlyDictionary<string, string> metadata, AggregateChange change, RecordingTurn turn)
    {
        if (turn is { Timers: null, Effects: null })
            return metadata;
        var version = change.Sequence > 0
            ? turn.Metadata.AfterEvent(change.Fork).VersionAt(change.Sequence)
            : turn.Metadata.VersionAt(turn.Sequence ?? 0);
        return CallMetadata.CausedBy(metadata, $"{Region}/{change.Id}/{version}");
    }

    private DecisionDraft? DecideImport(ChangeWriter writer, ImportEvents import, AggregateRecord? record, out CommandFailure? refusal)
    {
        var change = writer.Change;

        // A second job is still copying an aggregate that has ended. The store has its record until that end is applied.
        var ended = record is null ? Math.Max(store.EndedImports.Find(change.Id), store.Find(change.Id)?.Metadata.LastImported ?? 0) : 0;
        var batch = ended > 0
            ? ImportBatch.Duplicate(change.Id, import, ended) with { Sequence = import.After + import.Events.Count }
            : ImportBatch.For(change.Id, import, record, aggregate);
        refusal = batch.Refusal is null ? null : new CommandFailure(batch.Refusal);
        if (batch.Refusal is not null)
            return null;
        if (!batch.IsStored)
            return Draft(writer, batch.Sequence, record, states.StateOf(record), turn: null);

        if (batch.Snapshot is not null)
        {
            change.Unpublished += Math.Max(0, import.After - (record?.Sequence ?? 0));
            change.EventHash = EventHash.FromSnapshot;
        }

        var events = batch.Events.Select(imported => (imported.Sequence, imported.At, Read: writer.RoundTrip(imported.Event))).ToList();
        var turn = new ImportTurn(change.Id, record, apply);
        aggregate.AggregateContext.Enter(turn);
        try
        {
            change.StartState = batch.Snapshot is { } snapshot ? writer.EncodeState(states.RunEventHandlers(snapshot, batch.Repeated)!)
                : record?.Sequence > 0 ? null
                : states.Initial.Bytes;
            var state = states.DecideEvents(change, record, [.. events.Select(static one => one.Read.Event)], turn);
            if (import.RefusesTimers && turn.Refusal is { } pendingTimer)
            {
                refusal = new CommandFailure(pendingTimer);
                return null;
            }

            foreach (var (sequence, at, read) in events)
                writer.Publish(sequence, read, at, isLast: false);
            (change.Sequence, change.SnapshotId) = (batch.Sequence, batch.SnapshotId);
            change.UnstartedTimers = import.IsComplete ? null : turn.Metadata.Timers;
            change.Hashes = states.Hasher.Of(state);
            change.Import = import.IsComplete ? AggregateChange.ImportStage.Complete : AggregateChange.ImportStage.Partial;
            return Draft(writer, batch.Sequence, record, state, turn: null);
        }
        finally
        {
            aggregate.AggregateContext.Exit();
        }
    }

    private static DecisionDraft Draft(ChangeWriter writer, object? reply, AggregateRecord? before, object? state, RecordingTurn? turn)
    {
        var after = writer.Change.ApplyTo(before, state);
        return new DecisionDraft(writer.Change.Encode(), reply, new Prepared(before, after))
        {
            Staged = new Staged(writer.Change, after, before?.Metadata.LastImported ?? 0) { Before = before, Tells = turn?.Tells },
            Required = writer.Required(),
            StateBytes = writer.Change.StartState.Length,
        };
    }

    /// <summary>A command handler's decision, and its private copy of the state as the handler has left it.</summary>
    private readonly record struct HandlerResult(object Command, IDecision Decision, object? State, bool HasChangedState);

    private sealed record StartedHandler(Task<IDecision?> Decision, RecordingTurn Turn, object? State, Func<bool> HasCurrentState)
        : IAsyncDecision
    {
        public Task Completion => Decision;

        public bool IsCurrent => HasCurrentState();
    }
}
