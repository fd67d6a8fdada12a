using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.WaitQueues;

/// <summary>What locks and elections have in common: standing in line until one's turn comes, and leaving nothing behind if the client goes first.</summary>
internal static class QueueWaiter
{
    // What etcd grants to a client that brings no lease of its own.
    private const long TimeToLiveMs = 60_000;

    /// <summary>Waits until a lease is the first in line.</summary>
    /// <returns>Its place; null if the lease ended while it waited.</returns>
    public static async Task<Place?> Wait(EtcdServiceContext front, LeaseQueue line, long lease, ByteString value, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, front.Stopping);
        if (lease == 0)
            lease = (await front.Store.Execute<SessionList>(new OpenSession { TimeToLiveMs = TimeToLiveMs }, ended.Token).ConfigureAwait(false)).Sessions_[0].Id;

        var (place, hasOtherValue) = await line.Join(lease, value, ended.Token).ConfigureAwait(false);
        try
        {
            if (hasOtherValue)
                await line.Do(place, PutOf(place, value), ended.Token).ConfigureAwait(false);
            return await line.WaitForTurn(place, ended.Token).ConfigureAwait(false) ? place : null;
        }
        catch
        {
            // Whoever went away would otherwise have the others wait until the lease ends.
            await line.Leave(place, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Puts another value where somebody stands.</summary>
    public static RequestOp PutOf(Place place, ByteString value) =>
        new() { RequestPut = new PutRequest { Key = place.Key, Value = value, Lease = place.Lease, IgnoreLease = place.Lease == 0 } };
}
