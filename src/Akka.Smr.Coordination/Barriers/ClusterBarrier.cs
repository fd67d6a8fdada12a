using System.Globalization;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Barriers;

/// <summary>Where a number of parties begin together and end together: nobody is let in before all have come, or goes on before all have left.</summary>
/// <remarks>
/// It may be used again and again: whoever comes while others are in belongs to the next round, which begins when all of the one before have left. All
/// who use it at the same time must agree on how many they are: who comes with another number gets an <see cref="InvalidOperationException"/>.
/// </remarks>
public sealed class ClusterBarrier
{
    /// <summary>More parties than this can't be told of each other in one answer.</summary>
    public const int MostParties = 256;

    private readonly Coordination _coordination;
    private readonly CapacityCheck _agreement;
    private readonly SessionQueue _line;
    private readonly KeyRange _all;
    private readonly string _parties;

    // Up to which token parties were let in. It outlives its round: who comes later has a greater one.
    private readonly string _open;

    internal ClusterBarrier(Coordination coordination, string name, int parties, SessionQueue line)
    {
        (_coordination, Name, Parties, _line) = (coordination, name, parties, line);
        _agreement = new CapacityCheck($"The barrier {name}", parties);
        _all = KeyRange.Prefix($"{name}.barrier/");
        (_parties, _open) = ($"{name}.barrier/in/", $"{name}.barrier/open");
    }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>How many begin together.</summary>
    public int Parties { get; }

    /// <summary>Waits until all have come. Fails and is cancelled as <see cref="Locks.ClusterLock.Acquire"/>.</summary>
    /// <param name="cancellationToken">Ends the waiting by an <see cref="OperationCanceledException"/>: this one has not come then.</param>
    /// <exception cref="InvalidOperationException">Others use it with another number of parties.</exception>
    public async Task<BarrierRound> Enter(CancellationToken cancellationToken = default)
    {
        var last = 0L;
        var intent = new AcquireOptions
        {
            Value = _agreement.Value,
            Rivals = null,
            Purpose = async (place, ended) => (last = await WaitForAll(place, ended).ConfigureAwait(false)) > 0,
        };
        var place = await _line.Enter(intent, cancellationToken).ConfigureAwait(false);
        return new BarrierRound(place, left => WaitUntilEmpty(last, left));
    }

    /// <returns>The greatest token of those who were let in with it; 0 if the place is lost.</returns>
    private async Task<long> WaitForAll(WaitQueueEntry place, CancellationToken cancellationToken)
    {
        for (; ; )
        {
            // Those who are still in, and the next round.
            var view = await Read(2 * Parties, [KeyOperation.Get(place.Key)], cancellationToken).ConfigureAwait(false);
            var here = view.Read[0].Entries;
            var open = view.Read[1].Entries is [var entry] ? entry : null;
            var last = open is null ? 0 : long.TryParse(open.Text, CultureInfo.InvariantCulture, out var upTo) ? upTo : throw Foreign(open);
            if (!view.Read[2].Entries.Any(place.IsAt))
                return 0;
            if (place.Token <= last)
                return last;
            if (here.FirstOrDefault(party => party.CreateRevision < place.Token && !Participant.Is(party)) is { } foreign)
                throw Foreign(foreign);
            if (here[0].CreateRevision < place.Token)
                _agreement.Verify(here[0]);

            // The last of those who belong to the round lets all of them in.
            if (here.Count >= Parties && here[0].CreateRevision > last && place.IsAt(here[Parties - 1]))
                await Open(place, here.Take(Parties), open?.ModRevision ?? 0, cancellationToken).ConfigureAwait(false);
            await _coordination.PatientKeys.NextChange(_all, view.Revision, null, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Lets them in if they are all there. If not, something has changed, and all look again.</summary>
    private Task<TransactionResult> Open(WaitQueueEntry place, IEnumerable<KeyEntry> round, long openedAt, CancellationToken cancellationToken) => _coordination.PatientKeys.Insist(
        () => place.Transact(
            [KeyCondition.ModifiedAt(_open, openedAt), .. round.Select(entry => KeyCondition.CreatedAt(entry.Key, entry.CreateRevision))],
            [KeyOperation.Put(_open, place.Token.ToString(CultureInfo.InvariantCulture))],
            [],
            cancellationToken),
        cancellationToken);

    private async Task WaitUntilEmpty(long last, CancellationToken cancellationToken)
    {
        while (await Read(1, [], cancellationToken).ConfigureAwait(false) is var view && view.Read[0].Entries is [var first] && first.CreateRevision <= last)
        {
            if (!Participant.Is(first))
                throw Foreign(first);
            await _coordination.PatientKeys.NextChange(_all, view.Revision, null, cancellationToken).ConfigureAwait(false);
        }
    }

    private InvalidOperationException Foreign(KeyEntry entry) => new(
        $"The barrier {Name} cannot be used: the key \"{entry.Key}\" is under its prefix \"{_all.Key}\" but was not written by it. " +
        "Delete the key, or give the barrier another name.");

    /// <summary>Reads at one revision who came first, up to where they were let in, and what else is asked for.</summary>
    private Task<TransactionResult> Read(int limit, KeyOperation[] others, CancellationToken cancellationToken)
    {
        var (key, end) = KeyBytes.Of(KeyRange.Prefix(_parties));
        var first = new RangeRequest { Key = key, RangeEnd = end, Limit = limit };
        (first.SortTarget, first.SortOrder) = (RangeRequest.Types.SortTarget.Create, RangeRequest.Types.SortOrder.Ascend);
        return _coordination.PatientKeys.Insist(
            () => _coordination.Keys.Transact([], [KeyOperation.Read(first), KeyOperation.Get(_open), .. others], cancellationToken: cancellationToken), cancellationToken);
    }
}
