using Akka.Actor;
using Akka.Smr.Aggregates.Placement;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Protocol.Keys;
using Akka.Smr.Aggregates.Protocol.Stamps;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Backups;

namespace Akka.Smr.Aggregates.Regions.Purging;

/// <summary>
/// Selects the requests that wait on a node until its <see cref="StartComparison"/> has ended: those that could reach a purged aggregate
/// whose purge the plan does not know. Immutable.
/// </summary>
internal sealed class PurgedIdHold : INoSerializationVerificationNeeded
{
    // The newest recorded stamp of each id; null while the records are unknown.
    private readonly Dictionary<string, long>? _stamps;

    public PurgedIdHold(IReadOnlyList<RecordedErasure>? recorded)
    {
        _stamps = recorded?.GroupBy(static one => one.Id, static one => one.Stamp)
            .ToDictionary(static id => id.Key, static id => id.Max(), StringComparer.Ordinal);
        Newest = _stamps is null ? long.MaxValue : _stamps.Values.DefaultIfEmpty().Max();
    }

    public static PurgedIdHold None { get; } = new([]);

    /// <summary>Applies while the records are being read.</summary>
    public static PurgedIdHold AllIds { get; } = new(null);

    /// <summary>The greatest recorded stamp; zero for none.</summary>
    public long Newest { get; }

    /// <summary>The cause and the remedies, if the ids wait for an operator.</summary>
    public string? Reason { get; init; }

    public string Describe(string region) => Reason
        ?? $"The region \"{region}\" first checks whether purged aggregates have come back with older storage, and erases them again. "
        + "That needs all its shards. The node's log has any other obstacle.";

    /// <summary>Takes a request as a region's actor routes it, or as a shard gets it.</summary>
    public bool Holds(object request, RegionPlan plan) => Newest > plan.PurgedUpTo && Concerns(request, plan.PurgedUpTo);

    private bool Concerns(object request, long purgedUpTo) => ProxyApi.Unwrap(request) switch
    {
        SmrCommand command => Concerns(command.Message, purgedUpTo),
        SmrQuery query => Concerns(query.Message, purgedUpTo),
        SmrBoundedQuery query => Concerns(query.Message, purgedUpTo),
        AggregateMessage message => message.Message is not EraseAggregate { IsRepeated: true } && Has(message.Id, purgedUpTo),
        AggregateCommand command => command.Message is not EraseAggregate { IsRepeated: true } && Has(command.Id, purgedUpTo),
        AggregateQuery query => Has(query.Id, purgedUpTo),
        LockedAggregateQuery query => Has(query.Id, purgedUpTo),
        FindKey query => Has(query.Id, purgedUpTo),
        StepsMessage steps => HasAny(steps.Participants.Select(static participant => participant.Id), purgedUpTo),
        ReadAtStamp query => HasAny(query.Reads.Select(static read => read.Id), purgedUpTo),
        var other => other is ScanAtStamp || other == RequestHold.EventRead,
    };

    private bool HasAny(IEnumerable<string> ids, long purgedUpTo) => ids.Any(id => Has(id, purgedUpTo));

    private bool Has(string id, long purgedUpTo) => _stamps is null || _stamps.GetValueOrDefault(id) > purgedUpTo;
}
