using System.Buffers;
using System.Text.Json;
using Akka.Actor;
using Akka.Event;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.StateMachines;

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
    private readonly PendingAggregateUpdate _next;
    private long _notRested;

    // The aggregate is constructed first, because the actor that is constructed last receives the messages.
    public ShardActor(Props aggregate, ShardOptions options)
        : this(ShardMachine.Make(aggregate), options, new PendingAggregateUpdate())
    {
    }

    private ShardActor(AggregateBase aggregate, ShardOptions options, PendingAggregateUpdate next)
        : base(next.Accept)
    {
        (_aggregate, _definition, _next) = (aggregate, aggregate.Definition, next);
        _api = new StateMachineApi(this);
        _api.DeclareVersionOf(aggregate.GetType());
        aggregate.Turn.Serve(_api, Apply, Effects);
        var codec = new AggregateRecordCodec(((IInternalActor)this).ActorContext.System.Serialization, _definition);
        Pitfalls = [.. Definitions.DefinitionChecks.Of(_definition, FirstStateReadBack(codec))];
        foreach (var pitfall in Pitfalls.Where(pitfall => options.WarnedOf.TryAdd(pitfall, true)))
            Log.Warning("{0}: {1}", aggregate.GetType().Name, pitfall);
        next.Store = _store = new AggregateStore(codec, options.MostAwake, WarnOfNotRested);
        _slices = new HandoverParticipant(_api, Apply, _store, codec, options);
        DeclareHandovers();
        DeclareHandlers();
        DeclareState(codec, options);
    }

    /// <summary>The total number of aggregates and the number of active ones.</summary>
    public (int All, int Awake) Count => (_store.Count, _store.AwakeCount);

    /// <summary>See <see cref="Definitions.DefinitionChecks"/>.</summary>
    public IReadOnlyList<string> Pitfalls { get; }

    /// <summary>The last passivation failure; null if there was none.</summary>
    public Exception? NotRested { get; private set; }

    /// <summary>The state of an aggregate.</summary>
    public object? StateOf(string id) => _store.Find(id) is { } life ? life.State : _definition.Initial;

    /// <summary>For tests: applies events to an aggregate without a command and without publishing them.</summary>
    public void Give(string id, IEnumerable<object> events)
    {
        var life = _store.Find(id);
        var (sequence, plans) = (life?.Sequence ?? 0, life?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null));
        Begin(id, life, plans, isOfPast: true);
        try
        {
            foreach (var happened in events)
            {
                sequence++;
                _definition.HandlingOf(happened).Apply(happened);
            }

            _store.Put(id, new AggregateRecord(sequence, plans, _aggregate.State));
        }
        finally
        {
            _aggregate.Turn.End();
        }
    }

    private void DeclareHandlers()
    {
        var handlers = _definition.Handlers;
        _api.Declare(new AggregateEnvelopeHandler<AggregateCommand>(handlers, command => Run(command.Id, command.Message), isQuery: false));
        _api.Declare(new AggregateEnvelopeHandler<AggregateQuery>(handlers, Answer, isQuery: true));
        _api.Declare(new AggregateEnvelopeHandler<AggregateTimer>(handlers, GoOff, isQuery: false));
        _api.Declare(new AggregateEnvelopeHandler<AggregateAnswer>(handlers, answer => TakeAnswer(answer.Id, answer.Born, answer.Message), isQuery: false));
        _api.Declare(new Handler<EffectGivenUp>(GiveUp, isQuery: false));
        _api.DeclareFeedCommands(_next.Clear);
    }

    /// <summary>
    /// Declares a command for the shard itself. It discards any update staged by a failed command, which would otherwise be applied with
    /// this one.
    /// </summary>
    private void DeclareOwn<T>(Func<T, object?> run) => _api.Declare(new Handler<T>(
        command =>
        {
            _next.Clear();
            return run(command);
        },
        isQuery: false));

    private void DeclareState(AggregateRecordCodec codec, ShardOptions options)
    {
        _api.DeclareSnapshot<IShardPart>(
            () => Moved.Concat<IShardPart>(ShardParts.Of(_store.View(), codec)).Concat(ShardParts.Of(_store.EndedImports.View())),
            () =>
            {
                _store.Clear();
                _slices.Restore(SliceOwnership.Untouched);
            },
            part => Take(part, static life => life.ToArray()));
        _api.DeclareDigest(destination =>
        {
            ShardParts.Digest(_store.View(), codec, _definition, destination);
            foreach (var holdings in Moved)
                destination.Write(JsonSerializer.SerializeToUtf8Bytes(holdings));
        });
        if (_definition.Upgrade is { } upgrade)
            _api.DeclareUpgrade(ShardMachine.Props(upgrade.Before, options), part => Take((IShardPart)part!, AggregateRecordCodec.AsOfVersionBefore));
    }

    private object? Run(string id, object message)
    {
        _next.Clear();
        if (Enter(id) is { } elsewhere)
            return elsewhere;
        _commands++;
        if ((message is AdaptedImport adapted ? adapted.History : message) is ImportEvents history)
            return TakeHistory(id, history);

        var life = _store.Find(id);
        if (life is { Metadata.IsArriving: true })
            return Fail($"{id} is still being imported.");
        var plans = life?.Metadata ?? new AggregateMetadata(Apply.Index, 0, null);
        Begin(id, life, plans);
        try
        {
            var decision = _definition.Handlers.Find(message.GetType())!.Run(message) as IDecision
                ?? throw new InvalidOperationException($"The handler of {message.GetType().Name} returned null. Return Persist, Reply or Refuse.");
            if (decision.Refusal is { } refusal)
                return Fail(refusal);
            var sequence = life?.Sequence ?? 0;
            for (var i = 0; i < decision.Events.Count; i++)
                Happen(id, ++sequence, decision.Events[i], Apply.UtcNow, isLast: decision.IsEnd && i == decision.Events.Count - 1);
            var reply = decision.ReplyTo(_aggregate.State);
            if (decision.IsEnd)
                End(id, plans.Arrived);
            else if (decision.Events.Count > 0 || _aggregate.Turn.Metadata != plans)
                _next.Put(id, new AggregateRecord(sequence, _aggregate.Turn.Metadata, _aggregate.State));
            return reply;
        }
        finally
        {
            _aggregate.Turn.End();
        }
    }

    private void Happen(string id, long sequence, object happened, DateTimeOffset at, bool isLast)
    {
        _definition.HandlingOf(happened).Apply(happened);
        Publish(new AggregateEvent(id, sequence, happened) { At = at, Tags = _definition.TagsOf(happened), IsLast = isLast, Follows = _past.Trail });
    }

    private void End(string id, long imported)
    {
        _aggregate.Turn.CancelAllTimers();
        _next.Remove(id, imported);
    }

    private object? Answer(AggregateQuery query)
    {
        if (Enter(query.Id) is { } elsewhere)
            return elsewhere with { IsQuery = true };
        if (query.Message is GetEndedImport)
            return _store.EndedImports.Find(query.Id);
        var life = _store.Find(query.Id);
        Begin(query.Id, life, life?.Metadata ?? default);
        try
        {
            return _definition.Handlers.Find(query.Message.GetType())!.Run(query.Message) switch
            {
                IDecision { Refusal: { } refusal } => Fail(refusal),
                IDecision => throw new InvalidOperationException($"The query {query.Message.GetType().Name} returned a Decision. Return the reply itself, or Refuse."),
                var answer => answer,
            };
        }
        finally
        {
            _aggregate.Turn.End();
        }
    }

    private void Begin(string id, AggregateRecord? life, AggregateMetadata plans, bool isOfPast = false)
    {
        _aggregate.State = life is null ? _definition.Initial : life.State;
        _aggregate.Turn.Begin(id, plans, isOfPast);
    }

    /// <summary>Runs a timer's command. The timer counts as fired even if the command fails.</summary>
    private object? GoOff(AggregateTimer timer)
    {
        if (!timer.IsPeriodic && _store.Find(timer.Id) is { } life)
            _store.Put(timer.Id, life with { Metadata = life.Metadata.Without(timer.Key), Bytes = null });
        return Run(timer.Id, timer.Message);
    }

    /// <summary>
    /// Runs an effect's reply as a command. The effect counts as complete even if the command fails. The reply is discarded if the
    /// aggregate has ended, even if a new one has the same id.
    /// </summary>
    private object? TakeAnswer(string id, long born, object answer)
    {
        _next.Clear();
        if (_store.Find(id) is not { } life || life.Metadata.Born != born)
            return null;
        _store.Put(id, life with { Metadata = life.Metadata with { Calls = life.Metadata.Calls - 1 }, Bytes = null });
        return Run(id, answer);
    }

    private object? GiveUp(EffectGivenUp givenUp) => givenUp.Message is AggregateCall call
        ? TakeAnswer(call.Id, call.Born, givenUp with { Message = call.Message })
        : throw new InvalidOperationException($"The effect {givenUp.Message.GetType().Name} was not started by an aggregate.");

    private void Take(IShardPart part, Func<ReadOnlySpan<byte>, byte[]> keep)
    {
        if (part is SliceOwnership holdings)
        {
            _slices.Restore(holdings);
            return;
        }

        foreach (var (id, life) in ((ShardPart)part).Aggregates)
            _store.Add(id, keep(life.Span));
        foreach (var ended in ((ShardPart)part).EndedImports)
            _store.EndedImports.Add(ended);
    }

    /// <summary>Round-trips the initial state, so that a state that cannot be deserialized is detected at start-up.</summary>
    private object? FirstStateReadBack(AggregateRecordCodec codec)
    {
        try
        {
            return codec.Read(codec.Write(new AggregateRecord(0, default, _definition.Initial))).State;
        }
        catch (UnreadablePartException unreadable)
        {
            throw new InvalidOperationException($"The state of {_aggregate.GetType().Name} can't be used: {unreadable.Message} {UnreadablePartException.WhileItLives}", unreadable);
        }
    }

    private void WarnOfNotRested(string id, Exception thrown)
    {
        NotRested = thrown;
        if (_notRested++ % LogEvery == 0)
            Log.Warning("The aggregate {0} cannot be passivated, and no snapshot can be taken, because its state cannot be serialized: {1} ({2} times so far)", id, thrown.Message, _notRested);
    }
}
