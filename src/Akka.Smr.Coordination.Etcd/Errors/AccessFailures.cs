using Akka.Smr.Coordination.Model;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Errors;

/// <summary>Maps the store's refusals that concern users and roles to etcd's errors.</summary>
internal static class AccessFailures
{
    /// <summary>etcd's errors, by the code of the store's.</summary>
    public static IReadOnlyDictionary<string, Status> ByCode { get; } = new Dictionary<string, Status>(StringComparer.Ordinal)
    {
        [AccessError.Anonymous.Code] = EtcdError.UserEmpty,
        [AccessError.InvalidToken.Code] = EtcdError.InvalidToken,
        [AccessError.Denied.Code] = new(StatusCode.PermissionDenied, "etcdserver: permission denied"),
        [AccessError.UserExists.Code] = new(StatusCode.FailedPrecondition, "etcdserver: user name already exists"),
        [AccessError.UserNotFound.Code] = new(StatusCode.FailedPrecondition, "etcdserver: user name not found"),
        [AccessError.RoleEmpty.Code] = new(StatusCode.InvalidArgument, "etcdserver: role name is empty"),
        [AccessError.RoleExists.Code] = new(StatusCode.FailedPrecondition, "etcdserver: role name already exists"),
        [AccessError.RoleNotFound.Code] = new(StatusCode.FailedPrecondition, "etcdserver: role name not found"),
        [AccessError.RoleNotGranted.Code] = new(StatusCode.FailedPrecondition, "etcdserver: role is not granted to the user"),
        [AccessError.PermissionNotGiven.Code] = new(StatusCode.InvalidArgument, "etcdserver: permission not given"),
        [AccessError.PermissionNotGranted.Code] = new(StatusCode.FailedPrecondition, "etcdserver: permission is not granted to the role"),
        [AccessError.RootMissing.Code] = new(StatusCode.FailedPrecondition, "etcdserver: root user does not exist"),
        [AccessError.RootLacksRole.Code] = new(StatusCode.FailedPrecondition, "etcdserver: root user does not have root role"),
        [AccessError.InvalidChange.Code] = new(StatusCode.InvalidArgument, "etcdserver: invalid auth management"),
    };

    /// <summary>Returns the reason of a cancelled watch. etcd's Go client compares it with the text of a gRPC error.</summary>
    public static string CancelReasonOf(Status status) => $"rpc error: code = {status.StatusCode} desc = {status.Detail}";
}
