using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Sessions;

namespace Akka.Smr.Coordination.WaitQueues;

/// <summary>
/// Those who wait for the same, in the order in which they came. Each waits for the one before it, so that whoever goes wakes one, and reads as much as it
/// needs: however long the line is, an answer is small.
/// </summary>
/// <param name="coordination">Where it is kept.</param>
/// <param name="prefix">The beginning of all its keys. What has another slash behind it belongs to a line with a longer name.</param>
/// <param name="options">How long who stands there lives.</param>
internal sealed class SessionQueue(Coordination coordination, string prefix, SessionOptions? options)
{
    private WaitQueue Queue => new(coordination, KeyBytes.Of(prefix), includesNested: false);

    /// <summary>
    /// Stands in the line until it is its turn. What fails before it stands there is thrown; from then on it goes on over any failure, and begins
    /// again at the end if it has lost its place.
    /// </summary>
    public async Task<WaitQueueEntry> Enter(AcquireOptions intent, CancellationToken cancellationToken)
    {
        var place = await Join(intent, cancellationToken).ConfigureAwait(false);
        while (!await place.Pursue(ended => Wait(place, intent, ended), cancellationToken).ConfigureAwait(false))
            place = await coordination.PatientKeys.Insist(() => Join(intent, cancellationToken), cancellationToken).ConfigureAwait(false);
        return place;
    }

    /// <summary>Takes its turn if nobody has to go first; else gives null, and has mostly written nothing.</summary>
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

    /// <summary>Who came first of those who are there: one entry, or none.</summary>
    public async Task<KeyList> First(CancellationToken cancellationToken)
    {
        var first = await Queue.First(cancellationToken).ConfigureAwait(false);
        return KeyList.Of(first, first.Header.Revision);
    }

    /// <summary>Counts the participants that precede a place. Retries transient failures.</summary>
    public Task<int> CountPredecessors(WaitQueueEntry place, CancellationToken cancellationToken) =>
        coordination.PatientKeys.Insist(() => Queue.CountPredecessors(place.Token, cancellationToken), cancellationToken);

    private Task<WaitQueueEntry> Join(AcquireOptions intent, CancellationToken cancellationToken) =>
        WaitQueueEntry.Join(coordination, prefix + intent.Kind, intent.Value, options, cancellationToken);

    /// <returns>False if the place is lost.</returns>
    private async Task<bool> Wait(WaitQueueEntry place, AcquireOptions intent, CancellationToken ended)
    {
        var isTurn = intent.Rivals is null ||
            await Queue.WaitForPredecessors(intent.Rivals, place.Token, intent.Verify, () => place.IsThere(ended), ended)
                .ConfigureAwait(false);
        return isTurn && (intent.Purpose is null || await intent.Purpose(place, ended).ConfigureAwait(false));
    }
}
