using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.WaitQueues;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Lock service, for clients that do not implement locks themselves.</summary>
internal sealed class LockService(EtcdServiceContext etcd) : Protos.Lock.LockBase
{
    public override async Task<LockResponse> Lock(LockRequest request, ServerCallContext context)
    {
        var entry = await QueueWaiter.Wait(etcd, new LeaseQueue(etcd.Store, request.Name), request.Lease, ByteString.Empty, context)
            .ConfigureAwait(false)
            ?? throw new RpcException(new Status(StatusCode.Unknown, "mutex: session is expired"));
        return new LockResponse { Header = await etcd.HeaderNow(context.CancellationToken).ConfigureAwait(false), Key = entry.Key };
    }

    public override async Task<UnlockResponse> Unlock(UnlockRequest request, ServerCallContext context)
    {
        var deletion = new DeleteRangeRequest { Key = request.Key };
        Requests.Check(deletion);
        var deleted = await etcd.Store.Execute<DeleteRangeResponse>(deletion, context.CancellationToken).ConfigureAwait(false);
        return new UnlockResponse { Header = await etcd.Members.CompleteHeader(deleted.Header).ConfigureAwait(false) };
    }
}
