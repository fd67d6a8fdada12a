using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Aggregates.Routing;
using Akka.Smr.Clients;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>
/// Reports overdue transactions while a restore or a recovery has suspended the shards' timers, which otherwise do that. A lock would block
/// its aggregate until the operator resumes the region. Each member of a shard looks at its own replica.
/// </summary>
internal sealed class SuspendedLockSweep(IActorRef region, RegionSettings settings, Func<int, IActorRef> shardOf)
{
    // By shard, the time at which each of its open parts was first seen.
    private readonly Dictionary<int, Dictionary<(string Id, AttemptId Attempt), TimeSpan>> _seen = [];

    public void StartIfSuspended(RegionPlan plan)
    {
        if (!plan.IsSuspended || plan.IsRecovering)
        {
            _seen.Clear();
            return;
        }

        foreach (var shard in plan.Shards.Where(group => !group.IsUnused && group.Members.Contains(settings.NodeName)))
        {
            var query = new SmrQuery(new GetTransactions(), ReadConsistency.Local);
            shardOf(shard.Number).Submit(query, MessageKind.Query, new ActorCompletion(region, new Sweep(shard.Number)));
        }
    }

    /// <summary>Handles a reply. Returns true if it answers a request from this class.</summary>
    public bool OnReply(RequestCompleted completed, TimeSpan now)
    {
        if (completed is not { About: Sweep { Shard: var shard }, Result.Value: ShardTransactions { Oldest: var open } })
            return completed.About is Sweep;
        var (before, seen) = (_seen.GetValueOrDefault(shard) ?? [], new Dictionary<(string, AttemptId), TimeSpan>());
        foreach (var part in open)
            seen[(part.Id, part.Attempt)] = before.GetValueOrDefault((part.Id, part.Attempt), now);
        _seen[shard] = seen;
        var limit = settings.Transactions.LockTimeout + TransactionRun.ResolveGrace;
        if (open.Where(part => now - seen[(part.Id, part.Attempt)] >= limit).ToList() is [_, ..] overdue)
            region.Tell(new OverdueTransactions(overdue), region);
        return true;
    }

    private sealed record Sweep(int Shard);
}
