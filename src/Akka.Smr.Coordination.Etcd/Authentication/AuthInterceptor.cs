using Akka.Event;
using Akka.Shared.Access;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Protos;
using Grpc.Core;
using Grpc.Core.Interceptors;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Intercepts every call: applies <see cref="MethodRules"/>, audits it, and maps failures to etcd's errors.</summary>
internal sealed class AuthInterceptor(EtcdServiceContext front) : Interceptor
{
    /// <summary>Returns the principal that a method must pass to the store; null for a trusted client.</summary>
    public static Principal? PrincipalOf(ServerCallContext context) => (Principal?)context.UserState[typeof(Principal)];

    /// <summary>Returns the check that has admitted a call, for a method that waits.</summary>
    public static AccessCheck CheckOf(ServerCallContext context) => (AccessCheck)context.UserState[typeof(AccessCheck)];

    /// <summary>Returns true if the client wants the call to fail when this node knows no leader.</summary>
    public static bool NeedsLeader(ServerCallContext context) => context.RequestHeaders.GetValue("hasleader") == "true";

    public override Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request, ServerCallContext context, UnaryServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, request, () => continuation(request, context));

    public override Task<TResponse> ClientStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream, ServerCallContext context,
        ClientStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, null, () => continuation(requestStream, context));

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request, IServerStreamWriter<TResponse> responseStream, ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, request, () => Finish(continuation(request, responseStream, context)));

    public override Task DuplexStreamingServerHandler<TRequest, TResponse>(
        IAsyncStreamReader<TRequest> requestStream,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        DuplexStreamingServerMethod<TRequest, TResponse> continuation) =>
        Intercept(context, null, () => Finish(continuation(requestStream, responseStream, context)));

    private static async Task<bool> Finish(Task work)
    {
        await work.ConfigureAwait(false);
        return true;
    }

    private async Task<T> Intercept<T>(ServerCallContext context, object? request, Func<Task<T>> work)
    {
        var call = new AuditedCall(front.Audit, context, request);
        var hasBegun = false;
        try
        {
            var audience = await EndpointAudience.Of(context.GetHttpContext()).ConfigureAwait(false);
            if (audience == Audience.Undecided)
                throw Closed("No authorization is configured for the etcd API.");
            if (NeedsLeader(context))
                await front.Members.RequireLeader(context.CancellationToken).ConfigureAwait(false);
            if (!MethodRules.IsOpen(context.Method))
            {
                var needsUser = audience == Audience.LoggedIn;
                if (needsUser && !await front.Users.AreRequired(context.CancellationToken).ConfigureAwait(false))
                    throw Closed("Without etcd's users, a policy that admits every user who is logged in does not open the etcd API.");
                var principal =
                    await front.Users.Identify(Credentials.Of(context), needsUser, context.CancellationToken).ConfigureAwait(false);
                call = call.As(principal);
                await Authorize(context, request, principal).ConfigureAwait(false);
            }

            hasBegun = call.IsRecorded;
            if (hasBegun)
                call.Begin();
            var response = await work().ConfigureAwait(false);
            if (hasBegun)
                call.End(Status.DefaultSuccess);
            return response;
        }
        catch (Exception failure)
        {
            var status = StatusOf(failure, context);
            if (hasBegun)
                call.End(status);
            else
                call.OnFailed(status);
            throw new RpcException(status);
        }
    }

    private static RpcException Closed(string cause) => new(new Status(
        StatusCode.PermissionDenied,
        $"{cause} In the application, call {nameof(EtcdEndpointExtensions.MapEtcd)}().RequireAuthorization(POLICY) with a named policy or "
        + "a role, or .AllowAnonymous() to leave access to etcd's users, if any. The same applies to the gateway."));

    private async Task Authorize(ServerCallContext context, object? request, Principal? principal)
    {
        // This also replaces a principal that the client has sent.
        if (request is IGuardedRequest guarded)
            guarded.Principal = principal;
        else
            context.UserState[typeof(Principal)] = principal!;
        if (MethodRules.DemandOf(context.Method, request) is not { } demand)
            return;
        var check = new AccessCheck(front.Access, principal, demand);
        context.UserState[typeof(AccessCheck)] = check;
        await check.Start(context.CancellationToken).ConfigureAwait(false);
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
