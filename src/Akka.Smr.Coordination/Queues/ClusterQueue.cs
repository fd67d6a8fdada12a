using System.Globalization;
using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Queues;

/// <summary>
/// A work queue. Items are delivered by priority, and then in the order in which they were added. A taken item is hidden from other
/// consumers. It is removed when its consumer completes it, and returns to its position if the consumer releases it or its session expires.
/// </summary>
/// <remarks>
/// No item is lost, and no two live consumers process the same item concurrently, provided that they observe <see cref="QueueItem.Lost"/>.
/// A consumer that crashed may have processed its item partly or completely, so processing must be idempotent. Each item costs several
/// durable writes on a majority of members: use the queue for work items, not for messaging.
/// </remarks>
public sealed class ClusterQueue
{
    private readonly Coordination _coordination;
    private readonly SessionQueue _consumers;
    private readonly string _waiting;
    private readonly string _taken;

    // Consumers wait in a FIFO queue and only its head takes an item, so a new item wakes one consumer and there is no contention. TryTake
    // may overtake if it leaves an item for each predecessor. The key under taken/ makes the claim exclusive.
    internal ClusterQueue(Coordination coordination, string name, SessionQueue consumers)
    {
        (_coordination, Name, _consumers) = (coordination, name, consumers);
        (_waiting, _taken) = ($"{name}.queue/waiting/", $"{name}.queue/taken/");
    }

    /// <summary>The highest priority number. Items with this priority are delivered last.</summary>
    public const int LastPriority = 9;

    /// <summary>The name of the queue.</summary>
    public string Name { get; }

    /// <summary>Adds an item.</summary>
    /// <param name="value">The item, stored as UTF-8.</param>
    /// <param name="priority">From 0, delivered first, to <see cref="LastPriority"/>.</param>
    /// <param name="cancellationToken">Cancels the wait. The item may still be added.</param>
    /// <exception cref="SmrUnknownOutcomeException">It is unknown whether the item was added. A retry may add a duplicate.</exception>
    public Task Add(string value, int priority = 5, CancellationToken cancellationToken = default) =>
        Add(Encoding.UTF8.GetBytes(value), priority, cancellationToken);

    /// <summary>Adds an item.</summary>
    /// <param name="value">The item.</param>
    /// <param name="priority">From 0, delivered first, to <see cref="LastPriority"/>.</param>
    /// <param name="cancellationToken">Cancels the wait. The item may still be added.</param>
    /// <exception cref="SmrUnknownOutcomeException">It is unknown whether the item was added. A retry may add a duplicate.</exception>
    public Task Add(ReadOnlyMemory<byte> value, int priority = 5, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(priority);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(priority, LastPriority);
        return _coordination.Keys.PutNext(
            string.Create(CultureInfo.InvariantCulture, $"{_waiting}{priority}/"), value, cancellationToken: cancellationToken);
    }

    /// <summary>
    /// Takes the first free item, waiting for one if necessary. Callers are served in FIFO order. Failures and cancellation behave as in
    /// <see cref="Locks.ClusterLock.Acquire"/>.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait with an <see cref="OperationCanceledException"/>. No item is taken.</param>
    public async Task<QueueItem> Take(CancellationToken cancellationToken = default)
    {
        KeyEntry? item = null;
        var acquireOptions =
            new AcquireOptions
            {
                AcquireResource = async (queueEntry, ended) =>
                    (item = await Take(queueEntry, waits: true, ended).ConfigureAwait(false)) is not null
            };
        var queueEntry = await _consumers.Enter(acquireOptions, cancellationToken).ConfigureAwait(false);
        return new QueueItem(Name, item!, queueEntry);
    }

    /// <summary>Takes a free item without waiting. Returns null if there is none, or if earlier callers need all free items.</summary>
    /// <param name="cancellationToken">Cancels the call with an <see cref="OperationCanceledException"/>. No item is taken.</param>
    public async Task<QueueItem?> TryTake(CancellationToken cancellationToken = default)
    {
        KeyEntry? item = null;
        var acquireOptions = new AcquireOptions
        {
            MayOvertake = true,
            AcquireResource = async (queueEntry, ended) =>
                (item = await Take(queueEntry, waits: false, ended).ConfigureAwait(false)) is not null,
        };
        return await _consumers.TryEnter(acquireOptions, cancellationToken).ConfigureAwait(false) is { } queueEntry
            ? new QueueItem(Name, item!, queueEntry)
            : null;
    }

    /// <summary>Returns the number of uncompleted items, including those that are currently taken.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<long> Count(CancellationToken cancellationToken = default) =>
        (await _coordination.Keys.List(KeyRange.Prefix(_waiting), new ReadOptions { Limit = 1, KeysOnly = true }, cancellationToken)
            .ConfigureAwait(false)).Count;

    /// <returns>The item that was taken; null if there is none, or if the caller's queue entry was lost.</returns>
    private async Task<KeyEntry?> Take(WaitQueueEntry queueEntry, bool waits, CancellationToken cancellationToken)
    {
        var keys = _coordination.RetryingKeys;
        for (var hasCollided = false; ;)
        {
            var taken = await keys.List(KeyRange.Prefix(_taken), new ReadOptions { KeysOnly = true }, cancellationToken)
                .ConfigureAwait(false);
            var predecessors = waits ? 0 : await _consumers.CountPredecessors(queueEntry, cancellationToken).ConfigureAwait(false);
            var readOptions = new ReadOptions { Limit = taken.Entries.Count + predecessors + 1, KeysOnly = true };
            var waiting = await keys.List(KeyRange.Prefix(_waiting), readOptions, cancellationToken).ConfigureAwait(false);
            var hidden = taken.Entries.Select(entry => entry.Key[_taken.Length..]).ToHashSet();
            var free = waiting.Entries.Where(entry => !hidden.Contains(entry.Key[_waiting.Length..])).ToList();
            if (free.Count > predecessors)
            {
                // After a collision, concurrent consumers spread over the items by their position in the wait queue.
                if (await Take(queueEntry, free[hasCollided ? predecessors : 0].Key, cancellationToken).ConfigureAwait(false) is { } item)
                    return item;
                if (!await keys.Retry(() => queueEntry.Exists(cancellationToken), cancellationToken).ConfigureAwait(false))
                    return null;
                hasCollided = true;
            }
            else if (waits)
            {
                await keys.WaitForChange(KeyRange.Prefix($"{Name}.queue/"), taken.Revision, null, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                return null;
            }
        }
    }

    private async Task<KeyEntry?> Take(WaitQueueEntry queueEntry, string key, CancellationToken cancellationToken)
    {
        var item = await _coordination.RetryingKeys.Retry(
            () => _coordination.Keys.Get(key, cancellationToken: cancellationToken), cancellationToken).ConfigureAwait(false);
        var isTaken = await _coordination.RetryingKeys.Retry(
            () => queueEntry.Move(_taken + key[_waiting.Length..], default, [KeyCondition.Exists(key)], cancellationToken),
            cancellationToken).ConfigureAwait(false);
        return isTaken ? item : null;
    }
}
