using System.Buffers;
using System.Text.Json;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Shards.Disk;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// The state machine that hosts the aggregates of a shard. A command changes nothing until its reply is serialized, so a command that
/// throws at any point needs no rollback.
/// </summary>
internal sealed partial class ShardActor : StateMachineBase
{
    private const int LogEvery = 1000;

    private readonly StateMachineApi _api;
    private readonly AggregateBase _aggregate;
    private readonly AggregateDefinition _definition;
    private readonly AggregateStore _store;
    private readonly PendingAggregateUpdate _pending;
    private readonly ShardDecider _decider;
    private readonly ChangeApplier _changes;
    private long _passivationFailures;

    // The aggregate is constructed first, because the actor that is constructed last receives the messages.
    public ShardActor(Props aggregate, ShardOptions options)
        : this(ShardMachine.CreateAggregate(aggregate), options, new PendingAggregateUpdate())
    {
    }

    private ShardActor(AggregateBase aggregate, ShardOptions options, PendingAggregateUpdate pending)
        : base(pending.Accept)
    {
        (_aggregate, _definition, _pending) = (aggregate, aggregate.Definition, pending);
        _options = options = options with { Upgrades = options.Upgrades ?? [] };
        _api = new StateMachineApi(this);
        _api.DeclareHostedType(aggregate.GetType());
        var codec = new AggregateRecordCodec(((IInternalActor)this).ActorContext.System.Serialization, _definition, _api.Losses)
        {
            MayHaveEarlierReplicas = () => _api.MayHaveEarlierReplicas,
        };
        DefinitionWarnings = [.. Definitions.DefinitionChecks.Of(_definition, RoundTripInitialState(codec))];
        foreach (var warning in DefinitionWarnings.Where(warning => options.LoggedWarnings.TryAdd(warning, true)))
            Log.Warning("{0}: {1}", aggregate.GetType().Name, warning);
        pending.Store = _store = new AggregateStore(codec, options.MaxActive, OnPassivationFailed)
        {
            Table = new ShardTable(_api),
            Keys = new ShardKeys(new DiskKeyRows(new KeyTable(() => _api.Rows))),
            RowCodec = new RowCodec(codec, _definition, _api.OldestVersion, options.Upgrades),
            OmitsMembers = codec.MayHaveEarlierReplicas,
        };
        _slices = new HandoverParticipant(_api, Apply, _store, codec, options);
        var serialization = ((IInternalActor)this).ActorContext.System.Serialization;
        var states = new StateBuilder(aggregate, _api, Apply, serialization);
        _decider = new ShardDecider(aggregate, states, _api, Apply, _store, _slices, serialization);
        _changes = new ChangeApplier(aggregate, states, _api, Apply, _store, _slices, serialization);
        _api.Losses.IsSourceChecked = () => _slices.IsSourceChecked;
        DeclareHandovers();
        DeclareTransactions(options);
        DeclareDisk();
        DeclareHandlers();
        DeclareState(codec, options);
    }

    /// <summary>The total number of aggregates and the number of active ones.</summary>
    public (long All, int Awake) Count => (_store.Count, _store.ActiveCount);

    /// <summary>See <see cref="Definitions.DefinitionChecks"/>.</summary>
    public IReadOnlyList<string> DefinitionWarnings { get; }

    /// <summary>The last passivation failure; null if there was none.</summary>
    public Exception? PassivationFailure { get; private set; }

    /// <summary>The state of an aggregate.</summary>
    public object? StateOf(string id) => _store.Find(id) is { Exists: true } record ? record.State : StateCopy.Of(_definition.Initial);

    /// <summary>For tests: applies events to an aggregate without a command and without publishing them.</summary>
    public void ApplyGiven(string id, IEnumerable<object> events)
    {
        var record = _store.Find(id)?.WithoutTransactions();
        var (sequence, metadata) = (record?.Sequence ?? 0, record?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null));
        EnterAggregate(record, new AggregateTurn(id, metadata, Apply));
        try
        {
            foreach (var @event in events)
            {
                sequence++;
                _definition.HandlingOf(@event).Apply(@event);
            }

            _store.Put(id, new AggregateRecord(sequence, metadata, _aggregate.State));
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }

