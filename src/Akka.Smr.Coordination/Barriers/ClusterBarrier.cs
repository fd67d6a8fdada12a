using System.Globalization;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Barriers;

/// <summary>
/// A double barrier for a fixed number of parties: no party enters before all have arrived, and none continues before all have left.
/// </summary>
/// <remarks>
/// The barrier is reusable. A party that arrives during a round belongs to the next round, which starts when all parties of the previous
/// round have left. All concurrent users must specify the same number of parties; a caller that specifies a different number gets an
/// <see cref="InvalidOperationException"/>.
/// </remarks>
public sealed class ClusterBarrier
{
    /// <summary>The maximum number of parties. The keys of more parties would not fit in one reply.</summary>
    public const int MostParties = 256;

    private readonly Coordination _coordination;
    private readonly CapacityCheck _capacityCheck;
    private readonly SessionQueue _queue;
    private readonly KeyRange _all;
    private readonly string _parties;

    // The key that stores the highest token admitted so far. It can outlive its round, because later parties have higher tokens.
    private readonly string _open;

    internal ClusterBarrier(Coordination coordination, string name, int parties, SessionQueue queue)
    {
        (_coordination, Name, Parties, _queue) = (coordination, name, parties, queue);
        _capacityCheck = new CapacityCheck($"The barrier {name}", parties);
        _all = KeyRange.Prefix($"{name}.barrier/");
        (_parties, _open) = ($"{name}.barrier/in/", $"{name}.barrier/open");
    }

    /// <summary>The name of the barrier.</summary>
    public string Name { get; }

    /// <summary>The number of parties in a round.</summary>
    public int Parties { get; }

    /// <summary>
    /// Waits until all parties have arrived. Failures and cancellation behave as in <see cref="Locks.ClusterLock.Acquire"/>.
    /// </summary>
    /// <param name="cancellationToken">
    /// Cancels the wait with an <see cref="OperationCanceledException"/>. The party then no longer counts as arrived.
    /// </param>
    /// <exception cref="InvalidOperationException">The barrier is in use with a different number of parties.</exception>
    public async Task<BarrierRound> Enter(CancellationToken cancellationToken = default)
    {
        var last = 0L;
        var acquireOptions = new AcquireOptions
        {
            Value = _capacityCheck.Value,
            BlockingKind = null,
            AcquireResource = async (queueEntry, ended) => (last = await WaitForAll(queueEntry, ended).ConfigureAwait(false)) > 0,
        };
        var queueEntry = await _queue.Enter(acquireOptions, cancellationToken).ConfigureAwait(false);
        return new BarrierRound(queueEntry, left => WaitUntilEmpty(last, left));
    }

    /// <returns>The highest token admitted in this party's round, or 0 if its queue entry was lost.</returns>
    private async Task<long> WaitForAll(WaitQueueEntry queueEntry, CancellationToken cancellationToken)
    {
        for (; ; )
        {
            // Reads two rounds: the parties that have not left yet, and the next round.
            var view = await Read(2 * Parties, [KeyOperation.Get(queueEntry.Key)], cancellationToken).ConfigureAwait(false);
            var present = view.Read[0].Entries;
            var open = view.Read[1].Entries is [var entry] ? entry : null;
            var last = open is null
                ? 0
                : long.TryParse(open.Text, CultureInfo.InvariantCulture, out var upTo) ? upTo : throw ForeignKeyError(open);
            if (!view.Read[2].Entries.Any(queueEntry.Matches))
                return 0;
            if (queueEntry.Token <= last)
                return last;
            if (present.FirstOrDefault(party => party.CreateRevision < queueEntry.Token && !Participant.Is(party)) is { } foreign)
                throw ForeignKeyError(foreign);
            if (present[0].CreateRevision < queueEntry.Token)
                _capacityCheck.Verify(present[0]);

            // The last party of a round admits the whole round. A party with another count is about to fail, so it does not count.
            if (present.Count >= Parties && present[0].CreateRevision > last && queueEntry.Matches(present[Parties - 1])
                && present.Take(Parties).All(_capacityCheck.Matches))
                await Open(queueEntry, present.Take(Parties), open?.ModRevision ?? 0, cancellationToken).ConfigureAwait(false);
            await _coordination.RetryingKeys.WaitForChange(_all, view.Revision, null, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Admits the round if all of its parties are still present. Otherwise a key has changed, and all parties read the state again.
    /// </summary>
    private Task<TransactionResult> Open(WaitQueueEntry queueEntry, IEnumerable<KeyEntry> round, long openedAt,
        CancellationToken cancellationToken) => _coordination.RetryingKeys.Retry(
        () => queueEntry.Transact(
            [KeyCondition.ModifiedAt(_open, openedAt), .. round.Select(entry => KeyCondition.CreatedAt(entry.Key, entry.CreateRevision))],
            [KeyOperation.Put(_open, queueEntry.Token.ToString(CultureInfo.InvariantCulture))],
            [],
            cancellationToken),
        cancellationToken);

    private async Task WaitUntilEmpty(long last, CancellationToken cancellationToken)
    {
        while (await Read(1, [], cancellationToken).ConfigureAwait(false) is var view && view.Read[0].Entries is [var first]
            && first.CreateRevision <= last)
        {
            if (!Participant.Is(first))
                throw ForeignKeyError(first);
            await _coordination.RetryingKeys.WaitForChange(_all, view.Revision, null, cancellationToken).ConfigureAwait(false);
        }
    }

    private InvalidOperationException ForeignKeyError(KeyEntry entry) => new(
        $"The barrier {Name} cannot be used: the key \"{entry.Key}\" is under its prefix \"{_all.Key}\" but was not written by it. " +
        "Delete the key, or give the barrier another name.");

    /// <summary>Reads the earliest parties, the highest admitted token and any additional keys, all at one revision.</summary>
    private Task<TransactionResult> Read(int limit, KeyOperation[] others, CancellationToken cancellationToken)
    {
        var (key, end) = KeyBytes.Of(KeyRange.Prefix(_parties));
        var first = new RangeRequest { Key = key, RangeEnd = end, Limit = limit };
        (first.SortTarget, first.SortOrder) = (RangeRequest.Types.SortTarget.Create, RangeRequest.Types.SortOrder.Ascend);
        return _coordination.RetryingKeys.Retry(
            () => _coordination.Keys.Transact([], [KeyOperation.Read(first), KeyOperation.Get(_open), .. others],
                cancellationToken: cancellationToken), cancellationToken);
    }
}
