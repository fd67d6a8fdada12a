using System.Runtime.InteropServices;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Protocol.Records;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Protocol.Serialization.Json;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Fidelity;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards;

/// <content>
/// Applies logged decisions. Only event handlers run, and the timers and effects that they request are those in the decision.
/// </content>
internal sealed partial class ShardDecider
{
    private const string OtherState = "gives another state here than on the leader.";

    private const string EventHandlerRemedy =
        "Event handlers must be deterministic, and one that computes another state than before needs a new [StateMachineVersion].";

    private int ActiveVersion => shard.ActiveVersion;

    public object Stage(ReadOnlyMemory<byte> change, bool verifies)
    {
        var decided = AggregateChange.Decode(change);
        return Stage(decided, decided.IsEmpty ? null : Find(decided), verifies);
    }

    /// <summary>Returns the record to which a change applies. Reading it may run the user's serializer and upgrade.</summary>
    public AggregateRecord? Find(AggregateChange decided)
    {
        shard.Watch.Enter(decided);
        try
        {
            return store.Find(decided.Id);
        }
        catch (Exception thrown) when (!StateMachineApi.IsNonDeterministic(thrown))
        {
            throw new ResultMismatchException(
                $"{Describe(decided, [])} succeeded on the leader, but throws here: {thrown.Message} {EventHandlerRemedy}", thrown);
        }
        finally
        {
            shard.Watch.Exit();
        }
    }

    /// <summary>Computes the result of a change to a record.</summary>
    public Staged Stage(AggregateChange decided, AggregateRecord? before, bool verifies)
    {
        if (decided.IsEmpty)
            return new Staged(decided, null, 0);

        var events = new object[decided.Events.Count];
        for (var i = 0; i < events.Length; i++)
            events[i] = ReadEvent(decided.Events[i]);
        var offsets = slices.OffsetsOf(Slices.Of(decided.Id));
        apply.Shift = (offsets.Index, offsets.Ticks);
        aggregate.AggregateContext.Enter(new AggregateTurn(decided.Id, default, apply) { TimerAnswers = decided.TimerAnswers });
        shard.Watch.Enter(events.Length > 0 ? events[0] : decided);
        try
        {
            var state = decided.Sequence == 0 ? StateOf(before) : RunEventHandlers(StartOfEvents(decided, before), events);
            if (verifies && decided.Fingerprint != default)
                Verify(decided, events, state);
            return new Staged(decided, decided.ApplyTo(before, state), before?.Metadata.LastImported ?? 0);
        }
        catch (Exception thrown) when (thrown is not ResultMismatchException && !StateMachineApi.IsNonDeterministic(thrown))
        {
            throw new ResultMismatchException(
                $"{Describe(decided, events)} succeeded on the leader, but throws here: {thrown.Message} {EventHandlerRemedy}", thrown);
        }
        finally
        {
            shard.Watch.Exit();
            aggregate.AggregateContext.Exit();
        }
    }

    public void Commit(object staged)
    {
        var (change, after, lastImported) = (Staged)staged;
        Applied++;
        foreach (var tell in CollectionsMarshal.AsSpan(((Staged)staged).Tells))
            shard.Tell(tell);
        if (change.IsEmpty)
            return;

        foreach (var published in change.Events)
            shard.ImportEvent(published);
        foreach (var timer in change.Timers)
        {
            var name = AggregateTurn.TimerName(change.Id, timer.Key);
            if (timer.Command.IsEmpty)
                shard.CancelTimer(name);
            else
                shard.ImportTimer(name, timer.Command, timer.DelayTicks, timer.IntervalTicks);
        }

        foreach (var effect in change.Effects)
            shard.ImportEffect(effect);
        if (after is null)
            store.Remove(change.Id);
        else
            store.Put(change.Id, after);
        if (change.IsEnd && lastImported > 0)
            store.EndedImports.Add(new EndedImport(change.Id, lastImported));
    }

