using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Serialization;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Extensibility;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>
/// Applies the decisions of the transaction protocol. Event handlers run when a lock is taken, so no user code runs when it ends, and a
/// committed transaction cannot fail.
/// </summary>
internal sealed class TransactionApplier(
    ChangeApplier commands, StateMachineApi shard, ApplyContext apply, AggregateStore store, HandoverParticipant slices,
    Akka.Serialization.Serialization serialization)
{
    // These determine the replicated timers, so all members must have the same values.
    private static readonly TimeSpan CompleteAfter = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    // The messages that the steps of each lock send after the commit. Only the leader that has run the steps has them.
    private readonly Dictionary<string, (long Ticket, List<PendingTell> Tells)> _tells = new(StringComparer.Ordinal);

    public StagedTransaction Stage(TransactionChange change, bool verifies)
    {
        var staged = new StagedTransaction(change);
        foreach (var part in change.Parts)
        {
            var before = commands.Find(new AggregateChange(part.Id));
            var outcome = new StepsOutcome(part.Id) { Part = part, After = before?.WithoutTransactions() };
            foreach (var (step, bytes) in part.Steps)
            {
                apply.BeginStep(step);
                outcome.Changes.Add(AggregateChange.Decode(bytes));
                outcome.After = commands.Stage(outcome.Changes[^1], outcome.After, verifies).After;
            }

            staged.Parts.Add(StagePart(change, outcome, before));
        }

        return staged;
    }

    /// <summary>Computes an aggregate's record after a change, on the leader and on every other replica.</summary>
    public static StagedPart StagePart(TransactionChange change, StepsOutcome outcome, AggregateRecord? before)
    {
        var (part, open, record) = (outcome.Part, before?.Transactions ?? OpenTransactions.None, before?.WithoutTransactions());
        var staged = new StagedPart(part, open, record?.Metadata.LastImported ?? 0) { Replaced = record, Tells = outcome.Tells };
        if (part.Lock is { } taken)
        {
            var changes = part.Steps.ConvertAll(static step => step.Change);
            open = open with { Lock = taken with { Changes = changes, Staged = changes.Count > 0 ? outcome.After : null } };
        }
        else if (part.Unlocks)
        {
            if (part.CommittedAt > 0 && open.Lock is { HasChanges: true } held)
            {
                staged.Applied =
                    ([.. held.Changes.Select(static bytes => AggregateChange.Decode(bytes))], held.Transaction, part.CommittedAt);
                record = held.Staged;
            }

            open = open with { Lock = null };
        }
        else if (outcome.Changes.Count > 0)
        {
            (staged.Applied, record) = ((outcome.Changes, change.Transaction, change.Stamp), outcome.After);
        }

        if (part.Commit is { } commit)
            open = open with { Commits = open.Commits.Add(commit) };
        if (part.Forgotten is { } forgotten)
            open = open with { Commits = open.Commits.RemoveAll(one => forgotten.Contains(one.Attempt)) };
        staged.After = AggregateRecord.With(record, open);
        return staged;
    }

    public void Commit(StagedTransaction staged)
    {
        slices.Clock = slices.Clock.Advance(staged.Change.Stamp, staged.Change.Fence, staged.Change.Dependencies);
        foreach (var part in staged.Parts)
        {
            var id = part.Change.Id;
            if (part.Applied is var (changes, transaction, stamp))
                Apply(part, changes, transaction, stamp);
            else if (part.After is { } record)
                store.Put(id, record.EndingAt(store.Peek(id)?.LastEvent ?? default));
            else
                store.Remove(id);
            UpdateTimers(part);
            foreach (var tell in TellsOf(part) ?? [])
                shard.Tell(tell);
        }
    }

    private void Apply(StagedPart part, List<AggregateChange> changes, string transaction, long stamp)
    {
        // The aggregate may have moved since its steps ran.
        var follows = slices.OffsetsOf(Slices.Of(part.Change.Id)).PreviousFeedOffsets;
        var lastImported = part.LastImported;
        var stored = store.Peek(part.Change.Id);
        foreach (var change in changes)
        {
            for (var i = 0; i < change.Events.Count; i++)
                change.Events[i] = EventCodec.InTransaction(change.Events[i], transaction, stamp, follows, shard.Has(Feature.TypedCalls));
            var staged = new Staged(change, part.After, lastImported) { Before = part.Replaced, CommittedAt = stamp };
            var lastEvent = commands.Commit(staged, stored);

            // The store has the record after all steps now.
            stored = change.ApplyTo(stored?.WithoutTransactions(), state: null)?.EndingAt(lastEvent);
            lastImported = change.IsEnd ? 0 : lastImported;
        }
    }

    private List<PendingTell>? TellsOf(StagedPart part)
    {
        var change = part.Change;
        if (change.Lock is { } taken && part.Tells is { } later)
            _tells[change.Id] = (taken.Ticket, later);
        if (!change.Unlocks)
            return change.Lock is null ? part.Tells : null;
        return _tells.Remove(change.Id, out var kept) && change.CommittedAt > 0 && kept.Ticket == part.Before.Lock?.Ticket
            ? kept.Tells
            : null;
    }

    private void UpdateTimers(StagedPart part)
    {
        var (id, hasCommits) = (part.Change.Id, part.After?.Transactions is { Commits.IsEmpty: false });
        if (part.Change.Lock is not null)
            Start(OpenTransactions.LockTimerPrefix, isOfLock: true, part.Change.ResolveAfter);
        else if (part.Change.Unlocks)
            shard.CancelTimer(OpenTransactions.LockTimerPrefix + id);
        if (hasCommits && part.Before.Commits.IsEmpty)
            Start(OpenTransactions.CommitsTimerPrefix, isOfLock: false, CompleteAfter);
        else if (!hasCommits && !part.Before.Commits.IsEmpty)
            shard.CancelTimer(OpenTransactions.CommitsTimerPrefix + id);

        void Start(string prefix, bool isOfLock, TimeSpan delay) => shard.ImportTimer(
            prefix + id,
            EntityMessages.Encode(serialization, new TransactionTimer(id, isOfLock)),
            delay.Ticks,
            (isOfLock ? RepeatInterval : CompleteAfter).Ticks);
    }
}
