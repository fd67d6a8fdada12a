using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.StateMachines;
using Akka.Smr.Values.Copies;

namespace Akka.Smr.Aggregates.Shards.Earlier;

/// <summary>
/// Replays the commands of aggregates that an earlier release has logged before a shard's switch to decisions. Their results must never
/// change, including the texts. A command changes nothing until its reply is serialized, so one that throws needs no rollback.
/// </summary>
internal sealed class LoggedCommands(ShardContext shard, Action<AggregateEvent> publish)
{
    private static readonly string EmptyPersist =
        $"{Feature.EmptyDecisions.Name} needs feature level {Feature.EmptyDecisions.Level} in a region that replicates commands. "
        + "Return a Reply instead.";

    private readonly RepeatedEventCheck _repeats = new(shard);

    /// <summary>The number of commands that were run.</summary>
    public long Count { get; private set; }

    public object? RunCommand(AggregateCommand command)
    {
        shard.Pending.Clear();
        return command is { Key: null, Call: null }
            ? Run(command.Id, command.Message)
            : RunUndecided(command.Id, attempt: default, command.Call is null ? "idempotency keys" : "typed commands");
    }

    /// <summary>Returns the reply to a message that needs decisions.</summary>
    public object RunUndecided(string id, AttemptId attempt, string feature) =>
        shard.Enter(id) ?? (object)new TransactionReply(ReplyStatus.Unavailable)
        {
            Attempt = attempt,
            Detail = $"The region still replicates commands, as version 1.0.0 does, and {feature} need decisions. Upgrade all nodes, "
                + $"and call {LoggedTexts.SwitchMethod}.",
        };

    /// <summary>Runs a timer's command. The timer counts as fired even if the command fails.</summary>
    public object? OnTimer(AggregateTimer timer)
    {
        if (!timer.IsPeriodic && shard.Store.Find(timer.Id) is { } record)
            shard.Store.Put(timer.Id, record with { Metadata = record.Metadata.Without(timer.Key), Bytes = null });
        return Run(timer.Id, timer.Message);
    }

    /// <summary>
    /// Runs an effect's reply as a command. The effect counts as complete even if the command fails. The reply is discarded if the
    /// aggregate has ended, even if a new one has the same id.
    /// </summary>
    public object? OnEffectResult(string id, long createdAtIndex, object answer)
    {
        shard.Pending.Clear();
        if (shard.Store.Find(id) is not { } record || record.Metadata.CreatedAtIndex != createdAtIndex)
            return null;
        shard.Store.Put(
            id, record with { Metadata = record.Metadata with { PendingEffects = record.Metadata.PendingEffects - 1 }, Bytes = null });
        return Run(id, answer);
    }

    public object? OnEffectGivenUp(EffectGivenUp givenUp) => givenUp.Message is AggregateEffect call
        ? OnEffectResult(call.Id, call.CreatedAtIndex, givenUp with { Message = call.Message })
        : throw new InvalidOperationException($"The effect {givenUp.Message.GetType().Name} was not started by an aggregate.");

    /// <summary>For tests: applies events to an aggregate without a command and without publishing them.</summary>
    public void ApplyGiven(string id, IEnumerable<object> events)
    {
        var record = shard.Store.Find(id)?.WithoutTransactions();
        var (sequence, metadata) = (record?.Sequence ?? 0, record?.Metadata ?? new AggregateMetadata(shard.Apply.Index, 0, null));
        shard.EnterAggregate(record, new AggregateTurn(id, metadata, shard.Apply));
        try
        {
            foreach (var @event in events)
            {
                sequence++;
                shard.Definition.HandlingOf(@event).Apply(@event);
            }

            shard.Store.Put(id, new AggregateRecord(sequence, metadata, shard.Aggregate.State));
            shard.Store.OnEvents(id, bytes: 0, mustMeasure: true);
        }
        finally
        {
            shard.Aggregate.AggregateContext.Exit();
        }
    }

    private object? Run(string id, object message)
    {
        shard.Pending.Clear();
        if (shard.Enter(id) is { } redirect)
            return redirect;
        Count++;
        shard.Handovers.Past.Interrupt();
        if (ImportBatch.Of(message) is { } import)
            return Import(id, import);

