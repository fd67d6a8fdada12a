using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Lease service. A lease is a session of the store.</summary>
internal sealed class LeaseService(EtcdServiceContext front) : Lease.LeaseBase
{
    /// <summary>
    /// etcd's own limits, in seconds. A smaller value is raised to the minimum, and a value above the maximum is refused.
    /// </summary>
    private const long LeastTimeToLive = 2;
    private const long MostTimeToLive = 9_000_000_000;

    public override async Task<LeaseGrantResponse> LeaseGrant(LeaseGrantRequest request, ServerCallContext context)
    {
        if (request.Ttl > MostTimeToLive)
            throw new RpcException(EtcdError.TimeToLiveTooLarge);
        var opening = new OpenSession { Id = request.Id, TimeToLiveMs = Math.Max(request.Ttl, LeastTimeToLive) * 1000 };
        var opened = await front.Store.Execute<SessionList>(opening, context.CancellationToken).ConfigureAwait(false);
        var session = opened.Sessions_[0];
        return new LeaseGrantResponse
        {
            Header = await front.Members.Complete(opened.Header).ConfigureAwait(false),
            Id = session.Id,
            Ttl = session.TimeToLiveMs / 1000,
        };
    }

    public override async Task<LeaseRevokeResponse> LeaseRevoke(LeaseRevokeRequest request, ServerCallContext context)
    {
        var closed = await front.Store.Execute<SessionList>(new CloseSession { Id = request.Id }, context.CancellationToken).ConfigureAwait(false);
        return new LeaseRevokeResponse { Header = await front.Members.Complete(closed.Header).ConfigureAwait(false) };
    }

    public override Task LeaseKeepAlive(
        IAsyncStreamReader<LeaseKeepAliveRequest> requestStream, IServerStreamWriter<LeaseKeepAliveResponse> responseStream, ServerCallContext context) =>
        new KeepAliveStream(front, responseStream).Run(requestStream, context.CancellationToken);

    public override async Task<LeaseTimeToLiveResponse> LeaseTimeToLive(LeaseTimeToLiveRequest request, ServerCallContext context)
    {
        var found = await front.Store.Session(request.Id, request.Keys, context.CancellationToken).ConfigureAwait(false);
        var answer = new LeaseTimeToLiveResponse { Header = await front.Members.Complete(found.Header).ConfigureAwait(false), Id = request.Id, Ttl = -1 };
        if (found.Sessions_.FirstOrDefault(static session => session.LeftMs > 0) is not { } session)
            return answer;
        (answer.Ttl, answer.GrantedTtl) = (session.LeftMs / 1000, session.TimeToLiveMs / 1000);
        answer.Keys.Add(session.Keys);
        return answer;
    }

    public override async Task<LeaseLeasesResponse> LeaseLeases(LeaseLeasesRequest request, ServerCallContext context)
    {
        var all = await front.Store.Sessions(context.CancellationToken).ConfigureAwait(false);
        return new LeaseLeasesResponse
        {
            Header = await front.Members.Complete(all.Header).ConfigureAwait(false),
            Leases = { all.Sessions_.Where(static session => session.LeftMs > 0).Select(static session => new LeaseStatus { Id = session.Id }) },
        };
    }
}
