using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Clients;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Watches;

/// <summary>
/// Streams the changes in key spans, across node and network failures. It reads from the node's watch hub, or directly from the store while
/// the watch lags.
/// </summary>
internal sealed class ChangeReader(StoreClient store, IActorRef hub)
{
    /// <summary>The delay after a query that no replica could answer.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the delay after a rejection. A site that is not the primary stays so until the operator acts.</summary>
    public static TimeSpan DelayAfter(SmrRejection? rejection) => rejection == SmrRejection.NotPrimary ? 10 * RetryDelay : RetryDelay;

    /// <summary>
    /// Reads the store's current revision, retrying until a replica answers. Writes by this node after the call get a greater revision.
    /// </summary>
    public Task<long> CurrentRevision(CancellationToken cancellationToken) =>
        Retry(() => store.Revision(cancellationToken), cancellationToken);

    /// <summary>
    /// Yields each change exactly once and in order, in consecutive pages. A page without changes only reports progress. At most one page
    /// is read ahead. Throws <see cref="RevisionCompactedException"/> if the next change is no longer retained.
    /// </summary>
    /// <param name="watch">The watch to read for.</param>
    /// <param name="after">The revision after which to start.</param>
    /// <param name="cancellationToken">Ends the stream with an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ChangePage> Read(Watch watch, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            // The start revision may be in the past or in the future, and the hub serves only recent changes. So read directly first.
            for (var (isBehind, isEstablished) = (true, watch.StartsAtPresent); ;)
            {
                var next = isBehind
                    ? ReadPage(watch, after, isEstablished, cancellationToken)
                    : WaitForPage(watch, after, cancellationToken);
                var page = await next.ConfigureAwait(false);
                var hasProgress = page.UpToRevision > after;
                (after, isBehind) = (page.UpToRevision, page.IsBehind);
                isEstablished |= hasProgress || !isBehind;
                if (!hasProgress)
                    continue;
                yield return page with
                {
                    Events = watch.WithPrevious
                        ? await WithPrevious(page.Events, cancellationToken).ConfigureAwait(false)
                        : [.. page.Events.Select(WithoutPrevious)],
                };
            }
        }
        finally
        {
            hub.Tell(new EndWatch(watch), ActorRefs.NoSender);
        }
    }

    // A watch outlasts every failure of its group.
    private static bool IsWorthRetrying(Exception failure) => failure is SmrRejectedException or SmrUnknownOutcomeException;

    /// <summary>Repeats a query until a replica answers.</summary>
    public Task<T> Retry<T>(Func<Task<T>> query, CancellationToken cancellationToken) =>
        new RetryLoop(DelayBeforeRetry) { AlsoAfter = IsWorthRetrying }.Run(query, cancellationToken);

    private Task DelayBeforeRetry(Exception failure, CancellationToken cancellationToken) =>
        store.Delay(DelayAfter((failure as SmrRejectedException)?.Reason), cancellationToken);

    /// <summary>Fetches the previous entries that did not fit into one reply with their event. Compacted entries stay missing.</summary>
    private async Task<IReadOnlyList<Protos.Event>> WithPrevious(IReadOnlyList<Protos.Event> events, CancellationToken cancellationToken)
    {
        var complete = events.ToList();
        var compacted = 0L;
        for (var i = 0; i < complete.Count; i++)
        {
            var change = complete[i];
            if (!Watch.LacksPrevious(change) || change.Kv.ModRevision <= compacted)
                continue;
            try
            {
                var request = new RangeRequest { Key = change.Kv.Key, Revision = change.Kv.ModRevision - 1 };
                var read = await Retry(
                    () => store.Query<RangeResponse>(request, store.WatchConsistency, cancellationToken), cancellationToken)
                    .ConfigureAwait(false);

                // The event is shared with other watches, and with a replica on this node.
                complete[i] = new Protos.Event { Type = change.Type, Kv = change.Kv, PrevKv = read.Kvs.FirstOrDefault() };
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
            {
                compacted = change.Kv.ModRevision;
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.FutureRevision)
            {
                // At a standby, the answer has come from a replica that has not applied the reported change yet.
                await store.Delay(RetryDelay, cancellationToken).ConfigureAwait(false);
                i--;
            }
        }

        return complete;
    }

    // Strip previous values, which another watch on this node may have requested.
    private static Protos.Event WithoutPrevious(Protos.Event change) =>
        change.PrevKv is null ? change : new Protos.Event { Type = change.Type, Kv = change.Kv };

    private Task<ChangePage> WaitForPage(Watch watch, long after, CancellationToken cancellationToken)
    {
        var page = store.Promise<ChangePage>(cancellationToken);
        hub.Tell(new WaitForChanges(watch, after, page), ActorRefs.NoSender);
        return page.Task;
    }

    private async Task<ChangePage> ReadPage(Watch watch, long after, bool isEstablished, CancellationToken cancellationToken)
    {
        var query = new ReadChanges
        {
            AfterRevision = after,
            Spans = { watch.Spans },
            MaxBytes = store.MaxReplyBytes,
            WithPrevious = watch.WithPrevious,
            Established = isEstablished,
        };
        try
        {
            var (found, index) = await store.Query<Changes>(query, store.Fresh, cancellationToken).ConfigureAwait(false);
            if (found.CompactRevision > 0)
                throw new RevisionCompactedException(found.CompactRevision);
            if (found.Cut > 0)
                found = await Complete(query, found, index, cancellationToken).ConfigureAwait(false);
            store.AccessChanges.Observe(found.AccessRevision);
            if (found.Header.Revision >= after)
                return new ChangePage(found.Events, found.UpToRevision, found.UpToRevision < found.Header.Revision);

            // This replica lags, or the revision does not exist yet.
            await store.Group.WaitForIndexAfter(index, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsWorthRetrying(failure))
        {
            await DelayBeforeRetry(failure, cancellationToken).ConfigureAwait(false);
        }

        return new ChangePage([], after, IsBehind: true);
    }

    /// <summary>Reads the rest of a revision whose changes do not fit in one reply.</summary>
    private async Task<Changes> Complete(ReadChanges query, Changes found, long index, CancellationToken cancellationToken)
    {
        var events = found.Events.ToList();
        while (found.Cut > 0)
        {
            query.Skip = found.Cut;
            (found, index) = await store.Query<Changes>(query, ReadBound.AtLeast(index), cancellationToken).ConfigureAwait(false);
            if (found.CompactRevision > 0)
                throw new RevisionCompactedException(found.CompactRevision);
            events.AddRange(found.Events);
        }

        found.Events.Clear();
        found.Events.AddRange(events);
        return found;
    }
}
