using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>
/// etcd's Auth service, which issues tokens for passwords. Users are defined in the configuration and cannot be changed here.
/// </summary>
internal sealed class AuthService(EtcdServiceContext etcd) : Auth.AuthBase
{
    public override async Task<AuthenticateResponse> Authenticate(AuthenticateRequest request, ServerCallContext context)
    {
        // On this error, clients that have credentials continue without a token.
        var users = etcd.Users ?? throw new RpcException(EtcdError.AuthenticationNotEnabled);
        var token = await users.Authenticate(request.Name, request.Password, context.CancellationToken).ConfigureAwait(false);
        return new AuthenticateResponse { Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false), Token = token };
    }

    public override async Task<AuthStatusResponse> AuthStatus(AuthStatusRequest request, ServerCallContext context) => new()
    {
        Header = await etcd.Members.CompleteHeader(null).ConfigureAwait(false),
        Enabled = etcd.Users is not null,
    };
}