    private void Verify(AggregateChange change, object[] events, object? state)
    {
        var own = FingerprintOf(state);
        if (own.Shape == change.Fingerprint.Shape)
        {
            if (own.Value != change.Fingerprint.Value || DiffersInFull(change, state))
                throw new ResultMismatchException($"{Describe(change, events)} {OtherState} {EventHandlerRemedy}");
            return;
        }

        // The states have different members, so only their summaries can be compared.
        ThrowIfEventIsIncomplete(change, events);
        if (change.Summary != 0 && FingerprintSummary.Of(state) is not 0 and var summary && summary != change.Summary
            && FingerprintSummary.Of(state, omitsDefaults: true) != (change.SummaryWithoutDefaults ?? change.Summary))
            throw new ResultMismatchException(
                $"{Describe(change, events)} {OtherState} The members of {_definition.StateType.Name} have changed too. A new member must "
                + $"stay unset for existing events, and a removed one needs [DroppedMember]. {EventHandlerRemedy}");
    }

    private bool DiffersInFull(AggregateChange change, object? state) => change.FullFingerprint != default
        && FullFingerprint.Of(state, _definition.StateType, serialization) is var own
        && own.Shape == change.FullFingerprint.Shape && own.Value != change.FullFingerprint.Value;

    /// <summary>Throws if an event has a value that this code skips, and that may be part of the leader's state.</summary>
    private void ThrowIfEventIsIncomplete(AggregateChange change, object[] events)
    {
        foreach (var published in change.Events)
        {
            try
            {
                UserPayload.Decode(serialization, UserPayload.MarkAsState(serialization, EventCodec.BodyOf(published).ToArray()));
            }
            catch (UnknownMemberException unknown)
            {
                throw new ResultMismatchException(
                    $"{Describe(change, events)} may give another state here than on the leader, because both the event and the state "
                    + $"have other members there. {unknown.Message}",
                    unknown);
            }
        }
    }

    private static string Describe(AggregateChange change, object[] events) =>
        $"Applying {string.Join(", ", events.Select(static one => one.GetType().Name).Distinct().DefaultIfEmpty("a decision"))} "
        + $"to the aggregate \"{change.Id}\"";

    private (uint Shape, uint Value) FingerprintOf(object? state) => Fingerprint.Of(state, _definition.StateType);

    /// <summary>Returns a private copy of the state to which a change's events apply.</summary>
    private object? StartOfEvents(AggregateChange change, AggregateRecord? record)
    {
        try
        {
            return change.StartState.IsEmpty ? PrivateState(record)
                : Initial.Matches(change.StartState.Span) ? PrivateState(null)
                : _states.Decode(change.StartState);
        }
        catch (UnreadablePartException unreadable)
        {
            throw new UnreadableStateException(unreadable);
        }
    }

    private object? RunEventHandlers(object? state, ReadOnlySpan<object> events)
    {
        apply.BeginEvents();
        aggregate.State = state;
        foreach (var @event in events)
            _definition.HandlingOf(@event).Apply(@event);
        return aggregate.State;
    }

    /// <summary>Deserializes a logged event. Throws an exception that stops the replica if this code cannot apply it.</summary>
    private object ReadEvent(ReadOnlyMemory<byte> published)
    {
        using var comparers = ComparerScope.Require();
        object @event;
        try
        {
            @event = _definition.AsHandledEvent(UserPayload.Decode(serialization, EventCodec.BodyOf(published))!);
        }
        catch (Exception thrown) when (thrown is not OutOfMemoryException)
        {
            var type = EventTypeName.Of(EventCodec.BodyOf(published), thrown);
            throw StateMachineApi.Unsupported($"The event {type} cannot be deserialized: {thrown.Message}", thrown);
        }

        return _definition.IsEvent(@event.GetType())
            ? @event
            : throw StateMachineApi.Unsupported($"The event {@event.GetType()} has no handler.");
    }

    /// <summary>A change with its result.</summary>
    /// <param name="Change">The change.</param>
    /// <param name="After">The aggregate's record afterwards; null if it does not exist.</param>
    /// <param name="LastImported">The last imported event of the aggregate before the change.</param>
    internal sealed record Staged(AggregateChange Change, AggregateRecord? After, long LastImported)
    {
        /// <summary>The messages to send. They exist only on the leader that made the decision.</summary>
        public List<PendingTell>? Tells { get; init; }
    }
}
