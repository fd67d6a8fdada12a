using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.Coordination.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;

namespace Akka.Smr.Coordination.Watches;

/// <summary>Reads what changes in spans of keys, on and on, over any failure: from the node's hub, and by itself while it is behind.</summary>
internal sealed class ChangeReader(StoreClient store, NodeTime time, IActorRef hub)
{
    /// <summary>After nobody could answer.</summary>
    public static readonly TimeSpan LongRest = TimeSpan.FromMilliseconds(100);

    /// <summary>The revision of the store, as soon as somebody can say it. What this node writes after the call has a greater one.</summary>
    public Task<long> Present(CancellationToken cancellationToken) => Retry(() => store.Revision(cancellationToken), cancellationToken);

    /// <summary>
    /// Gives each change once, in order, on pages that begin where the one before has ended. Some have no changes, and say only how far it is. No more than a
    /// page is read before it is asked for. Throws <see cref="RevisionCompactedException"/> if what is next is not kept any more.
    /// </summary>
    /// <param name="watch">For what.</param>
    /// <param name="after">The revision after which it begins.</param>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>.</param>
    public async IAsyncEnumerable<ChangePage> Read(Watch watch, long after, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        try
        {
            // Whoever says where to begin may mean the past, or a revision that is still to come. The hub is for the present.
            for (var (isBehind, isEstablished) = (true, watch.StartsAtPresent); ;)
            {
                var next = isBehind
                    ? ReadPage(watch, after, isEstablished, cancellationToken)
                    : WaitForPage(watch, after, cancellationToken);
                var page = await next.ConfigureAwait(false);
                var isNews = page.UpToRevision > after;
                (after, isBehind) = (page.UpToRevision, page.IsBehind);
                isEstablished |= isNews || !isBehind;
                if (!isNews)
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

    private async Task<T> Retry<T>(Func<Task<T>> query, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await query().ConfigureAwait(false);
            }
            catch (Exception passing) when (passing is SmrRejectedException or SmrUnknownOutcomeException)
            {
                await time.Delay(LongRest, cancellationToken).ConfigureAwait(false);
            }
        }
    }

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
                var read = await Retry(() => store.Query<RangeResponse>(request, cancellationToken: cancellationToken), cancellationToken)
                    .ConfigureAwait(false);

                // The event is shared with other watches, and with a replica on this node.
                complete[i] = new Protos.Event { Type = change.Type, Kv = change.Kv, PrevKv = read.Kvs.FirstOrDefault() };
            }
            catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Compacted)
            {
                compacted = change.Kv.ModRevision;
            }
        }

        return complete;
    }

    // Another watch of the node may have asked for it.
    private static Protos.Event WithoutPrevious(Protos.Event happened) =>
        happened.PrevKv is null ? happened : new Protos.Event { Type = happened.Type, Kv = happened.Kv };

    private Task<ChangePage> WaitForPage(Watch watch, long after, CancellationToken cancellationToken)
    {
        var page = store.Promise<ChangePage>(cancellationToken);
        hub.Tell(new WaitForChanges(watch, after, page), ActorRefs.NoSender);
        return page.Task;
    }

    private async Task<ChangePage> ReadPage(Watch watch, long after, bool isEstablished, CancellationToken cancellationToken)
    {
        var question = new ReadChanges
        {
            AfterRevision = after,
            Spans = { watch.Spans },
            MaxBytes = store.AnswerBytes,
            WithPrevious = watch.WithPrevious,
            Established = isEstablished,
        };
        try
        {
            var (found, index) = await store.Query<Changes>(question, StoreClient.Fresh, cancellationToken).ConfigureAwait(false);
            if (found.CompactRevision > 0)
                throw new RevisionCompactedException(found.CompactRevision);
            if (found.Cut > 0)
                found = await Complete(question, found, index, cancellationToken).ConfigureAwait(false);
            if (found.Header.Revision >= after)
                return new ChangePage(found.Events, found.UpToRevision, found.UpToRevision < found.Header.Revision);

            // This replica has not come so far, or the revision is still to come.
            await store.WaitForNews(index, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception passing) when (passing is SmrRejectedException or SmrUnknownOutcomeException)
        {
            await time.Delay(LongRest, cancellationToken).ConfigureAwait(false);
        }

        return new ChangePage([], after, IsBehind: true);
    }

    /// <summary>Reads the rest of a revision that has more changes than fit an answer.</summary>
    private async Task<Changes> Complete(ReadChanges question, Changes found, long index, CancellationToken cancellationToken)
    {
        var events = found.Events.ToList();
        while (found.Cut > 0)
        {
            question.Skip = found.Cut;
            (found, index) = await store.Query<Changes>(question, ReadBound.AtLeast(index), cancellationToken).ConfigureAwait(false);
            if (found.CompactRevision > 0)
                throw new RevisionCompactedException(found.CompactRevision);
            events.AddRange(found.Events);
        }

        found.Events.Clear();
        found.Events.AddRange(events);
        return found;
    }
}
