using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// A FIFO queue of callers that wait for the same resource. Each waits only for its predecessor, so a departure wakes one waiter and
/// replies stay small however long the queue is.
/// </summary>
/// <param name="coordination">The node's coordination service.</param>
/// <param name="prefix">The prefix of all keys. A key with a further slash after it belongs to a queue with a longer name.</param>
/// <param name="options">The session options of the participants.</param>
internal sealed class SessionQueue(Coordination coordination, string prefix, SessionOptions? options)
{
    private WaitQueue Queue => new(coordination, KeyBytes.Of(prefix), includesNested: false);

    /// <summary>
    /// Joins the queue and waits until the resource is acquired. Failures before joining are thrown. After that the wait survives failures,
    /// and the caller rejoins at the end if it loses its entry.
    /// </summary>
    public async Task<WaitQueueEntry> Enter(AcquireOptions intent, CancellationToken cancellationToken)
    {
        var place = await Join(intent, cancellationToken).ConfigureAwait(false);
        while (!await place.Pursue(ended => Wait(place, intent, ended), cancellationToken).ConfigureAwait(false))
            place = await coordination.PatientKeys.Insist(() => Join(intent, cancellationToken), cancellationToken).ConfigureAwait(false);
        return place;
    }

    /// <summary>
    /// Acquires the resource if no predecessor blocks the caller. Otherwise returns null, usually without having written anything.
    /// </summary>
    public async Task<WaitQueueEntry?> TryEnter(AcquireOptions intent, CancellationToken cancellationToken)
    {
        if (!await MayProceed(long.MaxValue, cancellationToken).ConfigureAwait(false))
            return null;
        var place = await Join(intent, cancellationToken).ConfigureAwait(false);
        return await place.Pursue(Try, cancellationToken).ConfigureAwait(false) ? place : null;

        async Task<bool> Try(CancellationToken ended) =>
            await MayProceed(place.Token, ended).ConfigureAwait(false) &&
            (intent.Purpose is null || await intent.Purpose(place, ended).ConfigureAwait(false));

        async Task<bool> MayProceed(long before, CancellationToken ended)
        {
            if ((await Queue.Predecessor(intent.Rivals!, before, ended).ConfigureAwait(false)).Kvs is not [var predecessor])
                return true;
            intent.Verify?.Invoke(KeyEntry.Of(predecessor));
            return intent.MayOvertake;
        }
    }

    /// <summary>Reads the oldest participant. The list has one entry or none.</summary>
    public async Task<KeyList> First(CancellationToken cancellationToken)
    {
        var first = await Queue.First(cancellationToken).ConfigureAwait(false);
        return KeyList.Of(first, first.Header.Revision);
    }

    /// <summary>Counts the participants that precede an entry. Retries transient failures.</summary>
    public Task<int> CountPredecessors(WaitQueueEntry place, CancellationToken cancellationToken) =>
        coordination.PatientKeys.Insist(() => Queue.CountPredecessors(place.Token, cancellationToken), cancellationToken);

    private Task<WaitQueueEntry> Join(AcquireOptions intent, CancellationToken cancellationToken) =>
        WaitQueueEntry.Join(coordination, prefix + intent.Kind, intent.Value, options, cancellationToken);

    /// <returns>False if the queue entry was lost.</returns>
    private async Task<bool> Wait(WaitQueueEntry place, AcquireOptions intent, CancellationToken ended)
    {
        var isTurn = intent.Rivals is null ||
            await Queue.WaitForPredecessors(intent.Rivals, place.Token, intent.Verify, () => place.IsThere(ended), ended)
                .ConfigureAwait(false);
        return isTurn && (intent.Purpose is null || await intent.Purpose(place, ended).ConfigureAwait(false));
    }
}
