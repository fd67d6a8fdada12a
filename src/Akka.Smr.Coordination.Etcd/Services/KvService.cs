using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's KV service. It validates requests, passes them to the store and completes the response headers.</summary>
[BindServiceMethod(typeof(KvBinder), nameof(KvBinder.Bind))]
internal sealed class KvService(EtcdServiceContext etcd) : KV.KVBase
{
    private static readonly TimeSpan SendTimeout = TimeSpan.FromSeconds(30);

    // A page can be one value of the largest size.
    private readonly ReplyMemory _replies =
        new(etcd.Settings.MaxReplyMemory, Math.Max(etcd.Store.PageBytes, etcd.Settings.MaxRequestBytes), SendTimeout);

    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await Run(request, static (keys, range) => keys.Range(range), context).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await Run(request, static (keys, put) => keys.Put(put), context).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await Run(request, static (keys, deletion) => keys.Delete(deletion), context).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<TxnResponse> Txn(TxnRequest request, ServerCallContext context)
    {
        Requests.Check(request, etcd.Settings.MaxOperations);

        // With such a transaction, etcd's client libraries join the queue of a lock or an election. The wait comes first, because a
        // client that gives up here would leave its key in the queue.
        if (request is { Compare.Count: > 0, Success: [{ RequestPut: { Lease: not 0 } put }, ..] }
            && Participant.Is(new KeyValue { Key = put.Key, Lease = put.Lease }))
            await etcd.Store.WaitOutLostHolders(put.Lease, context.CancellationToken).ConfigureAwait(false);
        var answer = await Run(request, static (keys, transaction) => keys.Transact(transaction), context).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        var answer = await etcd.Store.Execute<CompactionResponse>(request, context.CancellationToken).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    private async Task<TResponse> Run<TRequest, TResponse>(
        TRequest request, Func<KeyRequests, TRequest, Task<TResponse>> call, ServerCallContext context)
    {
        var reply = new ReplyShare(_replies, context.GetHttpContext());
        var answer = await call(etcd.Store.Keys(reply, context.CancellationToken), request).ConfigureAwait(false);
        reply.StartSending();
        return answer;
    }
}
