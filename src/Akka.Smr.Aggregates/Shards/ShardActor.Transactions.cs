using Akka.Actor;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Shards.Keys;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Aggregates.Shards;

/// <content>Declares transactions and idempotency keys, and answers their queries.</content>
internal sealed partial class ShardActor
{
    private const int MaxListedTransactions = 100;

    // Declared before the aggregate's handlers, because a proxy uses the first matching type and an aggregate may handle any object.
    private void DeclareTransactions(ShardOptions options)
    {
        var system = ((IInternalActor)this).ActorContext.System;
        var steps = new StepRunner(_decider, _aggregate, Apply, _slices, system.Serialization, _api.Losses);
        var transactions = new TransactionDecider(
            _decider, _changes, steps, new TransactionProtocol(steps, Apply, _store, _slices, options, system),
            new TransactionApplier(_changes, _api, Apply, _store, _slices, system.Serialization));
        _api.DeclareDecider(new KeyDecider(transactions, new KeyContext(_store.Keys, _slices, _api, options), Apply, system.Serialization));
        _api.Declare(new Handler<FindKey>(
            query => Enter(query.Id) is { } redirect ? redirect with { IsQuery = true } : Find(query), isQuery: true));
        _api.Declare(new Handler<ReadSteps>(
            read => Enter(read.Id) is { } redirect ? redirect with { IsQuery = true } : Read(read, steps), isQuery: true));
        _api.Declare(new Handler<QueryDespiteLock>(
            query => RunQuery(new AggregateQuery(query.Id, query.Query), ignoresLock: true), isQuery: true));
        DeclareShardCommand<TransactionMessage>(message => RunUndecided(message.Id, message.Attempt, "transactions"));
        _api.Declare(new Handler<GetTransactions>(query => ListTransactions(options.Number, query.SharedWith), isQuery: true));
        _api.Declare(new Handler<GetHoldings>(
            _ => _slices.Recovery.Describe() with
            {
                Host = _slices.Clock.Restored is not null || _slices.Ownership.IsUnconfirmed ? options.DescribeHost(system) : null,
                History = options.History,
            },
            isQuery: true));
        DeclareShardCommand<ForgetRegion>(forget => Forget(forget, options.Number));
        DeclareShardCommand<ConfirmTransactions>(confirm => _slices.Recovery.Confirm(confirm));
        DeclareShardCommand<AwaitComparison>(_slices.Recovery.RequireComparison);
        _api.DeclareSuccession(_slices.Recovery.RequireVerification);
    }

    /// <summary>Runs only in a shard that still replicates commands.</summary>
    private object RunUndecided(string id, AttemptId attempt, string feature) =>
        Enter(id) ?? (object)new TransactionReply(ReplyStatus.Unavailable)
        {
            Attempt = attempt,
            Detail = $"The region still replicates commands, as version 1.0.0 does, and {feature} need decisions. Upgrade all nodes, "
                + "and call RegionClient.ReplicateDecisions.",
        };

    private TransactionReply Find(FindKey query) =>
        ShardKeys.EntryIn(_store.Keys.Find(Slices.Of(query.Id), query.Key), Apply.ClusterTime.Ticks)?.AsReply()
        ?? TransactionReply.Of(KeyVerdict.None);

    private TransactionReply Read(ReadSteps read, StepRunner steps)
    {
        var record = _store.Find(read.Id);
        if (record is { HasPendingChanges: true })
            return new TransactionReply(ReplyStatus.Locked);
        var outcome = steps.Run(read.Participants[0], record?.WithoutTransactions(), started: null);
        return outcome.Failure ?? new TransactionReply(ReplyStatus.Done) { Results = outcome.Results };
    }

    /// <summary>The reply to a query for an aggregate whose transaction may have committed.</summary>
    private WrongShard Locked(string id) => new(_slices.ShardOf(Slices.Of(id)), IsQuery: true) { IsLocked = true };

    /// <summary>The timers are the index of the aggregates with open transactions.</summary>
    private IEnumerable<(string Id, bool IsOfLock)> TransactionTimers() => _slices.Clock.Stamp == 0
        ? []
        : _api.Timers.Select(static timer => timer.Key).Where(static key => !char.IsAsciiDigit(key[0])).Select(
            static key => (key[(key.IndexOf(':') + 1)..], key.StartsWith(OpenTransactions.LockTimerPrefix, StringComparison.Ordinal)));

    private bool Forget(ForgetRegion command, int shard)
    {
        if (!command.IgnoresOpen && ListTransactions(shard, command.Region).Oldest.Count > 0)
            return false;
        _slices.Forget(command.Region);
        return true;
    }

    private ShardTransactions ListTransactions(int shard, string? sharedWith)
    {
        var parts = TransactionTimers()
            .SelectMany(timer => _store.TransactionsOf(timer.Id)?.Describe(timer.Id, timer.IsOfLock, shard) ?? [])
            .Where(part => sharedWith is null || part.Home?.Region == sharedWith
                || part.Outcome?.Tickets.Any(ticket => ticket.Aggregate.Region == sharedWith) == true)
            .ToList();
        var locks = parts.Count(static part => part.Home is not null);
        return new ShardTransactions([.. parts.OrderBy(static part => part.Stamp).Take(MaxListedTransactions)], locks, parts.Count - locks);
    }
}
