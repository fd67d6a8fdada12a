using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Clients;
using Akka.Smr.Retries;
using Akka.Smr.Runtime.Names;

namespace Akka.Smr.Aggregates.Regions;

/// <summary>
/// Lists the ids of a region's aggregates, slice by slice. The order depends only on the ids, so an id is also a position, whichever shard
/// serves it later.
/// </summary>
internal sealed class AggregateIds(Smr smr, string region)
{
    /// <summary>Creates the loop that repeats the read of a page; null to throw the first failure.</summary>
    public Func<RetryLoop>? Retries { get; init; }

    /// <summary>Checks the position at once, and reads a page whenever the caller has taken the previous one.</summary>
    public IAsyncEnumerable<string> List(string? after, CancellationToken cancellationToken)
    {
        if (after is not null)
        {
            ArgumentException.ThrowIfNullOrEmpty(after);
            Identifiers.ThrowIfMalformed(after, "aggregate id");
        }

        return ReadFrom(new ListAggregates(after is null ? 0 : Slices.Of(after), after), cancellationToken);
    }

    private static async Task<AggregateIdPage> Read(ShardCalls calls, ListAggregates query)
    {
        for (var startedAt = calls.Clock.Now; ;)
        {
            var result = await calls.Send<AggregateIdPage>(query.Slice, new SmrQuery(query, ReadConsistency.Linearizable))
                .ConfigureAwait(false);

            // A query has no effect, so an unknown outcome would only mislead the caller.
            if (result.Outcome == SmrOutcome.Unknown)
                result = result with { Outcome = SmrOutcome.Rejected, Rejection = SmrRejection.Unavailable };
            var page = result.ValueOrThrow();
            if (!page.IsLocked || page.Next != query)
                return page;
            await calls.Pause(
                startedAt,
                SmrRejection.Unavailable,
                $"The aggregates of the region \"{calls.Region}\" cannot be listed, because a transaction that creates or ends one holds "
                + "its lock. Check that the shard of its home has a majority; RegionClient.GetTransactions names the home.")
                .ConfigureAwait(false);
        }
    }

    private async IAsyncEnumerable<string> ReadFrom(ListAggregates first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var calls = new ShardCalls(smr, region, cancellationToken);
        for (var next = first; next is { } query;)
        {
            var page = await (Retries?.Invoke().Run(() => Read(calls, query), cancellationToken) ?? Read(calls, query))
                .ConfigureAwait(false);
            foreach (var id in page.Ids)
                yield return id;
            next = page.Next;
        }
    }
}
