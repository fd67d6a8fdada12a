using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Extensibility;
using Akka.Smr.Runtime.Names;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.Values.Types;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>
/// Serializes the events, timers and effects of a command into its <see cref="AggregateChange"/>. Each is read back first, so that a
/// message that is unreadable or loses content fails the command instead of entering the log.
/// </summary>
internal sealed class ChangeWriter(
    AggregateChange change, Akka.Serialization.Serialization serialization, SliceOffsets offsets, AggregateDefinition definition,
    StateMachineApi shard, EventSamples samples)
{
    // The first event of each type.
    private readonly List<(Type Type, (byte[] Body, object Event) Read, bool HasNewValues)> _events = new(1);

    // The questions about timers, and about events with new kinds of values.
    private List<RequiredMessage>? _others;

    // The aggregate before a caller's command; null for an import, a timer or an effect's result, whose names come from stored data.
    private AggregateMetadata? _beforeCall;

    public AggregateChange Change => change;

    /// <summary>The metadata of the command, which its events get; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Metadata { get; init; }

    /// <summary>Applies <see cref="Identifiers.MaxBytes"/> to the tags, and to the keys of timers that are not yet pending.</summary>
    public void LimitNames(AggregateMetadata before) => _beforeCall = before;

    /// <summary>Returns the <see cref="DecisionDraft.Required"/> of the complete change.</summary>
    public List<RequiredMessage> Required()
    {
        var required = new List<RequiredMessage>(1);
        foreach (var (type, read, hasNewValues) in _events)
            samples.AddTo(required, change, type, read, hasNewValues);
        required.AddRange(CollectionsMarshal.AsSpan(_others));
        return required;
    }

    /// <summary>Returns an event's bytes, and the event as every replica reads it from them.</summary>
    public (byte[] Body, object Event) RoundTrip(object @event)
    {
        // A union without a handler is stored as its case, which is also what the readers of the events expect.
        var handled = definition.HandlingOf(@event).Type;
        if (!handled.IsInstanceOfType(@event))
        {
            @event = definition.Unwrapped(@event);
            RequireUnionCases(handled, @event.GetType());
        }

        var body = Encode(@event);
        return (body, ReadBack(@event, body, "event"));
    }

    public void Publish(long sequence, (byte[] Body, object Event) read, DateTimeOffset at, bool isLast)
    {
        var tags = definition.TagsOf(read.Event);
        for (var i = 0; i < tags.Count; i++)
        {
            if (_beforeCall is not null && tags[i] is { } tag)
                Identifiers.ThrowIfTooLong(tag, "tag", change.Id);
            Identifiers.ThrowIfMalformed(tags[i], "tag", parameter: null);
        }

        var published = EventCodec.WritePayload(
            read.Body,
            new AggregateEvent(change.Id, sequence, read.Event)
            {
                At = at,
                Tags = tags,
                IsLast = isLast,
                MissingBefore = change.Unpublished,
                Metadata = Metadata ?? CallMetadata.None,
                Follows = offsets.PreviousFeedOffsets,
            });
        change.Events.Add(StateMachineApi.CheckEventSize(published, EventLinks.MaxBytes));
        change.Unpublished = 0;
        change.EventHash = EventHash.Add(change.EventHash, at.UtcTicks, read.Body);
        var type = EntityMessages.CheckedTypeOf(read.Event, read.Body);
        var question = samples.ForNewValues(change.Id, type, read);
        if (question is not null)
            (_others ??= []).Add(question.Value);
        foreach (var earlier in _events)
        {
            if (earlier.Type == type)
                return;
        }

        _events.Add((type, read, question is not null));
    }

    public void AddWork(RecordingTurn turn, (AttemptId Attempt, int Index)? lockedStep, IReadOnlyDictionary<string, string>? metadata)
    {
        foreach (var (key, message, delay, interval) in CollectionsMarshal.AsSpan(turn.Timers))
        {
            if (message is not null && _beforeCall is { } before && before.Timers?.Contains(key) != true)
                Identifiers.ThrowIfTooLong(key, "timer key", change.Id);
            Identifiers.ThrowIfMalformed(key, "timer key");
            byte[] command = [];
            if (message is not null)
            {
                var timer = new AggregateTimer(change.Id, message, key, interval > TimeSpan.Zero)
                {
                    Metadata = CallMetadata.Inherited(metadata),
                };
                command = EntityMessages.EncodeScheduled(serialization, timer);
                var read = ReadBack(timer, command, "timer message");
                if (definition.Handlers.For(read) is not { IsQuery: false } handler)
                    throw new InvalidOperationException(
                        $"The timer message {message.GetType()} is deserialized as {read.GetType()}, which has no command handler.");
                RequireUnionCases(handler.Type, read.GetType());
                var type = EntityMessages.CheckedTypeOf(message, command);
                var variant = AggregateEnvelopeCodec.VariantOf(command) ^ UnionType.VariantOf(read);
                (_others ??= []).Add(new RequiredMessage(type, command) { Variant = variant });
            }

            change.Timers.Add(new TimerChange(key, command, delay.Ticks, interval.Ticks));
        }

        foreach (var (message, isOrdered) in CollectionsMarshal.AsSpan(turn.Effects))
        {
            var effect = new AggregateEffect(change.Id, message, change.IsEnd ? 0 : turn.Metadata.CreatedAtIndex)
            {
                Key = lockedStep is var (attempt, step) ? $"{attempt.ToHex()}-{step}-{change.Effects.Count}" : "",
                Metadata = metadata,
                IsOrdered = isOrdered,
            };
            if (message is AggregateCall)
                RequireUnionCases(definition.Handlers.Find(typeof(CommandAnswered))!.Type, typeof(CommandAnswered));
            change.Effects.Add(EntityMessages.EncodeScheduled(serialization, effect));
            ReadBack(effect, change.Effects[^1], "effect");
        }
    }

    public byte[] EncodeState(object? state, string purpose = "imported state")
    {
        var bytes = Encode(state!);
        if (state is not null)
            ReadBack(state, bytes, purpose);
        return bytes;
    }

    private static object? Unwrap(object? message) => message switch
    {
        AggregateEffect { Message: AggregateCall call } => call.Command,
        AggregateEnvelope envelope => envelope.Message,
        _ => message,
    };

    private void RequireUnionCases(Type handled, Type message)
    {
        if (!shard.Has(Feature.UnionCases) && !handled.IsAssignableFrom(message))
            (_others ??= []).Add(RequiredMessage.Of(Feature.UnionCases));
    }

    private byte[] Encode(object message) => EntityMessages.EncodeDecided(serialization, message);

    /// <summary>Deserializes the user's message. Throws if it is unreadable, or has a loss that the group refuses.</summary>
    private object ReadBack(object written, ReadOnlyMemory<byte> bytes, string purpose)
    {
        var original = Unwrap(written)!;
        object read;
        try
        {
            read = Unwrap(EntityMessages.ReadBack(serialization, bytes)) ?? throw new InvalidDataException("its serializer returns null");
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            throw StateMachineApi.Unreadable(purpose, original.GetType(), thrown.GetBaseException().Message);
        }

        EntityMessages.CheckLoss(serialization, shard, original, read, purpose);
        return read;
    }
}
