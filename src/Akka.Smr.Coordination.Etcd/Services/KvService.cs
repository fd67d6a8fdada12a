using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's KV service. It validates requests, passes them to the store and completes the response headers.</summary>
[BindServiceMethod(typeof(KvBinder), nameof(KvBinder.Bind))]
internal sealed class KvService(EtcdServiceContext etcd) : KV.KVBase
{
    public override async Task<RangeResponse> Range(RangeRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await etcd.Store.Range(request, context.CancellationToken).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<PutResponse> Put(PutRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await etcd.Store.Put(request, context.CancellationToken).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<DeleteRangeResponse> DeleteRange(DeleteRangeRequest request, ServerCallContext context)
    {
        Requests.Check(request);
        var answer = await etcd.Store.Delete(request, context.CancellationToken).ConfigureAwait(false);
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
        var answer = await etcd.Store.Transact(request, Requests.IsSerializable(request), context.CancellationToken).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    public override async Task<CompactionResponse> Compact(CompactionRequest request, ServerCallContext context)
    {
        var answer = await Execute<CompactionResponse>(request, context).ConfigureAwait(false);
        answer.Header = await etcd.Members.CompleteHeader(answer.Header).ConfigureAwait(false);
        return answer;
    }

    private Task<T> Execute<T>(IMessage command, ServerCallContext context)
        where T : class, IMessage => etcd.Store.Execute<T>(command, context.CancellationToken);
}
