using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Protocol.Serialization;
using Akka.Smr.StateMachines;
using Akka.Smr.StateMachines.Decisions;
using Akka.Smr.StateMachines.Scheduling;

namespace Akka.Smr.Aggregates.Shards.Transactions;

/// <summary>Decides the messages of the transaction protocol on the leader.</summary>
internal sealed class TransactionProtocol(
    StepRunner steps, ApplyContext apply, AggregateStore store, HandoverParticipant slices, ShardOptions options, Actor.ActorSystem system)
{
    // The greatest fence in this leader's decisions, applied or not. That of a void decision does no harm.
    private long _issuedFence;

    private long Fence => Math.Max(_issuedFence, slices.Clock.Fence);

    public static CommandTarget TargetOf(string id) => new(id, Slices.Of(id));

    public AggregateRecord? RecordOf(string id, object? speculation) =>
        speculation is Prepared { IsUnread: false } known ? known.After : store.Find(id);

    public DecisionDraft? Decide(TransactionMessage message, Prepared prepared, IAsyncDecision? started, out CommandFailure? refusal)
    {
        refusal = null;
        if (message is QueryAfterLock query)
        {
            var reply = steps.Query(query, prepared.After?.WithoutTransactions(), out refusal);
            return refusal is null ? new DecisionDraft([], reply, prepared) : null;
        }

        return message switch
        {
            TransactionTimer timer => ReportOverdue(timer, prepared),
            RecordOutcome record => Unchanged(message, prepared, record.Outcome),
            _ when ObstacleTo(message) is { } obstacle => Unchanged(message, prepared, new(ReplyStatus.Unavailable) { Detail = obstacle }),
            PrepareSteps prepare => Lock(prepare, prepared, started),
            CommitSteps commit => Commit(commit, prepared, started),
            FinishLock finish => Unlock(finish, prepared),
            ResolveAttempt resolve => Resolve(resolve, prepared),
            _ => Forget((ForgetCommits)message, prepared),
        };
    }

    private string? ObstacleTo(TransactionMessage message)
    {
        if (slices.Clock.IsUnverified)
        {
            return $"The region \"{options.Region}\" was restored from a backup and shares transactions with other regions. It takes part "
                + "in no transaction until ResumeAfterRestore has compared it with them.";
        }

        if (slices.Clock.Restored is not null
            && message.RegionsOtherThan(options.Region).FirstOrDefault(slices.Clock.AwaitsComparisonWith) is { } other)
        {
            return $"{ErrorTextAdapter.RegionNotCompared} \"{options.Region}\" with \"{other}\". The comparison has started, so send the "
                + "transaction again. If it is still rejected, the node that has sent it has logged the reason.";
        }

        var missing = message switch
        {
            PrepareSteps prepare => IsMissing(prepare.Home.Region) ? prepare.Home.Region : null,
            CommitSteps commit => commit.Tickets.Select(static ticket => ticket.Aggregate.Region).FirstOrDefault(IsMissing),
            _ => null,
        };
        return missing is null
            ? null
            : $"The leader of shard {options.Number} of the region \"{options.Region}\" could not resolve the transaction after a failure, "
                + $"because its node has not started the region \"{missing}\". Call StartAggregatesProxy for it on every such node.";
    }

    private bool IsMissing(string region) => region != options.Region && !options.IsRegionStarted(system, region);

    private DecisionDraft Lock(PrepareSteps message, Prepared prepared, IAsyncDecision? started)
    {
        if (prepared.After?.Transactions?.Lock is { } held)
        {
            return Unchanged(message, prepared, held.Attempt != message.Attempt
                ? LockedBy(held, message.Participants[0])
                : new(ReplyStatus.Done) { Stamp = held.Ticket, Results = held.Results, HasChanges = held.HasChanges });
        }

        var outcome = steps.Run(message.Participants[0], prepared.After?.WithoutTransactions(), started, message.Attempt);
        var change = NewChange(message);

        // A home in another region keeps the reason of a refusal. The dependency tells a purge about that region.
        if (outcome.Failure is { } failure)
            return message.Dependencies.Count > 0 ? Draft(message, prepared, change, [], failure) : Unchanged(message, prepared, failure);
        outcome.Part.Lock = new AggregateLock(message.Attempt, message.Transaction, message.Home, change.Stamp, outcome.Results);
        outcome.Part.ResolveAfter = message.ResolveAfter;
        var reply = new TransactionReply(ReplyStatus.Done) { Results = outcome.Results, HasChanges = outcome.Changes.Count > 0 };
        return Draft(message, prepared, change, [(outcome, prepared.After)], reply);
    }

    private DecisionDraft Commit(CommitSteps message, Prepared prepared, IAsyncDecision? started)
    {
        if (message.Attempt.Begun <= Fence)
            return Unchanged(message, prepared, new(ReplyStatus.Aborted) { Fence = Fence });
        if (prepared.After?.Transactions?.Lock is { } held)
            return Unchanged(message, prepared, LockedBy(held, message.Participants[^1]));
        if (message.Participants.Count > 1 && message.Participants.Any(one => steps.AsyncCommandOf(one) is not null))
            return Unchanged(message, prepared, new(ReplyStatus.Separate));

        // Waiting for another lock here would take the locks out of their order.
        var records = new AggregateRecord?[message.Participants.Count];
        records[^1] = prepared.After;
        for (var i = 0; i < records.Length - 1; i++)
        {
            if (!TryFindOther(message.Participants[i].Id, prepared, out records[i], out var hasWaiting) || hasWaiting
                || records[i]?.Transactions?.Lock is not null)
                return Unchanged(message, prepared, new(ReplyStatus.Separate));
        }

        var (parts, results) = (new List<(StepsOutcome Outcome, AggregateRecord?)>(records.Length), message.Results.ToList());
        foreach (var (i, record) in records.Index())
        {
            var outcome = steps.Run(message.Participants[i], record?.WithoutTransactions(), started);
            if (outcome.Failure is { } failure)
                return Unchanged(message, prepared, failure);
            parts.Add((outcome, record));
            results.AddRange(outcome.Results);
        }

        var change = NewChange(message);
        change.Transaction = message.Transaction;
        if (message.Tickets.Count > 0)
            parts[^1].Outcome.Part.Commit = new CommitRecord(message.Attempt, message.Transaction, change.Stamp, message.Tickets);
        return Draft(message, prepared, change, parts, new(ReplyStatus.Done) { Results = results });
    }

    /// <summary>The entry has a stamp even if the lock is gone. The home relies on it as the proof that the commit was applied.</summary>
    private DecisionDraft Unlock(FinishLock message, Prepared prepared)
    {
        var isHeld = prepared.After?.Transactions?.Lock is { } held && held.Attempt == message.Attempt
            && (held.Ticket == message.Ticket || message is { Ticket: 0, IsCommitted: false });
        var outcome = new StepsOutcome(message.Id) { Part = { Unlocks = true, CommittedAt = message.IsCommitted ? message.Stamp : 0 } };
        var draft = Draft(message, prepared, NewChange(message), isHeld ? [(outcome, prepared.After)] : [], new(ReplyStatus.Done));
        return draft with { Unlocks = isHeld };
    }

    private DecisionDraft Resolve(ResolveAttempt message, Prepared prepared)
    {
        var open = prepared.IsUnread ? store.TransactionsOf(message.Id) : prepared.After?.Transactions;
        if (open?.CommitOf(message.Attempt) is { } commit)
            return Unchanged(message, prepared, commit.AsReply(options.Number));
        var change = NewChange(message);
        change.Fence = _issuedFence = Math.Max(Fence, message.Attempt.Begun);
        return Draft(message, prepared, change, [], new(ReplyStatus.Aborted) { Fence = change.Fence }) with { Speculation = prepared };
    }

    private DecisionDraft Forget(ForgetCommits message, Prepared prepared)
    {
        var parts = new List<(StepsOutcome, AggregateRecord?)>();
        foreach (var commits in message.Commits.GroupBy(static commit => commit.Home, static commit => commit.Attempt))
        {
            var record = prepared.After;
            if ((commits.Key == message.Id || TryFindOther(commits.Key, prepared, out record, out _)) && record?.Transactions is not null)
                parts.Add((new StepsOutcome(commits.Key) { Part = { Forgotten = [.. commits] } }, record));
        }

        return Draft(message, prepared, NewChange(message), parts, new(ReplyStatus.Done));
    }

    /// <summary>Has the leader's node resolve the lock or complete the commits. The timer repeats until they are gone.</summary>
    private DecisionDraft ReportOverdue(TransactionTimer timer, Prepared prepared)
    {
        var parts = (prepared.After?.Transactions ?? OpenTransactions.None).Describe(timer.Id, timer.IsOfLock, options.Number);
        var report = new PendingTell(Target: null, $"/system/smr-region-{options.Region}", new OverdueTransactions([.. parts]));
        var staged = new Staged(new AggregateChange(timer.Id), null, 0) { Tells = [report] };
        return new DecisionDraft([], Reply: null, prepared) { Staged = staged };
    }

    /// <summary>Finds another aggregate than the addressed one. Returns false if the shard does not serve it.</summary>
    private bool TryFindOther(string id, Prepared prepared, out AggregateRecord? record, out bool hasWaiting)
    {
        (record, hasWaiting) = (null, false);
        if (!slices.Serves(Slices.Of(id)))
            return false;
        (var speculation, hasWaiting) = prepared.Others?.Of(id) ?? default;
        record = RecordOf(id, speculation);
        return true;
    }

    private static TransactionReply LockedBy(AggregateLock held, Participant participant) => new(ReplyStatus.Locked)
    {
        Step = participant.Steps[0].Index,
        Detail = $"The aggregate \"{participant.Id}\" is locked by the transaction {held.Transaction}, whose home is {held.Home}.",
    };

    private TransactionChange NewChange(TransactionMessage message)
    {
        var seen = message.Stamp;
        foreach (var dependency in message.Dependencies)
            seen = Math.Max(seen, dependency.Stamp);
        return new TransactionChange { Stamp = slices.Past.Clock.Issue(seen, apply.UtcNow.UtcTicks), Dependencies = message.Dependencies };
    }

    private DecisionDraft Unchanged(TransactionMessage message, Prepared prepared, TransactionReply reply) =>
        new([], InReplyTo(message, reply), prepared);

    private TransactionReply InReplyTo(TransactionMessage message, TransactionReply reply) =>
        reply with { Attempt = message.Attempt, Shard = options.Number, Fingerprint = message.Fingerprint, Content = message.Content };

    private DecisionDraft Draft(
        TransactionMessage message, Prepared prepared, TransactionChange change,
        List<(StepsOutcome Outcome, AggregateRecord? Before)> parts, TransactionReply reply)
    {
        var (staged, own) = (new StagedTransaction(change), prepared.After);
        var (others, required) = (new List<(CommandTarget, object)>(), new List<RequiredMessage>());
        foreach (var (outcome, before) in parts)
        {
            var part = TransactionApplier.StagePart(change, outcome, before);
            change.Parts.Add(outcome.Part);
            staged.Parts.Add(part);
            required.AddRange(outcome.Required);
            if (outcome.Part.Id == message.Id)
                own = part.After;
            else
                others.Add((TargetOf(outcome.Part.Id), Prepared.Of(part.After)));
        }

        reply = InReplyTo(message, reply) with { Stamp = change.Stamp };
        return new DecisionDraft(change.Encode(), reply, Prepared.Of(own)) { Staged = staged, Others = others, Required = required };
    }
}
