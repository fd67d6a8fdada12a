using Akka.Event;
using Akka.Smr.Coordination.Etcd.Errors;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Intercepts every call: authenticates the client and maps failures to etcd's errors.</summary>
internal sealed class AuthInterceptor(EtcdServiceContext front) : Interceptor
{
    private const string Authenticate = "/etcdserverpb.Auth/Authenticate";
    private const string Bearer = "Bearer ";

    /// <summary>Returns true if the client wants the call to fail when this node knows no leader.</summary>
    public static bool NeedsLeader(ServerCallContext context) => context.RequestHeaders.GetValue("hasleader") == "true";

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, () => continuation(request, context));

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, () => continuation(requestStream, context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, () => Finish(continuation(request, responseStream, context)));

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, () => Finish(continuation(requestStream, responseStream, context)));

    // "token" has precedence, because an application that hosts the API may use "authorization" for its own scheme.
    private static string? TokenOf(Metadata headers) =>
        headers.GetValue("token") ?? headers.GetValue("authorization") switch
        {
            { } value when value.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) => value[Bearer.Length..],
            var value => value,
        };

    private static async Task<bool> Finish(Task work)
    {
        await work.ConfigureAwait(false);
        return true;
    }

    private async Task<T> Intercept<T>(ServerCallContext context, Func<Task<T>> work)
    {
        try
        {
            await Authorize(context).ConfigureAwait(false);
            return await work().ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            throw new RpcException(StatusOf(failure, context));
        }
    }

    private async Task Authorize(ServerCallContext context)
    {
        var metadata = context.GetHttpContext().GetEndpoint()?.Metadata;
        var hasPolicy = metadata is not null && (metadata.GetMetadata<IAllowAnonymous>() ?? metadata.GetMetadata<IAuthorizeData>()
            ?? metadata.GetMetadata<AuthorizationPolicy>() ?? (object?)metadata.GetMetadata<IAuthorizationRequirementData>()) is not null;
        if (!hasPolicy)
        {
            throw new RpcException(new Status(
                StatusCode.PermissionDenied,
                $"No authorization is configured for the etcd API. Call {nameof(EtcdEndpointExtensions.MapEtcd)}().RequireAuthorization() "
                + $"in the application, or .AllowAnonymous() if every client that can reach it may read and change all keys."));
        }

        if (context.Method != Authenticate)
            front.Users?.ValidateToken(TokenOf(context.RequestHeaders));
        if (NeedsLeader(context) && !await front.Members.HasLeader(context.CancellationToken).ConfigureAwait(false))
            throw new RpcException(EtcdError.NoLeader);
    }

    private Status StatusOf(Exception failure, ServerCallContext context)
    {
        var isStopped = front.Stopping.IsCancellationRequested && !context.CancellationToken.IsCancellationRequested;
        if (isStopped && failure is OperationCanceledException)
            return EtcdError.Stopped;
        var status = Failures.StatusOf(failure);
        if (status.StatusCode == StatusCode.Unknown && failure is not RpcException)
        {
            // A client ends a stream by resetting it. The read can fail before the call's token is cancelled.
            if (failure is IOException || context.CancellationToken.IsCancellationRequested)
                return Failures.StatusOf(new OperationCanceledException());
            front.Log.Error(failure, "{0} failed.", context.Method);
        }

        // The generated code throws an error without a message for an unimplemented method.
        return status is { StatusCode: StatusCode.Unimplemented, Detail: "" }
            ? new Status(StatusCode.Unimplemented, $"{context.Method[1..]} is not supported: {UnimplementedMethods.Advice(context.Method)}")
            : status;
    }
}