    private void DeclareHandlers()
    {
        var handlers = _definition.Handlers;
        _api.Declare(new AggregateEnvelopeHandler<AggregateCommand>(handlers, RunCommand, isQuery: false)
        {
            ImportedTypes = [.. _definition.ImportedTypes],
        });
        _api.Declare(new AggregateEnvelopeHandler<AggregateQuery>(handlers, query => RunQuery(query, ignoresLock: false), isQuery: true));
        _api.Declare(new AggregateEnvelopeHandler<AggregateTimer>(handlers, OnTimer, isQuery: false));
        _api.Declare(
            new AggregateEnvelopeHandler<AggregateEffectResult>(
                handlers, answer => OnEffectResult(answer.Id, answer.CreatedAtIndex, answer.Message), isQuery: false));
        _api.Declare(new Handler<EffectGivenUp>(OnEffectGivenUp, isQuery: false));
        _api.Declare(new EventSupportCheck(_definition));
        _api.DeclareFeedCommands(_pending.Clear);
    }

    /// <summary>
    /// Declares a command for the shard itself. It discards any update staged by a failed command, which would otherwise be applied with
    /// this one.
    /// </summary>
    private void DeclareShardCommand<T>(Func<T, object?> run) => _api.Declare(new Handler<T>(
        command =>
        {
            _pending.Clear();
            var reply = run(command);
            ReportDisk();
            return reply;
        },
        isQuery: false));

    private void DeclareState(AggregateRecordCodec codec, ShardOptions options)
    {
        _api.DeclareSnapshot<IShardPart>(
            () => OwnershipParts.Concat<IShardPart>(ForkParts).Concat(_store.TakeParts()).Concat(ShardParts.Of(_store.EndedImports.View()))
                .Concat(_store.Keys.TakeParts()),
            () =>
            {
                _store.Clear();
                _slices.Restore(SliceOwnership.Untouched);
            },
            part => RestorePart(part, static record => record.ToArray()));
        _api.DeclareDigest(destination =>
        {
            ShardParts.Digest(_store.InOrder(), codec, _definition, destination);
            DigestLayout(destination);
            _store.Keys.Digest(destination);
            foreach (var ownership in OwnershipParts)
                destination.Write(JsonSerializer.SerializeToUtf8Bytes(ownership.ForDigest()));
        });
        if (_definition.Upgrade is { } upgrade)
            _api.DeclareUpgrade(ShardMachine.Props(upgrade.Before, options), part =>
                RestorePart((IShardPart)part!, AggregateRecordCodec.MarkAsPreviousVersion), UpgradeLossyAggregates);
    }

    private object? RunCommand(AggregateCommand command)
    {
        _pending.Clear();
        return command.Key is null ? Run(command.Id, command.Message) : RunUndecided(command.Id, attempt: default, "idempotency keys");
    }

    /// <summary>Runs a logged command, in a shard that has not switched to decisions.</summary>
    private object? Run(string id, object message)
    {
        _pending.Clear();
        if (Enter(id) is { } redirect)
            return redirect;
        _commands++;
        if (ImportBatch.Of(message) is { } import)
            return Import(id, import);

        var record = _store.FindToChange(id);
        if (record is { Metadata.IsImporting: true })
            return Fail(ImportBatch.StillImporting(id));
        var metadata = record?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        var turn = new DirectTurn(id, metadata, Apply, _api);
        EnterAggregate(record, turn);
        try
        {
            var decision = _definition.Handlers.Find(message.GetType())!.Run(message) as IDecision
                ?? throw new InvalidOperationException(AggregateDefinition.NullDecision(message));
            if (decision.Refusal is { } refusal)
                return Fail(refusal);
            var sequence = record?.Sequence ?? 0;
            for (var i = 0; i < decision.Events.Count; i++)
                ApplyAndPublish(id, ++sequence, decision.Events[i], Apply.UtcNow, isLast: decision.IsEnd && i == decision.Events.Count - 1);
            var reply = decision.ReplyTo(_aggregate.State);
            if (decision.IsEnd)
                EndAggregate(turn);
            else if (decision.Events.Count > 0)
                _pending.Put(id, new AggregateRecord(sequence, AfterEvent(id, turn.Metadata), _aggregate.State));
            else if (turn.Metadata != metadata)
                _pending.Put(id, new AggregateRecord(sequence, turn.Metadata, _aggregate.State));
            return reply;
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }

    private void ApplyAndPublish(string id, long sequence, object @event, DateTimeOffset at, bool isLast)
    {
        _definition.HandlingOf(@event).Apply(@event);
        var tags = _definition.TagsOf(@event);
        for (var i = 0; i < tags.Count; i++)
            _api.ThrowIfMalformed(tags[i], "tag");
        Publish(new AggregateEvent(id, sequence, @event) { At = at, Tags = tags, IsLast = isLast, Follows = _offsets.PreviousFeedOffsets });
    }

