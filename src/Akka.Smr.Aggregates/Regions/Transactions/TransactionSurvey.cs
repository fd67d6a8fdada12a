using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Plans;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>Collects the open transactions of a region's shards.</summary>
internal static class TransactionSurvey
{
    public static async Task<SmrResult<TransactionReport>> Read(
        SmrClient coordinator, RegionGroups groups, CancellationToken cancellationToken)
    {
        var region = groups.Settings.Name;
        var read =
            await PlanRequest.Ask<RegionPlan>(coordinator, new ShowPlan(), MessageKind.Query, cancellationToken).ConfigureAwait(false);
        if ((read.Value ?? RegionExtension.Find(coordinator.System, region)?.Plan) is not { } plan || !(read.IsDone || plan.IsFounded))
            return new() { Outcome = read.Outcome, Rejection = read.Rejection, Unknown = read.Unknown, Detail = read.Detail };

        var numbers = plan.Slices.Concat(plan.Handovers.Select(static handover => handover.To)).Distinct().Order();
        var shards = await Task.WhenAll(numbers.Select(number => Read(number, groups.ClientOf(number, plan), cancellationToken)))
            .ConfigureAwait(false);
        if (cancellationToken.IsCancellationRequested)
            return new() { Outcome = SmrOutcome.Unknown, Unknown = UnknownReason.Canceled, Detail = "The caller stopped waiting." };
        var now = coordinator.System.Scheduler.Now.UtcTicks;
        var open = shards.SelectMany(shard => (shard.Found?.Oldest ?? []).Select(part => new OpenTransaction
        {
            Id = part.Transaction,
            Phase = part.Home is null ? TransactionPhase.Committed : TransactionPhase.Locked,
            AggregateId = part.Id,
            Shard = shard.Number,
            HomeRegion = part.Home?.Region ?? region,
            HomeId = part.Home?.Id ?? part.Id,
            Age = new TimeSpan(Math.Max(0, now - part.Stamp)),
            Steps = part.Steps,
        }));
        return new SmrResult<TransactionReport>
        {
            Value = new TransactionReport
            {
                Open = [.. open.OrderByDescending(static part => part.Age)],
                Locks = shards.Sum(static shard => shard.Found?.Locks ?? 0),
                Commits = shards.Sum(static shard => shard.Found?.Commits ?? 0),
                StaleShards = [.. shards.Where(static shard => shard is (_, not null, true)).Select(static shard => shard.Number)],
                UnreachableShards = [.. shards.Where(static shard => shard.Found is null).Select(static shard => shard.Number)],
            },
        };
    }

    private static async Task<(int Number, ShardTransactions? Found, bool IsStale)> Read(
        int number, SmrClient shard, CancellationToken cancellationToken)
    {
        var query = new GetTransactions();
        var result = await shard.Query<ShardTransactions>(query, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        if (result.IsDone)
            return (number, result.Value, false);
        result = await shard.Query<ShardTransactions>(query, ReadConsistency.Local, cancellationToken).ConfigureAwait(false);
        return (number, result.Value, true);
    }
}
