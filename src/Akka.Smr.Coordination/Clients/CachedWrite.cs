using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Writes what somebody has in his cache: has it recalled, waits until nobody has it any more, and writes again.</summary>
internal static class CachedWrite
{
    // A cache whose client lives and yet does not return it is broken. Sessions of caches die much sooner.
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    // The store remembers for five seconds that somebody wants to write.
    private static readonly TimeSpan RecallAgainAfter = TimeSpan.FromSeconds(3);

    /// <summary>Does it, and tells the promise.</summary>
    /// <param name="store">The store.</param>
    /// <param name="time">The node's time.</param>
    /// <param name="command">What the store has refused to do.</param>
    /// <param name="write">Has it done, and fails as long as it is cached.</param>
    /// <param name="refusal">What the store has said.</param>
    /// <param name="promise">Who waits.</param>
    public static async Task Do<T>(StoreClient store, NodeTime time, IMessage command, Func<Task<T>> write, Exception refusal, Promise<T> promise)
    {
        var spans = WrittenBy(command).ToList();
        var giveUpAt = time.Now + Longest;
        try
        {
            while (time.Now < giveUpAt && !promise.Task.IsCompleted)
            {
                await Recall(store, time, spans, giveUpAt).ConfigureAwait(false);
                try
                {
                    promise.Keep(await write().ConfigureAwait(false));
                    return;
                }
                catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Cached)
                {
                    refusal = refused;
                }
            }

            promise.Break(refusal);
        }
        catch (Exception failure)
        {
            promise.Break(failure);
        }
    }

    /// <summary>Where a command writes.</summary>
    public static IEnumerable<KeySpan> WrittenBy(IMessage? command) => command switch
    {
        PutRequest put => [new KeySpan { Key = put.Key }],
        DeleteRangeRequest deletion => [new KeySpan { Key = deletion.Key, RangeEnd = deletion.RangeEnd }],
        PutNext next => [new KeySpan { Key = next.Prefix.IsEmpty ? KeyBytes.Zero : next.Prefix, RangeEnd = KeyBytes.EndOf(next.Prefix) }],
        TxnRequest transaction => transaction.Success.Concat(transaction.Failure)
            .SelectMany(operation => WrittenBy(operation.RequestPut ?? operation.RequestDeleteRange ?? (IMessage?)operation.RequestTxn)),
        _ => [],
    };

    private static async Task Recall(StoreClient store, NodeTime time, List<KeySpan> spans, TimeSpan giveUpAt)
    {
        while (time.Now < giveUpAt)
        {
            var recalledAt = time.Now;
            var holders = await store.Execute<CacheHolders>(new RecallCache { Spans = { spans } }).ConfigureAwait(false);
            var index = 0L;
            while (holders.Sessions.Count > 0 && time.Now - recalledAt < RecallAgainAfter)
            {
                await store.WaitForNews(index, CancellationToken.None).ConfigureAwait(false);
                (holders, index) = await store.Query<CacheHolders>(new GetCacheHolders { Spans = { spans } }, StoreClient.Fresh).ConfigureAwait(false);
            }

            if (holders.Sessions.Count == 0)
                return;
        }
    }
}
