using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.WaitQueues;

/// <summary>
/// The waiting logic that locks and elections share: queue until first, and remove the entry if the client disconnects before that.
/// </summary>
internal static class QueueWaiter
{
    // The time to live that etcd grants to a client that supplies no lease.
    private const long TimeToLiveMs = 60_000;

    /// <summary>Waits until a lease is first in the queue.</summary>
    /// <returns>The lease's entry; null if the lease ended during the wait.</returns>
    public static async Task<LeaseQueueEntry?> Wait(
        EtcdServiceContext etcd, LeaseQueue queue, long lease, ByteString value, ServerCallContext context)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, etcd.Stopping);
        if (lease == 0)
            lease = (await etcd.Store.Execute<SessionList>(new OpenSession { TimeToLiveMs = TimeToLiveMs }, ended.Token)
                .ConfigureAwait(false)).Sessions_[0].Id;

        var (entry, hasOtherValue) = await queue.Join(lease, value, ended.Token).ConfigureAwait(false);
        try
        {
            if (hasOtherValue)
                await queue.ExecuteIfQueued(entry, PutOf(entry, value), ended.Token).ConfigureAwait(false);
            var isFirst = false;
            await AuthInterceptor.CheckOf(context)
                .While(async permitted => isFirst = await queue.WaitUntilFirst(entry, permitted).ConfigureAwait(false), ended.Token)
                .ConfigureAwait(false);
            return isFirst ? entry : null;
        }
        catch
        {
            // Otherwise a client that has disconnected would block the others until its lease ends.
            await queue.Leave(entry, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates the operation that changes the value of an entry.</summary>
    public static RequestOp PutOf(LeaseQueueEntry entry, ByteString value) =>
        new() { RequestPut = new PutRequest { Key = entry.Key, Value = value, Lease = entry.Lease, IgnoreLease = entry.Lease == 0 } };
}
