using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Smr.Coordination.Etcd.Gateway;
using Akka.Smr.Coordination.Etcd.Protos;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;
using Xunit;

namespace Akka.Smr.Coordination.Etcd.Tests.Nodes;

/// <summary>
/// Makes any call, as JSON or as gRPC. A call is written as its gateway path and its JSON, with single quotes, and with text in backticks
/// for bytes.
/// </summary>
internal sealed class ApiClient : IDisposable
{
    private readonly GrpcChannel _channel;

    public ApiClient(Uri server, HttpMessageHandler? handler = null)
    {
        Http = new HttpClient(handler ?? new SocketsHttpHandler { UseProxy = false }) { BaseAddress = server };
        _channel = GrpcChannel.ForAddress(server, new GrpcChannelOptions { HttpClient = Http });
    }

    /// <summary>All methods of the API, by their gRPC name.</summary>
    public static Dictionary<string, MethodDescriptor> Methods { get; } =
        new[] { EtcdReflection.Descriptor, AuthReflection.Descriptor, LockReflection.Descriptor, ElectionReflection.Descriptor }
            .SelectMany(static file => file.Services).SelectMany(static service => service.Methods)
            .ToDictionary(static method => $"/{method.Service.FullName}/{method.Name}");

    public HttpClient Http { get; }

    public static string PathOf(string call) => call.Split(' ')[0];

    public static string Json(string text) => string.Concat(text.Replace('\'', '"').Split('`')
        .Select(static (part, i) => i % 2 == 0 ? part : $"\"{Convert.ToBase64String(Encoding.UTF8.GetBytes(part))}\""));

    /// <summary>Yields the lines of the response, each after the HTTP status.</summary>
    public async IAsyncEnumerable<string> Stream(string call, string? token = null)
    {
        using var timeout = new CancellationTokenSource(Polling.DefaultTimeout);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"v3/{PathOf(call)}") { Content = new StringContent(BodyOf(call)) };
        if (token is not null)
            request.Headers.TryAddWithoutValidation("Authorization", token);
        using var response = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, timeout.Token);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(timeout.Token));
        while (await lines.ReadLineAsync(timeout.Token) is { } line)
            yield return $"{(int)response.StatusCode} {line}";
    }

    /// <summary>Returns the first line of <see cref="Stream"/>.</summary>
    public async Task<string> Post(string call, string? token = null) => await Stream(call, token).FirstAsync();

    /// <summary>Makes calls that must succeed, one per line.</summary>
    public async Task Run(string calls, string? token = null)
    {
        foreach (var call in calls.Split('\n'))
            Assert.StartsWith("200 ", await Post(call, token), StringComparison.Ordinal);
    }

    /// <summary>Adds a user, and a role of the same name with a permission on the prefix <c>a/</c>.</summary>
    public Task AddUser(string name, string permission = "READWRITE", string? token = null) => Run(
        $$$"""
        auth/user/add {'name':'{{{name}}}','password':'open sesame'}
        auth/role/add {'name':'{{{name}}}'}
        auth/role/grant {'name':'{{{name}}}','perm':{'permType':'{{{permission}}}','key':`a/`,'range_end':`a0`}}
        auth/user/grant {'user':'{{{name}}}','role':'{{{name}}}'}
        """,
        token);

    /// <summary>Enables authentication, and returns root's token.</summary>
    public async Task<string> Enable(string? token = null)
    {
        await AddUser("root", token: token);
        await Run("auth/enable {}", token);
        return await LogIn("root");
    }

    public async Task<string> LogIn(string name, string password = "open sesame")
    {
        var reply = await Post($"auth/authenticate {{'name':'{name}','password':'{password}'}}");
        return (string?)JsonNode.Parse(reply[4..])!["token"] ?? throw new InvalidOperationException(reply);
    }

    /// <summary>Returns the first gRPC reply or the error, as text.</summary>
    public async Task<string> Call(string call, string? token)
    {
        var method = Methods[GatewayRoutes.Methods[PathOf(call)]];
        var request = method.InputType.Parser.ParseFrom(ByteString.Empty);
        EtcdJson.Read(JsonElement.Parse(BodyOf(call)), request);
        var bytes = Marshallers.Create<IMessage>(static sent => sent.ToByteArray(), reply => method.OutputType.Parser.ParseFrom(reply));

        // On the wire, every kind of call with one request looks the same.
        using var running = _channel.CreateCallInvoker().AsyncServerStreamingCall(
            new Method<IMessage, IMessage>(MethodType.ServerStreaming, method.Service.FullName, method.Name, bytes, bytes), null,
            new CallOptions(token is null ? [] : [new("token", token)], DateTime.UtcNow + Polling.DefaultTimeout), request);
        try
        {
            Assert.True(await running.ResponseStream.MoveNext());
            return $"{running.ResponseStream.Current}";
        }
        catch (RpcException failure)
        {
            return failure.Status.Detail;
        }
    }

    public void Dispose()
    {
        _channel.Dispose();
        Http.Dispose();
    }

    private static string BodyOf(string call) => Json(call[PathOf(call).Length..]);
}
