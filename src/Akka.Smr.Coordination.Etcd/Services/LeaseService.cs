using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;
using SessionList = Akka.Smr.Coordination.Protos.Sessions;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Lease service. A lease is a session of the store.</summary>
internal sealed class LeaseService(EtcdServiceContext etcd) : Lease.LeaseBase
{
    /// <summary>
    /// etcd's own limits, in seconds. A smaller value is raised to the minimum, and a value above the maximum is refused.
    /// </summary>
    private const long MinTimeToLive = 2;
    private const long MaxTimeToLive = 9_000_000_000;

    public override async Task<LeaseGrantResponse> LeaseGrant(LeaseGrantRequest request, ServerCallContext context)
    {
        if (request.Ttl > MaxTimeToLive)
            throw new RpcException(EtcdError.TimeToLiveTooLarge);
        var opening = new OpenSession
        {
            Id = request.Id,
            TimeToLiveMs = Math.Max(request.Ttl, MinTimeToLive) * 1000,
            Principal = AuthInterceptor.PrincipalOf(context),
        };
        var opened = await etcd.Store.Execute<SessionList>(opening, context.CancellationToken).ConfigureAwait(false);
        var session = opened.Sessions_[0];
        return new LeaseGrantResponse
        {
            Header = await etcd.Members.CompleteHeader(opened.Header).ConfigureAwait(false),
            Id = session.Id,
            Ttl = session.TimeToLiveMs / 1000,
        };
    }

    public override async Task<LeaseRevokeResponse> LeaseRevoke(LeaseRevokeRequest request, ServerCallContext context)
    {
        var closing = new CloseSession { Id = request.Id, Principal = AuthInterceptor.PrincipalOf(context) };
        var closed = await etcd.Store.Execute<SessionList>(closing, context.CancellationToken).ConfigureAwait(false);
        return new LeaseRevokeResponse { Header = await etcd.Members.CompleteHeader(closed.Header).ConfigureAwait(false) };
    }

    public override Task LeaseKeepAlive(
        IAsyncStreamReader<LeaseKeepAliveRequest> requestStream, IServerStreamWriter<LeaseKeepAliveResponse> responseStream,
        ServerCallContext context) =>
        new KeepAliveStream(etcd, AuthInterceptor.PrincipalOf(context), responseStream).Run(requestStream, context.CancellationToken);

    public override async Task<LeaseTimeToLiveResponse> LeaseTimeToLive(LeaseTimeToLiveRequest request, ServerCallContext context)
    {
        var query = new GetSessions { Ids = { request.Id }, WithKeys = request.Keys, Principal = AuthInterceptor.PrincipalOf(context) };
        var found = await etcd.Store.Session(query, context.CancellationToken).ConfigureAwait(false);
        var answer = new LeaseTimeToLiveResponse
        {
            Header = await etcd.Members.CompleteHeader(found.Header).ConfigureAwait(false),
            Id = request.Id,
            Ttl = -1
        };
        if (found.Sessions_.FirstOrDefault(static session => session.LeftMs > 0) is not { } session)
            return answer;
        (answer.Ttl, answer.GrantedTtl) = (session.LeftMs / 1000, session.TimeToLiveMs / 1000);
        answer.Keys.Add(session.Keys);
        return answer;
    }

    public override async Task<LeaseLeasesResponse> LeaseLeases(LeaseLeasesRequest request, ServerCallContext context)
    {
        var all = await etcd.Store.Sessions(context.CancellationToken).ConfigureAwait(false);
        return new LeaseLeasesResponse
        {
            Header = await etcd.Members.CompleteHeader(all.Header).ConfigureAwait(false),
            Leases =
                { all.Sessions_.Where(static session => session.LeftMs > 0).Select(static session => new LeaseStatus { Id = session.Id }) },
        };
    }
}
