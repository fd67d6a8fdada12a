using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Clients;

/// <summary>Writes keys that a node has cached: recalls them, waits until no cache holds them, and retries the write.</summary>
internal static class CachedWrite
{
    // A cache that keeps its session alive but does not return the keys for this long is faulty. Cache sessions expire much sooner.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(1);

    // The store remembers a pending write for five seconds.
    private static readonly TimeSpan RecallAgainAfter = TimeSpan.FromSeconds(3);

    /// <summary>Runs the write and completes the promise with its outcome.</summary>
    /// <param name="store">The store client.</param>
    /// <param name="time">The node's clock.</param>
    /// <param name="command">The command that the store refused.</param>
    /// <param name="write">Executes the command. Fails while the keys are cached.</param>
    /// <param name="refusal">The store's original refusal.</param>
    /// <param name="promise">The promise that the caller awaits.</param>
    public static async Task Run<T>(
        StoreClient store, NodeTime time, IMessage command, Func<Task<T>> write, Exception refusal, Promise<T> promise)
    {
        var spans = WrittenBy(command).ToList();
        var giveUpAt = time.Now + MaxWait;
        try
        {
            while (time.Now < giveUpAt && !promise.Task.IsCompleted)
            {
                await Recall(store, time, spans, giveUpAt).ConfigureAwait(false);
                try
                {
                    promise.TrySetResult(await write().ConfigureAwait(false));
                    return;
                }
                catch (StoreRefusedException refused) when (refused.Code == StoreRefusedException.Cached)
                {
                    refusal = refused;
                }
            }

            promise.SetException(refusal);
        }
        catch (Exception failure)
        {
            promise.SetException(failure);
        }
    }

    /// <summary>Returns the key spans that a command may write.</summary>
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
                await store.Group.WaitForIndexAfter(index, CancellationToken.None).ConfigureAwait(false);
                (holders, index) = await store.Query<CacheHolders>(new GetCacheHolders { Spans = { spans } }, store.Fresh)
                    .ConfigureAwait(false);
            }

            if (holders.Sessions.Count == 0)
                return;
        }
    }
}
