using System.Runtime.CompilerServices;
using Akka.Smr.Clients;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Watches;
using Google.Protobuf;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// A key client that retries transient failures, such as a leader election or a broken connection, instead of reporting them.
/// </summary>
internal sealed class RetryingKeyClient(Coordination coordination)
{
    private static readonly TimeSpan MinRetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>Reads keys.</summary>
    public Task<KeyList> List(KeyRange range, ReadOptions? options, CancellationToken cancellationToken) =>
        Retry(() => coordination.Keys.List(range, options, cancellationToken), cancellationToken);

    /// <summary>
    /// Waits for the first matching change after a revision. It also returns if the history is compacted, so the caller must read the state
    /// again.
    /// </summary>
    public async Task WaitForChange(KeyRange range, long afterRevision, Func<KeyChange, bool>? filter, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var change in coordination.Keys.Watch(
                range, new WatchOptions { FromRevision = afterRevision + 1 }, cancellationToken).ConfigureAwait(false))
            {
                if (filter is null || filter(change))
                    return;
            }
        }
        catch (RevisionCompactedException)
        {
        }
    }

    /// <summary>Waits until a key is deleted or fails a condition. Retries transient failures and survives compaction.</summary>
    /// <param name="key">The key.</param>
    /// <param name="afterRevision">A revision at which the condition held.</param>
    /// <param name="holds">The condition. It must not depend on the value.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task WaitWhile(ByteString key, long afterRevision, Func<KeyValue, bool> holds, CancellationToken cancellationToken)
    {
        for (; ; )
        {
            try
            {
                var watch = new Watch([new KeySpan { Key = key }], WithPrevious: false) { StartsAtPresent = true };
                await foreach (var page in coordination.Changes.Read(watch, afterRevision, cancellationToken).ConfigureAwait(false))
                {
                    if (page.Events.Any(change => change.Type == Protos.Event.Types.EventType.Delete || !holds(change.Kv)))
                        return;
                }
            }
            catch (RevisionCompactedException)
            {
                var request = new RangeRequest { Key = key, KeysOnly = true };
                var now = await Retry(
                    () => coordination.Store.Query<RangeResponse>(request, cancellationToken: cancellationToken),
                    cancellationToken).ConfigureAwait(false);
                if (now.Kvs is not [var entry] || !holds(entry))
                    return;
                afterRevision = now.Header.Revision;
            }
        }
    }

    /// <summary>
    /// Yields the result of a read now, and again after each change in a range. A slow consumer skips intermediate states.
    /// </summary>
    public async IAsyncEnumerable<KeyList> Follow(
        KeyRange range, Func<CancellationToken, Task<KeyList>> read, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (; ; )
        {
            var list = await Retry(() => read(cancellationToken), cancellationToken).ConfigureAwait(false);
            yield return list;
            await WaitForChange(range, list.Revision, null, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Retries an idempotent operation until its outcome is known.</summary>
    public Task<T> Retry<T>(Func<Task<T>> action, CancellationToken cancellationToken) =>
        new RetryLoop(DelayBeforeRetry) { AlsoAfter = IsWorthRetrying }.Run(action, cancellationToken);

    /// <summary>
    /// Waits before the next attempt, for at least the delay that the failure requests. Throws <see cref="SmrUnknownOutcomeException"/> if
    /// the actor system terminates.
    /// </summary>
    public Task DelayBeforeRetry(Exception failure, CancellationToken cancellationToken) => coordination.Store.Delay(
        failure is SmrRejectedException { RetryAfter: var wait } && wait > MinRetryDelay ? wait : MinRetryDelay, cancellationToken);

    private static bool IsWorthRetrying(Exception failure) => failure
        is SmrUnknownOutcomeException { Reason: not UnknownReason.UnreadableReply }
        or SmrRejectedException { Reason: SmrRejection.TooManySessions or SmrRejection.StateTooOld };
}
