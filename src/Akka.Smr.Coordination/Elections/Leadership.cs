using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Locks;
using Akka.Smr.Coordination.WaitQueues;

namespace Akka.Smr.Coordination.Elections;

/// <summary>That this one leads, until it resigns by disposing of this.</summary>
public sealed class Leadership : IAsyncDisposable
{
    private readonly string _election;
    private readonly WaitQueueEntry _place;
    private readonly SemaphoreSlim _oneAtATime = new(1);

    internal Leadership(string election, WaitQueueEntry place) => (_election, _place) = (election, place);

    /// <summary>Greater than that of every leader before, so that a storage can refuse what an earlier one still sends.</summary>
    public long Token => _place.Token;

    /// <summary>
    /// Cancelled when it resigns, and, as long as this process runs, before anybody else can lead because this node was not heard of.
    /// Also cancelled shortly after another writer deletes or overwrites the leader's key.
    /// </summary>
    public CancellationToken Lost => _place.Lost;

    /// <summary>Whether it leads, by the clock of this moment: after a pause of the whole process this knows at once what <see cref="Lost"/> is about to say.</summary>
    public bool IsHeld => _place.IsAlive;

    /// <summary>For transactions of <see cref="KeyStore"/>: they do nothing if this one does not lead any more.</summary>
    public KeyCondition StillHeld => _place.StillHeld;

    /// <summary>Has another value told to all who ask or listen.</summary>
    /// <param name="value">The value.</param>
    /// <param name="cancellationToken">Ends the waiting, not the proclaiming.</param>
    /// <exception cref="NoLongerHeldException">Another one leads, or may soon.</exception>
    public async Task Proclaim(string value, CancellationToken cancellationToken = default)
    {
        await _oneAtATime.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (!await _place.Change(Encoding.UTF8.GetBytes(value), recreates: false, cancellationToken).ConfigureAwait(false))
                throw new NoLongerHeldException($"The leadership of {_election}");
        }
        finally
        {
            _oneAtATime.Release();
        }
    }

    /// <summary>Resigns, after <see cref="Lost"/> is cancelled: the next in line leads.</summary>
    public ValueTask DisposeAsync() => _place.DisposeAsync();
}
