using System.Runtime.CompilerServices;
using Akka.Smr.Aggregates.Model;
using Akka.Smr.Aggregates.Protocol;
using Akka.Smr.Aggregates.Regions.Stamps;
using Akka.Smr.Aggregates.Shards.Disk;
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
    private static readonly Comparer<byte[]> KeyOrder =
        Comparer<byte[]>.Create(static (one, other) => one.AsSpan().SequenceCompareTo(other));

    /// <summary>Creates the loop that repeats the read of a page; null to throw the first failure.</summary>
    public Func<RetryLoop>? Retries { get; init; }

    /// <summary>Checks the position at once, and reads a page whenever the caller has taken the previous one.</summary>
    public IAsyncEnumerable<string> List(string? after, CancellationToken cancellationToken) =>
        ReadFrom(FirstQuery(after), cancellationToken);

    /// <summary>Like <see cref="List"/>, for all ids with data to erase. It reads them before it returns the first.</summary>
    public IAsyncEnumerable<string> ListWithEnded(string? after, CancellationToken cancellationToken) =>
        ReadWithEnded(FirstQuery(after) with { IncludesWork = true }, cancellationToken);

    private static ListAggregates FirstQuery(string? after)
    {
        if (after is null)
            return new ListAggregates(0, null);
        ArgumentException.ThrowIfNullOrEmpty(after);
        Identifiers.ThrowIfMalformed(after, "aggregate id");
        return new ListAggregates(Slices.Of(after), after);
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
            if (page.Next is { } next)
                page = page with { Next = next with { IncludesWork = query.IncludesWork } };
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

    private async IAsyncEnumerable<string> ReadWithEnded(ListAggregates first, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The records come first, so an aggregate that ends meanwhile has its last event in a feed before that is read.
        var ids = await ReadFrom(first, cancellationToken).ToHashSetAsync(StringComparer.Ordinal, cancellationToken).ConfigureAwait(false);
        await RetainedIds.AddTo(ids, smr, region, cancellationToken).ConfigureAwait(false);
        var bySlice = ids.ToLookup(static id => Slices.Of(id));
        var after = first.After is null ? [] : ShardTable.SortKeyOf(first.After);
        var rest = bySlice[first.Slice].Where(id => KeyOrder.Compare(ShardTable.SortKeyOf(id), after) > 0);
        for (var slice = first.Slice; slice < Slices.Count; slice++)
        {
            foreach (var id in (slice == first.Slice ? rest : bySlice[slice]).OrderBy(ShardTable.SortKeyOf, KeyOrder))
            {
                cancellationToken.ThrowIfCancellationRequested();
                yield return id;
            }
        }
    }
}
