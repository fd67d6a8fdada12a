using Akka.Smr.Coordination.Etcd.Auth;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.Watches;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's watches.</summary>
internal sealed class WatchService(Front front) : Watch.WatchBase
{
    public override async Task Watch(IAsyncStreamReader<WatchRequest> requestStream, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        using var stream = new WatchStream(front, responseStream);
        await stream.Run(requestStream, Gate.NeedsLeader(context), context.CancellationToken).ConfigureAwait(false);
    }
}
