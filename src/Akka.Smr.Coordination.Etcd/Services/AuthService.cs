using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Protos;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Services;

/// <summary>Tokens for passwords. Users stand in the configuration, so nothing here changes them.</summary>
internal sealed class AuthService(EtcdServiceContext front) : Auth.AuthBase
{
    public override async Task<AuthenticateResponse> Authenticate(AuthenticateRequest request, ServerCallContext context)
    {
        // Clients that have a name go on without a token when they are told this.
        var users = front.Users ?? throw new RpcException(EtcdError.AuthenticationNotEnabled);
        var token = await users.Authenticate(request.Name, request.Password, context.CancellationToken).ConfigureAwait(false);
        return new AuthenticateResponse { Header = await front.Members.Complete(null).ConfigureAwait(false), Token = token };
    }

    public override async Task<AuthStatusResponse> AuthStatus(AuthStatusRequest request, ServerCallContext context) => new()
    {
        Header = await front.Members.Complete(null).ConfigureAwait(false),
        Enabled = front.Users is not null,
    };
}