        var record = shard.Store.FindToChange(id);
        if (record is { Metadata.IsImporting: true })
            return StateMachineApi.Fail(ImportBatch.StillImporting(id));
        var metadata = record?.Metadata ?? new AggregateMetadata(shard.Apply.Index, 0, null);
        var turn = new DirectTurn(id, metadata, shard.Apply, shard.Api) { Sequence = record?.Sequence ?? 0, IsOfLoggedCommand = true };
        shard.EnterAggregate(record, turn);
        try
        {
            var before = _repeats.Begin(record);
            var decision = shard.Definition.Handlers.For(message)!.Run(message) as IDecision
                ?? throw new InvalidOperationException(AggregateDefinition.NullDecision(message));
            if (decision.Refusal is { } refusal)
                return refusal;
            if (decision.IsEmptyPersist && !shard.Api.Has(Feature.EmptyDecisions))
                return CommandFailure.Error(EmptyPersist);
            if (before is not null && _repeats.FindRefusal(before, decision.Events, turn) is { } repetition)
            {
                if (record is not null)
                    shard.Store.Put(id, record with { State = before });
                return CommandFailure.Error(repetition);
            }

            var (sequence, last) = (record?.Sequence ?? 0, decision.Events.Count - 1);
            turn.Sequence = null;
            for (var i = 0; i < decision.Events.Count; i++)
                ApplyAndPublish(id, ++sequence, decision.Events[i], shard.Apply.UtcNow, isLast: decision.IsEnd && i == last);
            turn.Sequence = record?.Sequence ?? 0;
            var reply = decision.ReplyTo(shard.Aggregate.State);
            if (decision.IsEnd)
                EndAggregate(turn);
            else if (decision.Events.Count > 0)
                shard.Pending.Put(id, new AggregateRecord(sequence, AfterEvent(id, turn.Metadata), shard.Aggregate.State));
            else if (turn.Metadata != metadata)
                shard.Pending.Put(id, new AggregateRecord(sequence, turn.Metadata, shard.Aggregate.State));
            return reply;
        }
        finally
        {
            shard.Aggregate.AggregateContext.Exit();
        }
    }

    private object? Import(string id, ImportEvents import)
    {
        // Version 1.1.0 ignores these members, and all replicas must reach the same result.
        if (shard.Api.MayHaveEarlierReplicas)
            import = import with { SnapshotId = 0, RefusesTimers = false };
        var record = shard.Store.FindToChange(id);
        var batch = ImportBatch.For(id, import, record, shard.Aggregate);
        if (!batch.IsStored)
            return batch.Refusal is { } refusal ? StateMachineApi.Fail(refusal) : batch.Sequence;

        var metadata = record?.Metadata ?? new AggregateMetadata(shard.Apply.Index, 0, null);
        var turn = new ImportTurn(id, record, shard.Apply) { IsOfLoggedCommand = true };
        shard.EnterAggregate(
            record, import.StartsScheduledWork ? new DirectTurn(id, metadata, shard.Apply, shard.Api) { IsOfLoggedCommand = true } : turn);
        try
        {
            shard.Aggregate.State = batch.Snapshot ?? (import.RefusesTimers ? StateCopy.Of(shard.Aggregate.State) : shard.Aggregate.State);
            foreach (var @event in batch.Repeated)
                shard.Definition.HandlingOf(@event).Apply(@event);
            foreach (var (sequence, @event, at) in batch.Events)
                ApplyAndPublish(id, sequence, @event, at, isLast: false);
            if (import.RefusesTimers && turn.Refusal is { } pendingTimer)
                return StateMachineApi.Fail(pendingTimer);
            metadata = metadata with { IsImporting = !import.IsComplete, LastImported = batch.Sequence, SnapshotId = batch.SnapshotId };
            if (!shard.Api.MayHaveEarlierReplicas)
                metadata = metadata with { UnstartedTimers = import.IsComplete ? null : turn.Metadata.Timers };
            shard.Pending.Put(id, new AggregateRecord(batch.Sequence, AfterEvent(id, metadata), shard.Aggregate.State));
            return batch.Sequence;
        }
        finally
        {
            shard.Aggregate.AggregateContext.Exit();
        }
    }

    private void ApplyAndPublish(string id, long sequence, object @event, DateTimeOffset at, bool isLast)
    {
        shard.Definition.HandlingOf(@event).Apply(@event);
        var tags = shard.Definition.TagsOf(@event);
        for (var i = 0; i < tags.Count; i++)
            shard.Api.ThrowIfMalformed(tags[i], "tag");
        var follows = shard.Offsets.PreviousFeedOffsets;
        publish(new AggregateEvent(id, sequence, @event) { At = at, Tags = tags, IsLast = isLast, Follows = follows });
    }

    private void EndAggregate(AggregateTurn turn)
    {
        turn.End();
        shard.Pending.Remove(turn.Id, turn.Metadata.LastImported);
    }

    private AggregateMetadata AfterEvent(string id, AggregateMetadata metadata) =>
        metadata.AfterEvent(shard.Handovers.ForkOf(Slices.Of(id)));
}
