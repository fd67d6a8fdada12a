using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Etcd.WaitQueues;
using Akka.Smr.Coordination.Protos;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.Permission.Types.Kind;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Says what each method requires of its caller, over gRPC and JSON alike. A method that is not listed needs root.</summary>
internal static class MethodRules
{
    private const string KeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive";

    private static readonly AccessDemand AnyUser = new();
    private static readonly AccessDemand Root = new() { Root = true };

    /// <summary>Returns true for the methods that clients call before they log in.</summary>
    public static bool IsOpen(string method) =>
        method is "/etcdserverpb.Auth/Authenticate" or "/etcdserverpb.Cluster/MemberList" or "/etcdserverpb.Maintenance/Status";

    /// <summary>
    /// etcd checks no token for a keep-alive, so Patroni does not log in again for one. It would give up its primary when it moves to a
    /// node that has not renewed its token.
    /// </summary>
    public static bool AcceptsExpiredToken(string method) => method == KeepAlive;

    /// <summary>Returns what must be checked before a method runs; null if the method passes its principal to the store.</summary>
    /// <param name="method">The gRPC method name, <c>/service/method</c>.</param>
    /// <param name="request">The request; null for a stream of requests.</param>
    public static AccessDemand? DemandOf(string method, object? request) => (method, request) switch
    {
        (_, IGuardedRequest) when method.StartsWith("/etcdserverpb.KV/", StringComparison.Ordinal) => null,
        (_, LeaseGrantRequest or LeaseRevokeRequest or LeaseTimeToLiveRequest) => null,
        (KeepAlive or "/etcdserverpb.Watch/Watch" or "/etcdserverpb.Auth/UserGet" or "/etcdserverpb.Auth/RoleGet", _) => null,
        ("/etcdserverpb.Auth/AuthStatus", _) => AnyUser,
        (_, LeaseLeasesRequest or AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get }) => AnyUser,
        (_, LockRequest join) => To(Kind.Readwrite, LeaseQueue.SpanOf(join.Name), join.Lease),
        (_, CampaignRequest join) => To(Kind.Readwrite, LeaseQueue.SpanOf(join.Name), join.Lease),
        (_, LeaderRequest read) => To(Kind.Read, LeaseQueue.SpanOf(read.Name)),
        (_, UnlockRequest unlock) => To(Kind.Write, One(unlock.Key)),
        (_, ProclaimRequest { Leader: { } leader }) => To(Kind.Readwrite, One(leader.Key), leader.Lease),
        (_, ResignRequest { Leader: { } leader }) => To(Kind.Readwrite, One(leader.Key)),
        _ => Root,
    };

    /// <summary>Creates the demand to use keys, and to attach one to a lease.</summary>
    public static AccessDemand To(Kind kind, KeySpan keys, long lease = 0) =>
        new() { Keys = new Permission { PermType = kind, Key = keys.Key, RangeEnd = keys.RangeEnd }, Session = lease };

    private static KeySpan One(ByteString key) => new() { Key = key };
}
