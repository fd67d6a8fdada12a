using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.WaitQueues;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Grpc.Core;
using Change = Akka.Smr.Coordination.Protos.Event;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Election service, for clients that do not implement elections themselves.</summary>
internal sealed class ElectionService(EtcdServiceContext etcd) : Election.ElectionBase
{
    private static readonly Status NotLeader = new(StatusCode.Unknown, "election: not leader");
    private static readonly Status NoLeader = new(StatusCode.Unknown, "election: no leader");
    private static readonly Status NoKey = new(StatusCode.Unknown, "\"leader\" field must be provided");

    public override async Task<CampaignResponse> Campaign(CampaignRequest request, ServerCallContext context)
    {
        var entry = await QueueWaiter.Wait(
            etcd, new LeaseQueue(etcd.Store, request.Name), request.Lease, request.Value, context).ConfigureAwait(false)
            ?? throw new RpcException(NotLeader);
        return new CampaignResponse
        {
            Header = await etcd.HeaderNow(context.CancellationToken).ConfigureAwait(false),
            Leader = new LeaderKey { Name = request.Name, Key = entry.Key, Rev = entry.Revision, Lease = entry.Lease },
        };
    }

    public override async Task<ProclaimResponse> Proclaim(ProclaimRequest request, ServerCallContext context)
    {
        var (queue, entry) = EntryOf(request.Leader);
        var proclaimed = await queue.ExecuteIfQueued(entry, QueueWaiter.PutOf(entry, request.Value), context.CancellationToken)
            .ConfigureAwait(false);
        return proclaimed.Succeeded
            ? new ProclaimResponse { Header = await etcd.Members.CompleteHeader(proclaimed.Header).ConfigureAwait(false) }
            : throw new RpcException(NotLeader);
    }

    public override async Task<LeaderResponse> Leader(LeaderRequest request, ServerCallContext context)
    {
        var first = await new LeaseQueue(etcd.Store, request.Name).First(context.CancellationToken).ConfigureAwait(false);
        return first.Kvs.Count > 0
            ? await CreateResponse(first.Header, first.Kvs[0]).ConfigureAwait(false)
            : throw new RpcException(NoLeader);
    }

    public override async Task Observe(LeaderRequest request, IServerStreamWriter<LeaderResponse> responseStream, ServerCallContext context)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, etcd.Stopping);
        var queue = new LeaseQueue(etcd.Store, request.Name);
        var check = AuthInterceptor.CheckOf(context);
        var sentRevision = 0L;
        while (true)
        {
            try
            {
                await check.While(FollowLeader, ended.Token).ConfigureAwait(false);
            }
            catch (RevisionCompactedException)
            {
                // Continue with the current leader.
            }
        }

        async Task FollowLeader(CancellationToken permitted)
        {
            var first = await queue.First(permitted).ConfigureAwait(false);
            if (first.Kvs is not [var leader])
            {
                await queue.WaitForJoin(first.Header.Revision, permitted).ConfigureAwait(false);
                return;
            }

            if (leader.ModRevision != sentRevision)
                await Send(first.Header, leader).ConfigureAwait(false);
            var changes = queue.Follow(leader.Key, ByteString.Empty, first.Header.Revision, permitted);
            await foreach (var change in changes.ConfigureAwait(false))
            {
                if (change.Type == Change.Types.EventType.Delete || !Participant.Is(change.Kv))
                    return;
                await Send(new ResponseHeader { Revision = change.Kv.ModRevision }, change.Kv).ConfigureAwait(false);
            }
        }

        async Task Send(ResponseHeader header, KeyValue leader)
        {
            await check.Repeat(ended.Token).ConfigureAwait(false);
            sentRevision = leader.ModRevision;
            await responseStream.WriteAsync(await CreateResponse(header, leader).ConfigureAwait(false), CancellationToken.None)
                .ConfigureAwait(false);
        }
    }

    public override async Task<ResignResponse> Resign(ResignRequest request, ServerCallContext context)
    {
        var (queue, entry) = EntryOf(request.Leader);
        var resigned = await queue.Leave(entry, context.CancellationToken).ConfigureAwait(false);
        return new ResignResponse { Header = await etcd.Members.CompleteHeader(resigned.Header).ConfigureAwait(false) };
    }

    private async Task<LeaderResponse> CreateResponse(ResponseHeader header, KeyValue leader) =>
        new() { Header = await etcd.Members.CompleteHeader(header).ConfigureAwait(false), Kv = leader };

    private (LeaseQueue Queue, LeaseQueueEntry Entry) EntryOf(LeaderKey? leader) =>
        leader is null
            ? throw new RpcException(NoKey)
            : (new LeaseQueue(etcd.Store, leader.Name), new LeaseQueueEntry(leader.Key, leader.Rev, leader.Lease));
}