    private void EndAggregate(AggregateTurn turn)
    {
        turn.CancelAllTimers();
        _pending.Remove(turn.Id, turn.Metadata.LastImported);
    }

    private object? RunQuery(AggregateQuery query, bool ignoresLock)
    {
        if (Enter(query.Id) is { } redirect)
            return redirect with { IsQuery = true };
        if (query.Message is GetEndedImport)
            return _store.EndedImports.Find(query.Id);
        if (query.Message is InspectAggregate)
            return Inspect(query.Id);
        var record = _store.Find(query.Id);
        if (record is { HasPendingChanges: true } && !ignoresLock)
            return Locked(query.Id);
        record = record?.WithoutTransactions();
        EnterAggregate(record, new DirectTurn(query.Id, record?.Metadata ?? default, Apply, _api));
        if (record is not null)
            _aggregate.State = StateCopy.Of(record.State);
        try
        {
            return _definition.Handlers.Find(query.Message.GetType())!.Run(query.Message) switch
            {
                IDecision { Refusal: { } refusal } => Fail(refusal),
                IDecision => throw new InvalidOperationException(
                    $"The query {query.Message.GetType().Name} returned a Decision. Return the reply itself, or Refuse."),
                var answer => answer,
            };
        }
        finally
        {
            _aggregate.AggregateContext.Exit();
        }
    }

    private void EnterAggregate(AggregateRecord? record, AggregateTurn turn)
    {
        _aggregate.State = record is null ? StateCopy.Of(_definition.Initial) : record.State;
        _aggregate.AggregateContext.Enter(turn);
    }

    /// <summary>Runs a timer's command. The timer counts as fired even if the command fails.</summary>
    private object? OnTimer(AggregateTimer timer)
    {
        if (!timer.IsPeriodic && _store.Find(timer.Id) is { } record)
            _store.Put(timer.Id, record with { Metadata = record.Metadata.Without(timer.Key), Bytes = null });
        return Run(timer.Id, timer.Message);
    }

    /// <summary>
    /// Runs an effect's reply as a command. The effect counts as complete even if the command fails. The reply is discarded if the
    /// aggregate has ended, even if a new one has the same id.
    /// </summary>
    private object? OnEffectResult(string id, long createdAtIndex, object answer)
    {
        _pending.Clear();
        if (_store.Find(id) is not { } record || record.Metadata.CreatedAtIndex != createdAtIndex)
            return null;
        _store.Put(
            id, record with { Metadata = record.Metadata with { PendingEffects = record.Metadata.PendingEffects - 1 }, Bytes = null });
        return Run(id, answer);
    }

    private object? OnEffectGivenUp(EffectGivenUp givenUp) => givenUp.Message is AggregateEffect call
        ? OnEffectResult(call.Id, call.CreatedAtIndex, givenUp with { Message = call.Message })
        : throw new InvalidOperationException($"The effect {givenUp.Message.GetType().Name} was not started by an aggregate.");

    private void RestorePart(IShardPart part, Func<ReadOnlySpan<byte>, byte[]> keep)
    {
        if (part is ForkedSlices)
            return;
        if (part is SliceOwnership ownership)
        {
            _slices.Restore(ownership);
            return;
        }

        if (part is KeyPart keys)
        {
            _store.Keys.Restore(keys);
            return;
        }

        if (part is DiskLayout layout)
        {
            _store.Restore(layout);
            ReportDisk();
            return;
        }

        foreach (var (id, record) in ((ShardPart)part).Aggregates)
            _store.Add(id, keep(record.Span));
        foreach (var ended in ((ShardPart)part).EndedImports)
            _store.EndedImports.Restore(ended);
    }

    /// <summary>Round-trips the initial state, so that a state that cannot be deserialized is detected at start-up.</summary>
    private StateLoss? RoundTripInitialState(AggregateRecordCodec codec)
    {
        try
        {
            return codec.FindInitialLoss();
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidOperationException(
                $"The state of {_aggregate.GetType().Name} can't be used: {unreadable.Message} "
                + $"{UnreadablePartException.RemedyForLiveState}", unreadable);
        }
    }

    private void OnPassivationFailed(string id, Exception thrown)
    {
        PassivationFailure = thrown;

        // The replica logs a loss.
        if (thrown is not LossyStateException && _passivationFailures++ % LogEvery == 0)
            Log.Warning(
                "The aggregate {0} cannot be passivated, and no snapshot can be taken, because its state cannot be serialized: {1} ({2} "
                + "times so far)", id, thrown.Message, _passivationFailures);
    }
}
