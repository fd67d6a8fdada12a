using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>Decides which requests reach the shards while a restored region repeats its erasures.</summary>
internal static class RestoreGate
{
    /// <summary>Returns true for the erasures, for the ends of the locks that they wait for, and for requests without data.</summary>
    public static bool Admits(object request) => ProxyApi.Unwrap(request) switch
    {
        SmrQuery query => Admits(query.Message),
        AggregateMessage { Message: EraseAggregate { IsRepeated: true } } => true,
        var other => other is FinishLock or ResolveAttempt or ForgetCommits or GetHoldings or GetStamp or CloseStamp,
    };

    /// <summary>
    /// Returns true for a request that a shard must refuse meanwhile, because it reads or changes an aggregate, or reads events. Its sender
    /// uses no plan, has one from before the restore, or has sent it before it got the new one.
    /// </summary>
    public static bool IsRefusedByShard(object request) => request switch
    {
        AggregateCommand command => command.Message is not EraseAggregate { IsRepeated: true },
        TransactionMessage => !Admits(request),
        _ => request is AggregateQuery or FindKey or ReadAtStamp or ScanAtStamp || request == RequestHold.EventRead,
    };

    /// <summary>Returns the reason why other requests wait, with the remedies.</summary>
    public static string Describe(string region) =>
        $"The region \"{region}\" was restored, and first erases the aggregates that were purged after its backup. That needs all its "
        + "shards, and ResumeAfterRestore if a transaction with another region has locked such an aggregate. The nodes' logs have any "
        + $"other obstacle. To restore those aggregates instead, set akka.smr.regions.{region}.restore-purged = on.";
}
