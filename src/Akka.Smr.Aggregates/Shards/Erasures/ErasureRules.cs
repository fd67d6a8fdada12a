using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;

namespace Akka.Smr.Aggregates.Shards.Erasures;

/// <summary>Decides erasures, and lists them from <see cref="Feature.Erasure"/> on. It reads no state and runs no user code.</summary>
internal sealed class ErasureRules(StateMachineApi shard, AggregateStore store, HandoverParticipant slices, ApplyContext apply)
{
    private static readonly CommandFailure ListIsFull = CommandFailure.Error(
        $"Nothing was erased: the shard has {ErasureList.MaxCount} erasures that no purge has completed, which is the limit. Call Purge "
        + "until its report is complete.");

    public required ErasedWork Work { get; init; }

    /// <summary>Returns true for a command that this class decides. Only a logged command runs the aggregate's own handler.</summary>
    public static bool Decides(object command) => command is AggregateCommand { Message: EraseAggregate };

    /// <summary>Returns the speculation for an erasure. If that fails, the next command reads the state.</summary>
    public Prepared Prepare(string id, object? speculation)
    {
        if (speculation is Prepared { IsUnread: false } known)
            return Prepared.Of(known.After);
        var record = store.Peek(id);
        return Prepared.Unread with { Before = record, After = record };
    }

    /// <summary>Writes an erasure into a change. Returns null and a reason if it fails.</summary>
    public DecisionDraft? Decide(ChangeWriter writer, EraseAggregate command, Prepared prepared, out CommandFailure? refusal)
    {
        var (change, record) = (writer.Change, prepared.After);
        refusal = store.Erasures.Count >= ErasureList.MaxCount && !command.IsRepeated ? ListIsFull : null;
        if (refusal is not null)
            return null;
        if (command.IsRepeated && !RepetitionFence.Admits(command, change.Id, record, slices))
            return new DecisionDraft([], Reply: false, prepared);
        change.Sequence = (record?.Sequence ?? 0) + 1;
        change.IsEnd = true;
        change.IsRepeatedErasure = command.IsRepeated;
        writer.Publish(change.Sequence, writer.RoundTrip(new AggregateErased()), apply.UtcNow, isLast: true);

        // ErasedWork judges the failed results, because those of the decisions in flight cannot be read here.
        foreach (var key in record?.Metadata.Timers?.Where(static key => !WorkKeys.IsOfResult(key)) ?? [])
            change.Timers.Add(new TimerChange(key, default, 0, 0));
        return new DecisionDraft(change.Encode(), Reply: true, new Prepared(record, After: null)) { Staged = Stage(change, record) };
    }

    /// <summary>Returns true if a change ends with an <see cref="AggregateErased"/>.</summary>
    public static bool IsErasure(AggregateChange change) =>
        change is { IsEnd: true, Events: [.., var last] } && EventCodec.IsErasure(last);

    public static Staged Stage(AggregateChange erasure, AggregateRecord? before) =>
        new(erasure, After: null, before?.Metadata.LastImported ?? 0) { Before = before };

    /// <summary>Is called for each change, before its events are published.</summary>
    public void OnCommit(AggregateChange change)
    {
        var list = store.Erasures;
        if (list.UnlistedUpTo is null && !shard.Has(Feature.Erasure))
            return;
        list.UnlistedUpTo ??= shard.LastEvent;
        if (!IsErasure(change))
            return;

        // A decision that was made just before the level rose has no stamp.
        var stamp = slices.Past.Applying > 0 ? slices.Past.Applying : slices.Past.Clock.Applied + 1;
        var follows = slices.OffsetsOf(Slices.Of(change.Id)).PreviousFeedOffsets;
        list.Add(new ListedErasure(change.Id, stamp, shard.LastEvent, follows) { IsRepeated = change.IsRepeatedErasure });
        Work.Remove(change.Id);
    }
}
