using Akka.Smr.Coordination.Etcd.Authentication;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;
using Kind = Akka.Smr.Coordination.Protos.ChangeAccess.Types.Kind;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>etcd's Auth service, which issues tokens and manages the stored users and roles.</summary>
internal sealed class AuthService(EtcdServiceContext etcd) : Auth.AuthBase
{
    public override async Task<AuthenticateResponse> Authenticate(AuthenticateRequest request, ServerCallContext context) => new()
    {
        Token = await etcd.Users.Authenticate(request.Name, request.Password, AuditedCall.AddressOf(context), context.CancellationToken)
            .ConfigureAwait(false),
        Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false),
    };

    public override async Task<AuthStatusResponse> AuthStatus(AuthEmptyRequest request, ServerCallContext context)
    {
        var status = await etcd.Access.ReadAvailable(null, new AccessQuery(), context.CancellationToken).ConfigureAwait(false);
        return new AuthStatusResponse
        {
            Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false),
            Enabled = status.Enabled || etcd.Users.AreConfigured,

            // etcd counts from 1.
            AuthRevision = (ulong)status.Revision + 1,
        };
    }

    public override Task<AuthChangeResponse> AuthEnable(AuthEmptyRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.Enable }, context);

    public override Task<AuthChangeResponse> AuthDisable(AuthEmptyRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.Disable }, context);

    public override async Task<AuthChangeResponse> UserAdd(UserAddRequest request, ServerCallContext context)
    {
        var password = request.Options is { NoPassword: true }
            ? null
            : await Hash(request.Password, request.HashedPassword, context).ConfigureAwait(false);
        return await Change(new() { Kind = Kind.AddUser, User = request.Name, Password = password }, context).ConfigureAwait(false);
    }

    public override async Task<AuthChangeResponse> UserChangePassword(ChangePasswordRequest request, ServerCallContext context)
    {
        // As in etcd, this succeeds for a user that was added without a password, and gives it none.
        if ((await Read(new() { User = request.Name }, context).ConfigureAwait(false)).User is { Password: null })
        {
            AuditedCall.Of(etcd.Audit, context, request)
                .Warn("has no effect, because the user was added without a password. Delete it, and add it with one.");
            return new AuthChangeResponse { Header = await Header(context).ConfigureAwait(false) };
        }

        var password = await Hash(request.Password, request.HashedPassword, context).ConfigureAwait(false);
        return await Change(new() { Kind = Kind.SetPassword, User = request.Name, Password = password }, context).ConfigureAwait(false);
    }

    public override Task<AuthChangeResponse> UserDelete(NameRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.DeleteUser, User = request.Name }, context);

    public override Task<AuthChangeResponse> UserGrantRole(GrantRoleRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.GrantRole, User = request.User, Role = request.Role }, context);

    public override Task<AuthChangeResponse> UserRevokeRole(RevokeRoleRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.RevokeRole, User = request.Name, Role = request.Role }, context);

    public override Task<AuthChangeResponse> RoleAdd(NameRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.AddRole, Role = request.Name }, context);

    public override Task<AuthChangeResponse> RoleDelete(RoleRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.DeleteRole, Role = request.Role }, context);

    public override Task<AuthChangeResponse> RoleGrantPermission(GrantPermissionRequest request, ServerCallContext context) =>
        Change(new() { Kind = Kind.GrantPermission, Role = request.Name, Permission = request.Perm }, context);

    public override Task<AuthChangeResponse> RoleRevokePermission(RevokePermissionRequest request, ServerCallContext context)
    {
        var keys = new Permission { Key = request.Key, RangeEnd = request.RangeEnd };
        return Change(new() { Kind = Kind.RevokePermission, Role = request.Role, Permission = keys }, context);
    }

    public override async Task<RolesResponse> UserGet(NameRequest request, ServerCallContext context) =>
        (await Read(new() { User = request.Name }, context).ConfigureAwait(false)).User is { } user
            ? new RolesResponse { Header = await Header(context).ConfigureAwait(false), Roles = { user.Roles } }
            : throw new RpcException(AccessFailures.ByCode[AccessError.UserNotFound.Code]);

    public override async Task<PermissionsResponse> RoleGet(RoleRequest request, ServerCallContext context) =>
        (await Read(new() { Role = request.Role }, context).ConfigureAwait(false)).Role is { } role
            ? new PermissionsResponse { Header = await Header(context).ConfigureAwait(false), Perm = { role.Permissions } }
            : throw new RpcException(AccessFailures.ByCode[AccessError.RoleNotFound.Code]);

    public override async Task<UsersResponse> UserList(AuthEmptyRequest request, ServerCallContext context) => new()
    {
        Users = { await List(static after => new() { UsersAfter = after }, context).ConfigureAwait(false) },
        Header = await Header(context).ConfigureAwait(false),
    };

    public override async Task<RolesResponse> RoleList(AuthEmptyRequest request, ServerCallContext context) => new()
    {
        Roles = { await List(static after => new() { RolesAfter = after }, context).ConfigureAwait(false) },
        Header = await Header(context).ConfigureAwait(false),
    };

    private Task<ResponseHeader> Header(ServerCallContext context) => etcd.HeaderNow(context.CancellationToken);

    // Ignoring the hash would give the user an empty password.
    private Task<StoredPassword> Hash(string password, string hashed, ServerCallContext context) =>
        password.Length > 0 || hashed.Length == 0
            ? etcd.Users.Passwords.Hash(password, context.CancellationToken)
            : throw new RpcException(new Status(StatusCode.InvalidArgument, "hashedPassword is not supported. Send the password."));

    private Task<AccessStatus> Read(AccessQuery query, ServerCallContext context) =>
        etcd.Access.Read(AuthInterceptor.PrincipalOf(context), query, context.CancellationToken);

    private async Task<List<string>> List(Func<string, AccessQuery> pageAfter, ServerCallContext context)
    {
        var names = new List<string>();
        while ((await Read(pageAfter(names.LastOrDefault("")), context).ConfigureAwait(false)).Names is { Count: > 0 } page)
            names.AddRange(page);
        return names;
    }

    private async Task<AuthChangeResponse> Change(ChangeAccess change, ServerCallContext context)
    {
        change.Principal = AuthInterceptor.PrincipalOf(context);
        var changed = await etcd.Store.Execute<StoreStatus>(change, context.CancellationToken).ConfigureAwait(false);
        return new AuthChangeResponse { Header = await etcd.Members.CompleteHeader(changed.Header).ConfigureAwait(false) };
    }
}
