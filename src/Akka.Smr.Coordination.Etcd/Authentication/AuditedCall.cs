using Akka.Event;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Observability;
using Google.Protobuf;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Writes the audit lines of one call. They contain no password, token or value.</summary>
/// <param name="Trail">The node's audit log.</param>
/// <param name="Context">The call.</param>
/// <param name="Request">Its request; null for a stream of requests.</param>
internal readonly record struct AuditedCall(AuditTrail Trail, ServerCallContext Context, object? Request)
{
    private const int MaxNameLength = 256;

    /// <summary>True once the proof in the call's token has been checked. Until then, the name in it is only a claim.</summary>
    public bool IsTokenProved { get; init; }

    /// <summary>True for a change of users or roles, and for the download of a backup.</summary>
    public bool IsRecorded => Request is SnapshotRequest
        || (Context.Method.StartsWith("/etcdserverpb.Auth/", StringComparison.Ordinal)
            && Name is not ("Authenticate" or "AuthStatus" or "UserGet" or "UserList" or "RoleGet" or "RoleList"));

    private string Name => Context.Method[(Context.Method.LastIndexOf('/') + 1)..];

    private string Address => AddressOf(Context);

    private string Action => $"etcd's {Name}" + Request switch
    {
        AuthenticateRequest login => $" as {Quote(login.Name)}",
        UserAddRequest user => $" {Quote(user.Name)}{(user.Options is { NoPassword: true } ? " without a password" : "")}",
        ChangePasswordRequest user => $" {Quote(user.Name)}",
        NameRequest named => $" {Quote(named.Name)}",
        RoleRequest role => $" {Quote(role.Role)}",
        GrantRoleRequest grant => $" {Quote(grant.Role)} to {Quote(grant.User)}",
        RevokeRoleRequest revocation => $" {Quote(revocation.Role)} from {Quote(revocation.Name)}",
        GrantPermissionRequest { Perm: { } keys } grant => $" {keys.PermType} {Quote(keys.Key, keys.RangeEnd)} to {Quote(grant.Name)}",
        RevokePermissionRequest revocation => $" {Quote(revocation.Key, revocation.RangeEnd)} from {Quote(revocation.Role)}",
        SnapshotRequest => " (a backup)",
        _ => "",
    };

    private string Caller
    {
        get
        {
            var certificate = Context.GetHttpContext().Connection.ClientCertificate;
            if (Credentials.Of(Context).Token is not { Length: > 0 } text)
                return AuditTrail.CallerOf(certificate);
            var user = IsTokenProved && Token.Parse(text) is { } token ? $"user {Quote(token.User)}" : "invalid token";
            return certificate is null ? user : $"{user}, {AuditTrail.CallerOf(certificate)}";
        }
    }

    public static string AddressOf(ServerCallContext context) => $"{context.GetHttpContext().Connection.RemoteIpAddress}";

    /// <summary>Creates the audit of a call that the interceptor has admitted, and whose request has no principal.</summary>
    public static AuditedCall Of(AuditTrail trail, ServerCallContext context, object? request) =>
        new AuditedCall(trail, context, request).As(AuthInterceptor.PrincipalOf(context));

    /// <summary>Returns the call with the result of <see cref="Users.Identify"/>.</summary>
    public AuditedCall As(Principal? principal) => this with { IsTokenProved = principal is not { HasInvalidToken: true } };

    /// <summary>Precedes the action, which may outlast the process.</summary>
    public void Begin() => Trail.Record($"{Caller} at {Address} requests {Action}");

    public void End(Status status) =>
        Trail.Record($"{Caller} at {Address}: {Action} ended with status {status.StatusCode}. {status.Detail}".TrimEnd());

    public void Warn(string text) => Trail.Record($"{Caller} at {Address}: {Action} {text}", LogLevel.WarningLevel);

    /// <summary>Logs a failure if its cause is the caller's credentials or permissions.</summary>
    public void OnFailed(Status status)
    {
        var isRefusal = status.StatusCode is StatusCode.PermissionDenied or StatusCode.Unauthenticated
            || status.Detail == EtcdError.UserEmpty.Detail || status.Detail == EtcdError.AuthenticationFailed.Detail;
        if (isRefusal)
            Trail.Refuse(Caller, Address, $"{Action}: {status.Detail}");
    }

    private static string Quote(string name) => $"\"{(name.Length > MaxNameLength ? name[..MaxNameLength] : name)}\"";

    private static string Quote(ByteString key, ByteString rangeEnd) =>
        rangeEnd.IsEmpty ? Quote(key.ToStringUtf8()) : $"[{Quote(key.ToStringUtf8())}, {Quote(rangeEnd.ToStringUtf8())})";
}
