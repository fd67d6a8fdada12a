using Akka.Actor;
using Akka.Smr.Aggregates.Definitions;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Shards.Earlier;
using Akka.Smr.Aggregates.Shards.Transactions;
using Akka.Smr.Values.Copies;
using Akka.Smr.Values.Json;

namespace Akka.Smr.Aggregates.Shards;

/// <summary>Answers the queries for one aggregate: those of the user, of an operator and of a migration.</summary>
internal sealed class AggregateQueries(ShardContext shard, ActorSystem system)
{
    public object? Run(AggregateQuery query, bool ignoresLock)
    {
        if (shard.Enter(query.Id) is { } redirect)
            return redirect with { IsQuery = true };
        if (query.Message is GetEndedImport)
            return shard.Store.EndedImports.Find(query.Id);
        if (query.Message is InspectAggregate inspection)
            return inspection.OnlyLocation ? Locate(query.Id, inspection.First) : Inspect(query.Id);
        var record = shard.Store.Find(query.Id);
        if (record is { HasPendingChanges: true } && !ignoresLock)
            return Locked(query.Id);
        record = record?.WithoutTransactions();
        var turn = new DirectTurn(query.Id, record?.Metadata ?? default, shard.Apply, shard.Api) { Sequence = record?.Sequence ?? 0 };
        shard.EnterAggregate(record, turn);
        if (record is not null)
            shard.Aggregate.State = StateCopy.Of(shard.Aggregate.State);
        try
        {
            return shard.Definition.Handlers.For(query.Message)!.Run(query.Message) switch
            {
                IDecision { Refusal: { } refusal } => refusal,
                IDecision => throw new InvalidOperationException(
                    $"The query {query.Message.GetType().Name} returned a Decision. Return the reply itself, or Refuse."),
                var answer => query.WantsVersion ? StepRunner.WithVersion(system.Serialization, shard.Api, answer, record) : answer,
            };
        }
        finally
        {
            shard.Aggregate.AggregateContext.Exit();
        }
    }

    /// <summary>The reply to a query for an aggregate whose transaction may have committed.</summary>
    private WrongShard Locked(string id) => new(shard.Handovers.ShardOf(Slices.Of(id)), IsQuery: true) { IsLocked = true };

    private AggregateReport Locate(string id, FirstEvent? first) => new(Exists: false, 0, "", "", [], 0, IsImporting: false)
    {
        Location = shard.Locate(id),
        Start = first is null ? null : shard.Starts.Report(id, first, shard.Options.MaxReplyBytes(system)),
    };

    private AggregateReport Inspect(string id)
    {
        var record = shard.Store.Find(id)?.WithoutTransactions();
        var (state, metadata) = record is null ? (shard.Definition.Initial, default) : (record.State, record.Metadata);
        return new AggregateReport(
            record is not null,
            record?.Sequence ?? 0,
            (state?.GetType() ?? shard.Definition.StateType).ToString(),
            DisplayJson.Of(state),
            TimersOf(id, metadata),
            metadata.PendingEffects,
            metadata.IsImporting)
        {
            Unpublished = metadata.Unpublished,
        };
    }

    private List<TimerReport> TimersOf(string id, AggregateMetadata metadata)
    {
        // Timers are due in the shard's own cluster time, not in that of the aggregate's slice.
        var now = shard.Apply.ClusterTime.Ticks - shard.Apply.Shift.Ticks;
        var timers = new List<TimerReport>();
        foreach (var key in metadata.Timers ?? [])
        {
            if (!WorkKeys.IsSetAside(key) && shard.Api.FindTimer(AggregateTurn.TimerName(id, key)) is var (due, interval))
                timers.Add(new TimerReport(WorkKeys.NameOf(key), new TimeSpan(Math.Max(0, due - now)), new TimeSpan(interval)));
        }

        return timers;
    }
}
