using System.Globalization;
using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Queues;

/// <summary>
/// A queue of work. Items are given out by priority, and in the order in which they were added. One that was taken is hidden while its taker lives; it is
/// gone when the taker has completed it, and back in its place when the taker gives it back or dies.
/// </summary>
/// <remarks>
/// Nothing is lost, and no two do the same at once that are alive and mind <see cref="QueueItem.Lost"/>. An item whose taker has died may have been done in
/// part, or wholly: what it does must bear to be done again. It is for work that is worth some writes to a majority of disks, not for messages.
/// </remarks>
public sealed class ClusterQueue
{
    private readonly Coordination _coordination;
    private readonly SessionQueue _takers;
    private readonly string _waiting;
    private readonly string _taken;

    // Takers stand in a line, and only the first takes: a new item wakes only that one, and nobody fights for it.
    // TryTake may overtake if it leaves an item for each predecessor. The key under taken/ makes the claim exclusive.
    internal ClusterQueue(Coordination coordination, string name, SessionQueue takers)
    {
        (_coordination, Name, _takers) = (coordination, name, takers);
        (_waiting, _taken) = ($"{name}.queue/waiting/", $"{name}.queue/taken/");
    }

    /// <summary>The highest number of a priority, which is given out last.</summary>
    public const int LastPriority = 9;

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Adds an item.</summary>
    /// <param name="value">What is to be done, as UTF-8.</param>
    /// <param name="priority">From 0, given out first, to <see cref="LastPriority"/>.</param>
    /// <param name="cancellationToken">Ends the waiting, not the adding.</param>
    /// <exception cref="SmrUnknownOutcomeException">Nobody here knows whether it was added: added again, it may be there twice.</exception>
    public Task Add(string value, int priority = 5, CancellationToken cancellationToken = default) => Add(Encoding.UTF8.GetBytes(value), priority, cancellationToken);

    /// <summary>Adds an item.</summary>
    /// <param name="value">What is to be done.</param>
    /// <param name="priority">From 0, given out first, to <see cref="LastPriority"/>.</param>
    /// <param name="cancellationToken">Ends the waiting, not the adding.</param>
    /// <exception cref="SmrUnknownOutcomeException">Nobody here knows whether it was added: added again, it may be there twice.</exception>
    public Task Add(ReadOnlyMemory<byte> value, int priority = 5, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(priority);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(priority, LastPriority);
        return _coordination.Keys.PutNext(string.Create(CultureInfo.InvariantCulture, $"{_waiting}{priority}/"), value, cancellationToken: cancellationToken);
    }

    /// <summary>
    /// Takes the first item that nobody has, or waits for one, in the order in which all have come. Fails and is cancelled as <see cref="Locks.ClusterLock.Acquire"/>.
    /// </summary>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>: nothing is taken then.</param>
    public async Task<QueueItem> Take(CancellationToken cancellationToken = default)
    {
        KeyEntry? item = null;
        var intent = new AcquireOptions { Purpose = async (place, ended) => (item = await Take(place, waits: true, ended).ConfigureAwait(false)) is not null };
        var place = await _takers.Enter(intent, cancellationToken).ConfigureAwait(false);
        return new QueueItem(Name, item!, place);
    }

    /// <summary>Takes a free item without waiting. Returns null if there is none, or if earlier callers need all free items.</summary>
    /// <param name="cancellationToken">Ends it by an <see cref="OperationCanceledException"/>: nothing is taken then.</param>
    public async Task<QueueItem?> TryTake(CancellationToken cancellationToken = default)
    {
        KeyEntry? item = null;
        var intent = new AcquireOptions
        {
            MayOvertake = true,
            Purpose = async (place, ended) => (item = await Take(place, waits: false, ended).ConfigureAwait(false)) is not null,
        };
        return await _takers.TryEnter(intent, cancellationToken).ConfigureAwait(false) is { } place ? new QueueItem(Name, item!, place) : null;
    }

    /// <summary>How many items are not completed, those included that somebody has taken.</summary>
    /// <param name="cancellationToken">Ends the waiting.</param>
    public async Task<long> Count(CancellationToken cancellationToken = default) =>
        (await _coordination.Keys.List(KeyRange.Prefix(_waiting), new ReadOptions { Limit = 1, KeysOnly = true }, cancellationToken).ConfigureAwait(false)).Count;

    /// <returns>The item that was taken; null if there is none, or the place is lost.</returns>
    private async Task<KeyEntry?> Take(WaitQueueEntry place, bool waits, CancellationToken cancellationToken)
    {
        var keys = _coordination.PatientKeys;
        for (var hasCollided = false; ;)
        {
            var taken = await keys.List(KeyRange.Prefix(_taken), new ReadOptions { KeysOnly = true }, cancellationToken).ConfigureAwait(false);
            var predecessors = waits ? 0 : await _takers.CountPredecessors(place, cancellationToken).ConfigureAwait(false);
            var enough = new ReadOptions { Limit = taken.Entries.Count + predecessors + 1, KeysOnly = true };
            var waiting = await keys.List(KeyRange.Prefix(_waiting), enough, cancellationToken).ConfigureAwait(false);
            var hidden = taken.Entries.Select(entry => entry.Key[_taken.Length..]).ToHashSet();
            var free = waiting.Entries.Where(entry => !hidden.Contains(entry.Key[_waiting.Length..])).ToList();
            if (free.Count > predecessors)
            {
                // After a collision, concurrent takers spread over the items by their position in the line.
                if (await Take(place, free[hasCollided ? predecessors : 0].Key, cancellationToken).ConfigureAwait(false) is { } item)
                    return item;
                if (!await keys.Insist(() => place.IsThere(cancellationToken), cancellationToken).ConfigureAwait(false))
                    return null;
                hasCollided = true;
            }
            else if (waits)
            {
                await keys.NextChange(KeyRange.Prefix($"{Name}.queue/"), taken.Revision, null, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                return null;
            }
        }
    }

    private async Task<KeyEntry?> Take(WaitQueueEntry place, string key, CancellationToken cancellationToken)
    {
        var item = await _coordination.PatientKeys.Insist(
            () => _coordination.Keys.Get(key, cancellationToken: cancellationToken), cancellationToken).ConfigureAwait(false);
        var isTaken = await _coordination.PatientKeys.Insist(
            () => place.Move(_taken + key[_waiting.Length..], default, [KeyCondition.Exists(key)], cancellationToken), cancellationToken).ConfigureAwait(false);
        return isTaken ? item : null;
    }
}
