using System.Threading.Channels;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>
/// One client's keep-alive stream. Requests that arrive while a command is in flight are batched into the next command, so a client with
/// thousands of leases adds only a few log entries.
/// </summary>
internal sealed class KeepAliveStream(EtcdServiceContext etcd, Principal? principal, IServerStreamWriter<LeaseKeepAliveResponse> client)
{
    /// <summary>The maximum batch size. Further requests stay in the connection, which applies backpressure to the client.</summary>
    private const int MaxBatchSize = 1024;

    private readonly Channel<long> _waiting = Channel.CreateBounded<long>(
        new BoundedChannelOptions(MaxBatchSize) { SingleReader = true, SingleWriter = true });

    /// <summary>Runs until the client completes its stream, or an exception occurs.</summary>
    public async Task Run(IAsyncStreamReader<LeaseKeepAliveRequest> requests, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, etcd.Stopping);
        var reading = Read(requests, ended.Token);
        try
        {
            await Answer(ended.Token).ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
            await reading.ConfigureAwait(false);
        }
    }

    private async Task Read(IAsyncStreamReader<LeaseKeepAliveRequest> requests, CancellationToken cancellationToken)
    {
        Exception? failure = null;
        try
        {
            while (await requests.MoveNext(cancellationToken).ConfigureAwait(false))
                await _waiting.Writer.WriteAsync(requests.Current.Id, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception broken)
        {
            failure = broken;
        }

        _waiting.Writer.Complete(failure);
    }

    private async Task Answer(CancellationToken cancellationToken)
    {
        var ids = new List<long>();
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            ids.Clear();
            while (ids.Count < MaxBatchSize && _waiting.Reader.TryRead(out var id))
                ids.Add(id);

            var renewal = new KeepAlive { Ids = { ids.Distinct() }, Principal = principal };
            var alive = await etcd.Store.Execute<SessionList>(renewal, cancellationToken).ConfigureAwait(false);
            var header = await etcd.Members.CompleteHeader(alive.Header).ConfigureAwait(false);
            var timesToLive = alive.Sessions_.ToDictionary(static session => session.Id, static session => session.TimeToLiveMs / 1000);
            foreach (var id in ids)
            {
                // The client expects one response per request, in order. gRPC aborts the stream when a write is cancelled.
                var answer = new LeaseKeepAliveResponse { Header = header, Id = id, Ttl = timesToLive.GetValueOrDefault(id) };
                await client.WriteAsync(answer, CancellationToken.None).ConfigureAwait(false);
            }
        }
    }
}
