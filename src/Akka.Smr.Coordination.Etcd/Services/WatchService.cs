using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Watches;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Watch service.</summary>
internal sealed class WatchService(EtcdServiceContext etcd) : Watch.WatchBase
{
    public override async Task Watch(
        IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        using var stream = new WatchStream(etcd, AuthInterceptor.PrincipalOf(context), responseStream)
        {
            OnDenied = AuditedCall.Of(etcd.Audit, context, null).OnFailed,
        };
        await stream.Run(requestStream, AuthInterceptor.NeedsLeader(context), context.CancellationToken).ConfigureAwait(false);
    }
}
