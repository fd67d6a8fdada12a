using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Google.Protobuf;

namespace Akka.Smr.Benchmarks.Comparisons;

/// <summary>
/// Sends puts over etcd's native gRPC protocol, on a multiplexed connection and without a gateway. Each client's messages are serialized
/// only once, which favors etcd over Akka.Smr.
/// </summary>
internal sealed class EtcdClient : IDisposable
{
    private const uint KeyTag = 10;
    private const uint ValueTag = 18;
    private const int FrameHeaderBytes = 5;

    private static readonly MediaTypeHeaderValue Grpc = new("application/grpc");
    private readonly HttpClient _http;

    public EtcdClient(Uri endpoint) =>
        _http = new HttpClient(new SocketsHttpHandler { EnableMultipleHttp2Connections = true, UseProxy = false })
        {
            BaseAddress = endpoint,
        };

    /// <summary>Builds the request that sets a key.</summary>
    public static byte[] Putting(string key, byte[] value) => Framed(Encoding.UTF8.GetBytes(key), value);

    public Task Put(byte[] request) => Call("/etcdserverpb.KV/Put", request);

    public void Dispose() => _http.Dispose();

    private async Task Call(string method, byte[] message)
    {
        // HttpClient's default version applies only to the requests that it creates itself.
        using var request = new HttpRequestMessage(HttpMethod.Post,
            method)
        { Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        request.Content = new ByteArrayContent(message);
        request.Content.Headers.ContentType = Grpc;
        request.Headers.TE.Add(new TransferCodingWithQualityHeaderValue("trailers"));
        using var response = await _http.SendAsync(request);
        response.EnsureSuccessStatusCode();
        await response.Content.ReadAsByteArrayAsync();
        if (!response.TrailingHeaders.TryGetValues("grpc-status", out var status) || status.FirstOrDefault() != "0")
            throw new HttpRequestException("etcd has refused a request.");
    }

    private static byte[] Framed(byte[] key, byte[] value)
    {
        using var stream = new MemoryStream();
        stream.Write(new byte[FrameHeaderBytes]);
        using (var output = new CodedOutputStream(stream, leaveOpen: true))
        {
            output.WriteTag(KeyTag);
            output.WriteBytes(ByteString.CopyFrom(key));
            output.WriteTag(ValueTag);
            output.WriteBytes(ByteString.CopyFrom(value));
        }

        var bytes = stream.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(1), bytes.Length - FrameHeaderBytes);
        return bytes;
    }
}
