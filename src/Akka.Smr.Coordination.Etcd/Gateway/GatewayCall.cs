using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Smr.Coordination.Etcd.Gateway;

/// <summary>Presents an HTTP request to the services as a gRPC call.</summary>
internal sealed class GatewayCall : ServerCallContext
{
    private static readonly string[] Forwarded = ["authorization", "token", "hasleader"];

    private readonly HttpContext _http;

    public GatewayCall(HttpContext http, string method)
    {
        (_http, MethodCore, CancellationTokenCore, Response) = (http, method, http.RequestAborted, new JsonResponse(http.Response));

        // GetHttpContext looks for this key.
        UserState["__HttpContext"] = http;
        foreach (var name in Forwarded)
        {
            if ((http.Request.Headers[$"grpc-metadata-{name}"].LastOrDefault() ?? http.Request.Headers[name].LastOrDefault()) is { } value)
                RequestHeadersCore.Add(name, value);
        }

        // The limit applies to each message, because a stream has any number of them.
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = null;
    }

    public JsonResponse Response { get; }

    protected override string MethodCore { get; }

    protected override string HostCore => _http.Request.Host.ToString();

    protected override string PeerCore => $"{_http.Connection.RemoteIpAddress}";

    protected override DateTime DeadlineCore => DateTime.MaxValue;

    protected override Metadata RequestHeadersCore { get; } = [];

    protected override CancellationToken CancellationTokenCore { get; }

    protected override Metadata ResponseTrailersCore { get; } = [];

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => new(null, []);

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        throw new NotSupportedException("A call of the JSON gateway cannot be propagated.");

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
}
