using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards.Rebuilds;

/// <summary>The immutable result of applying some of an aggregate's events to its start state.</summary>
/// <param name="State">The state after them. It must not be used after a failure.</param>
internal sealed record ReplayedState(object? State)
{
    /// <summary>How the start state is known.</summary>
    public StartKind Start { get; init; } = StartKind.Recorded;

    /// <summary>The number of events.</summary>
    public long Count { get; init; }

    /// <summary>Their <see cref="EventHash"/>.</summary>
    public ulong Hash { get; init; } = EventHash.Empty;

    /// <summary>True if an imported snapshot has replaced the events before one of them.</summary>
    public bool HasGap { get; init; }

    /// <summary>The first event that could not be applied; null if there is none.</summary>
    public ReplayFailure? Failure { get; init; }
}

/// <summary>The reason why an event could not be applied.</summary>
internal sealed record ReplayFailure(RebuildOutcome Outcome, string Detail, Exception? Cause);

/// <summary>
/// Applies stored events to a private state, with the handlers of the active version. It discards their timers and effects. It changes
/// nothing, but uses the shard's aggregate, so it must run on the shard's thread.
/// </summary>
internal sealed class EventReplay(ShardContext shard, Akka.Serialization.Serialization serialization)
{
    private const int MaxCauseLength = 300;

    public ReplayedState Initial => new(shard.Definition.Initial);

    /// <summary>
    /// Applies further events. Those after a failure are still hashed, because a handler may have failed only for lack of earlier events.
    /// </summary>
    public ReplayedState Continue(string id, ReplayedState before, IEnumerable<HistoryRow> rows)
    {
        var turn = new ReplayTurn(id, new ApplyContext { ActiveVersion = shard.Apply.ActiveVersion });
        var (count, hash, hasGap, failure) = (before.Count, before.Hash, before.HasGap, before.Failure);
        shard.Aggregate.State = StateCopy.Of(before.State);
        shard.Aggregate.AggregateContext.Enter(turn);
        try
        {
            foreach (var row in rows)
            {
                count++;
                hash = EventHash.Add(hash, row.UtcTicks, row.Body.Span);
                hasGap |= row.FollowsGap;
                failure ??= TryApply(row, count, turn.Apply);
            }

            return before with { State = shard.Aggregate.State, Count = count, Hash = hash, HasGap = hasGap, Failure = failure };
        }
        finally
        {
            shard.Aggregate.AggregateContext.Exit();
        }
    }

    private static string TextOf(Exception thrown) =>
        $"{thrown.GetType().Name}: {thrown.Message}" is var text && text.Length > MaxCauseLength ? $"{text[..MaxCauseLength]}..." : text;

    private ReplayFailure? TryApply(in HistoryRow row, long number, ApplyContext apply)
    {
        object? @event = null;
        Exception? cause = null;
        apply.EnterReplay(row.UtcTicks);
        try
        {
            @event = Read(row.Body);
            shard.Definition.HandlingOf(@event).Apply(@event);
        }
        catch (Exception thrown) when (!StateMachineApi.IsFaultOutsideLog(thrown))
        {
            cause = thrown;
        }

        // The handler may have caught the exception about such a value.
        if (apply.UnrecordedValue is { } value)
        {
            return new ReplayFailure(
                RebuildOutcome.NotReplayable,
                $"The handler of {@event?.GetType().Name} uses {value}, which events do not record. Use it in the command handler, and put "
                + "the result into the event.",
                cause);
        }

        return cause is null ? null : new ReplayFailure(
            RebuildOutcome.Failed,
            @event is null
                ? $"Event {number} cannot be read. Keep the type of every event in the history, and upcast it. The cause: {TextOf(cause)}"
                : $"Event {number}, a {@event.GetType().Name}, cannot be applied. Correct its handler. The cause: {TextOf(cause)}",
            cause);
    }

    private object Read(ReadOnlyMemory<byte> body)
    {
        var handled = shard.Definition.AsHandledEvent(
            EntityMessages.DecodeDecided(serialization, body) ?? throw new InvalidDataException("Its serializer returns null."));
        return handled is IFormerEvent ? shard.Definition.UpcastInFamily([handled])?[0] ?? handled : handled;
    }

    private sealed class ReplayTurn(string id, ApplyContext apply) : AggregateTurn(id, default, apply)
    {
        public override bool IsTimerActive(string key) => throw Apply.Unrecorded("Timers.IsTimerActive");
    }
}
