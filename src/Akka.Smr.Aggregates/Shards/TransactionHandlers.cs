using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Earlier;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Calls;
using Akka.Smr.Protocol.Keys;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Handles the messages about transactions and idempotency keys that need no decision.</summary>
internal sealed class TransactionHandlers(ShardContext shard, StepRunner steps, ActorSystem system)
{
    private const int MaxListedTransactions = 100;

    public int Locks => TransactionTimers().Count(static timer => timer.IsOfLock);

    public void Declare(LoggedCommands commands, AggregateQueries queries)
    {
        shard.Api.Declare(new Handler<FindKey>(
            query => shard.Enter(query.Id) is { } redirect ? redirect with { IsQuery = true } : Find(query), isQuery: true));
        shard.Api.Declare(new Handler<ReadSteps>(
            read => shard.Enter(read.Id) is { } redirect ? redirect with { IsQuery = true } : Read(read), isQuery: true));
        shard.Api.Declare(new Handler<QueryDespiteLock>(
            query => queries.Run(new AggregateQuery(query.Id, query.Query) { WantsVersion = query.WantsVersion }, ignoresLock: true),
            isQuery: true));
        shard.DeclareCommand<TransactionMessage>(message => commands.RunUndecided(message.Id, message.Attempt, "transactions"));
        shard.Api.Declare(new Handler<GetTransactions>(query => ListTransactions(query.SharedWith), isQuery: true));
        shard.Api.Declare(new Handler<GetHoldings>(
            _ => shard.Handovers.Recovery.Describe() with
            {
                Host = shard.Handovers.Clock.Restored is not null || shard.Handovers.Ownership.IsUnconfirmed
                    ? shard.Options.DescribeHost(system)
                    : null,
                History = shard.Options.History,
                Copies = CopySubscription.StoresIn(shard.Api.Subscriptions),
                Calls = DescribeCalls(),
            },
            isQuery: true));
        shard.DeclareCommand<ForgetRegion>(forget => Forget(forget));
        shard.DeclareCommand<ConfirmTransactions>(confirm => shard.Handovers.Recovery.Confirm(confirm));
        shard.DeclareCommand<AwaitComparison>(shard.Handovers.Recovery.RequireComparison);
        shard.Api.DeclareSuccession(shard.Handovers.Recovery.RequireVerification);
    }

    /// <summary>Returns the ticket of the oldest lock with changes whose home is in none of some regions; zero for none.</summary>
    public long OldestLockOutside(IReadOnlyList<string> regions) => TransactionTimers().Where(static timer => timer.IsOfLock)
        .Select(timer => shard.Store.TransactionsOf(timer.Id)?.Lock)
        .Min(held => held is { HasChanges: true } && !regions.Contains(held.Home.Region) ? held.Ticket : (long?)null) ?? 0;

    /// <summary>A shard without a stamp has had no call.</summary>
    private ShardCallStatus DescribeCalls()
    {
        var records = shard.Handovers.Calls.Describe();
        return new ShardCallStatus(
            shard.Handovers.Past.Clock.Closed == 0 ? records with { IsComplete = true } : records, shard.Api.ForkPoints,
            shard.Apply.Index - shard.Apply.Shift.Index, shard.Definition.IsCommand(typeof(CommandAnswered)));
    }

    private TransactionReply Find(FindKey query)
    {
        var own = new KeyIssuer(query.Reader).IdFor(query.Key, id => EntryOf(id)?.Reader, shard.Api.Has(Feature.IssuedKeys));
        return EntryOf(own)?.AsReply() ?? TransactionReply.Of(KeyVerdict.None);

        KeyEntry? EntryOf(UInt128 id) => ShardKeys.EntryIn(shard.Store.Keys.Find(Slices.Of(query.Id), id), shard.Apply.ClusterTime.Ticks);
    }

    private TransactionReply Read(ReadSteps read)
    {
        var record = shard.Store.Find(read.Id);
        if (record is { HasPendingChanges: true })
            return new TransactionReply(ReplyStatus.Locked);
        var outcome = steps.Run(read.Participants[0], record?.WithoutTransactions(), started: null);
        return outcome.Failure ?? new TransactionReply(ReplyStatus.Done) { Results = outcome.Results };
    }

    /// <summary>The timers are the index of the aggregates with open transactions.</summary>
    private IEnumerable<(string Id, bool IsOfLock)> TransactionTimers() => shard.Handovers.Clock.Stamp == 0
        ? []
        : shard.Api.Timers.Select(static timer => timer.Key).Where(static key => !char.IsAsciiDigit(key[0])).Select(
            static key => (key[(key.IndexOf(':') + 1)..], key.StartsWith(OpenTransactions.LockTimerPrefix, StringComparison.Ordinal)));

    private bool Forget(ForgetRegion command)
    {
        if (!command.IgnoresOpen && ListTransactions(command.Region).Oldest.Count > 0)
            return false;
        shard.Handovers.Forget(command.Region);
        return true;
    }

    private ShardTransactions ListTransactions(string? sharedWith)
    {
        var parts = TransactionTimers()
            .SelectMany(timer => shard.Store.TransactionsOf(timer.Id)?.Describe(timer.Id, timer.IsOfLock, shard.Options.Number) ?? [])
            .Where(part => sharedWith is null || part.Home?.Region == sharedWith
                || part.Outcome?.Tickets.Any(ticket => ticket.Aggregate.Region == sharedWith) == true)
            .ToList();
        var locks = parts.Count(static part => part.Home is not null);
        return new ShardTransactions([.. parts.OrderBy(static part => part.Stamp).Take(MaxListedTransactions)], locks, parts.Count - locks);
    }
}
